package io.muster.service.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.ClientFixture;
import io.muster.service.queue.Rate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClientLocksTest extends ClientFixture {
    private static final String GROUP = "muster-locks";
    private static final Duration TTL = Duration.ofSeconds(3);

    private ClusterLock lock(String node) {
        return on(node).locks().lock("l");
    }

    private CompletableFuture<Held> queueUp(String node) {
        CompletableFuture<Held> waiting = fork(node, () -> lock(node).acquire(MINUTE));
        sim.runFor(MOMENT);
        return waiting;
    }

    @Test
    void grantsReachWaitingClientsAtOnceAndInOrder() throws Exception {
        Held holder = lock("n1").acquire(MINUTE);
        for (int round = 0; round < 4; round++) {
            String next = round % 2 == 0 ? CLIENT : OTHER_CLIENT;
            var waiting = queueUp(next);
            sim.runFor(MOMENT.multipliedBy(round));
            assertEquals(1, on(CLIENT).locks().status("l").orElseThrow().waiters());
            holder.close();
            sim.runFor(Duration.ofMillis(40));
            assertTrue(waiting.isDone(), "round " + round);
            assertTrue(waiting.resultNow().token() > holder.token());
            holder = waiting.resultNow();
            assertEquals(
                    sim.node(next).id(),
                    on(CLIENT).locks().holder("l").orElseThrow().node());
        }
        assertEquals(on("n1").locks().list("", 10), on(CLIENT).locks().list("", 10));
    }

    @Test
    void aHolderAndAWaiterOutlastTheLeader() throws Exception {
        Held held = lock(CLIENT).acquire(MINUTE);
        var waiting = queueUp(OTHER_CLIENT);
        sim.crash(sim.leader(GROUP));
        sim.runFor(TTL.multipliedBy(3));
        assertTrue(held.valid());
        assertFalse(waiting.isDone());
        held.close();
        assertTrue(sim.await(waiting).valid());
    }

    @Test
    void aPartitionedClientLosesItsLockBeforeTheNextGrant() throws Exception {
        Held held = lock(CLIENT).acquire(MINUTE);
        var next = queueUp(OTHER_CLIENT);
        var lost = held.lost();
        var validAtGrant = next.thenApply(granted -> held.valid() || !lost.isDone());
        sim.partition(CLIENT);
        assertFalse(sim.await(validAtGrant));
        assertTrue(next.resultNow().token() > held.token());
        assertTrue(warnings.stream().anyMatch(line -> line.startsWith("MUSTER-0804")), warnings::toString);

        sim.heal();
        next.resultNow().close();
        assertTrue(lock(CLIENT).acquire(MINUTE).valid());
    }

    @Test
    void killedClientsLeaveNoRow() throws Exception {
        String before = rows(GROUP);
        lock(CLIENT).acquire(MINUTE);
        var _ = queueUp(OTHER_CLIENT);
        assertNotEquals(before, rows(GROUP));
        List.of(CLIENT, OTHER_CLIENT).forEach(sim::crash);
        sim.runFor(TTL.plus(SECOND.multipliedBy(2)));
        assertEquals(Optional.empty(), on("n1").locks().status("l"));
        assertEquals(before, rows(GROUP));
    }

    @Test
    void anOrderlyStopEndsTheLeaseAndTheElectionsAtOnce() {
        String before = rows(GROUP);
        on(CLIENT).locks().campaign("l", held -> {});
        sim.runFor(MOMENT);
        var _ = queueUp(OTHER_CLIENT);
        assertEquals(1, on("n1").locks().status("l").orElseThrow().waiters());
        Duration start = sim.now();
        List.of(OTHER_CLIENT, CLIENT).forEach(sim::stop);
        assertEquals(before, rows(GROUP));
        assertTrue(sim.now().minus(start).compareTo(TTL) < 0, "no lease had the time to expire");
    }

    @Test
    void aHoldThatIsOpenAtTheStopKeepsItsLeaseUntilThatExpires() throws Exception {
        Held held = lock(CLIENT).acquire(MINUTE);
        sim.stop(CLIENT);
        assertFalse(held.valid());
        assertEquals(Optional.empty(), lock("n1").tryAcquire());
        assertTrue(lock("n1").acquire(TTL.multipliedBy(2)).valid());
    }

    @Test
    void anIdleClientWritesNothingAndLogsNoWarning() throws Exception {
        lock(CLIENT).acquire(MINUTE).close();
        sim.runFor(TTL.multipliedBy(2));
        List<String> groups = List.of(GROUP, "muster-data", "muster-topics");
        List<Long> before = groups.stream().map(this::entries).toList();
        sim.runFor(SECOND.multipliedBy(20));
        assertEquals(before, groups.stream().map(this::entries).toList());
        assertEquals(List.of(), warnings);
    }

    @Test
    void semaphoresReadersAndRateLimitersAreSharedWithMembers() throws Exception {
        Locks client = on(CLIENT).locks();
        Locks member = on("n1").locks();
        client.semaphore("s", 2).acquire(MINUTE);
        member.semaphore("s", 2).acquire(MINUTE);
        assertEquals(Optional.empty(), client.semaphore("s", 2).tryAcquire());
        assertCode("MUSTER-0802", () -> client.semaphore("s", 3).tryAcquire());

        client.readWriteLock("rw").readLock().acquire(MINUTE);
        assertTrue(member.readWriteLock("rw").readLock().tryAcquire().isPresent());
        assertEquals(Optional.empty(), client.readWriteLock("rw").writeLock().tryAcquire());

        Rate rate = Rate.parse("2/m");
        assertTrue(on(OTHER_CLIENT).locks().rateLimiter("r", rate).tryAcquire(1));
        assertTrue(member.rateLimiter("r", rate).tryAcquire(1));
        assertFalse(client.rateLimiter("r", rate).tryAcquire(1));
    }

    @Test
    void aReadLockNeedsNoMemberThatIsDown() throws Exception {
        sim.crash(sim.leader(GROUP));
        sim.runFor(TTL);
        assertTrue(on(CLIENT)
                .locks()
                .readWriteLock("rw")
                .readLock()
                .acquire(MINUTE)
                .valid());
    }
}
