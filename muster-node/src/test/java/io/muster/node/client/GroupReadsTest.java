package io.muster.node.client;

import static io.muster.node.fixture.PlainGroupContext.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.ReadTimeoutException;
import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.node.call.CallLimiter;
import io.muster.node.call.LoopRequest;
import io.muster.node.call.ReadCall;
import io.muster.node.fixture.PlainGroupContext;
import io.muster.node.loop.GroupContext;
import io.muster.node.loop.ReadLeases;
import io.muster.raft.ElectionTiming;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.read.ReadOptions;
import io.muster.read.SessionTokenException;
import io.muster.read.StaleReadException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads against a scripted event loop and a manual clock. */
class GroupReadsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final PlainGroupContext groupContext = new PlainGroupContext(new ElectionTiming(10, 100, 50), null);
    private final GroupContext group = groupContext.groupContext();
    private final ReadLeases readLeases = new ReadLeases();
    private final Mailbox<LoopRequest> requests = new Mailbox<>(LoopRequest.class, 100, new WakeSignal());
    private final MusterConfig.Limits limits = group.node().config().limits();
    private final CallLimiter limiter = new CallLimiter(limits, groupContext);
    private final GroupReads reads = new GroupReads(group, readLeases, limiter, requests, () -> null);
    private final List<ReadCall.Need> asked = new ArrayList<>();
    /** The actions that the loop runs before answering, one for each request. */
    private final Deque<Runnable> before = new ArrayDeque<>();

    @BeforeEach
    void answerEveryQuestion() {
        groupContext.meanwhile = () -> requests.drain(request -> {
            ReadCall call = (ReadCall) request;
            asked.add(call.need);
            if (!before.isEmpty()) {
                before.removeFirst().run();
            }
            if (call.deadline - groupContext.now <= 0) {
                call.mayRun.settleFailure(new ReadTimeoutException("planted"));
            } else {
                call.mayRun.settle(true);
            }
        });
    }

    private void apply(long index) {
        while (groupContext.state.applied() < index) {
            groupContext.state.apply(
                    List.of(new Entry(groupContext.state.applied() + 1, 1, EntryKind.NOOP, Payload.EMPTY)), () -> {});
        }
    }

    private long read(ReadOptions options) {
        return reads.read(options, GroupReads.NO_SESSION, groupContext.state::applied);
    }

    private long metric(String name) {
        return group.node().metrics().values().getOrDefault(name, -1L);
    }

    private void lease(long untilMillis, long index) {
        readLeases.lease(new ReadLeases.Lease(untilMillis * MILLI, untilMillis * MILLI / 2, index));
    }

    @Test
    void leaseReadIsServedWithoutInvolvingTheEventLoop() {
        apply(3);
        lease(200, 3);
        assertEquals(3, read(ReadOptions.of(Consistency.LEASE, TIMEOUT)));
        assertEquals(List.of(), asked);
        assertTrue(requests.isEmpty());
        assertEquals(1, metric("muster_read_total{consistency=\"lease\"}"));
        assertEquals(0, metric("muster_read_lease_fallback_total"));
    }

    @Test
    void leaseReadWithoutALeaseFallsBackToTheQuorum() {
        read(ReadOptions.of(Consistency.LEASE, TIMEOUT));
        lease(200, 0);
        groupContext.now = 200 * MILLI;
        read(ReadOptions.of(Consistency.LEASE, TIMEOUT));
        assertEquals(List.of(ReadCall.Need.LEADER, ReadCall.Need.LEADER), asked);
        assertEquals(2, metric("muster_read_lease_fallback_total"));
    }

    @Test
    @Tag("RD4")
    void readIsRepeatedIfTheLeaseExpiresDuringTheQuery() {
        lease(200, 0);
        List<Long> times = new ArrayList<>();
        reads.read(ReadOptions.of(Consistency.LEASE, TIMEOUT), GroupReads.NO_SESSION, () -> {
            times.add(groupContext.now);
            // Simulates a pause of this thread, during which another leader may have committed entries.
            groupContext.now = Math.max(groupContext.now, 200 * MILLI);
            return 0;
        });
        assertEquals(List.of(0L, 200 * MILLI), times);
        assertEquals(List.of(ReadCall.Need.LEADER), asked);
    }

    @Test
    void leaseReadWaitsUntilTheLeaderHasAppliedItsCommittedEntries() {
        apply(3);
        lease(200, 5);
        before.add(() -> apply(5));
        assertEquals(5, read(ReadOptions.of(Consistency.LEASE, TIMEOUT)));
        assertEquals(List.of(ReadCall.Need.INDEX), asked);
    }

    @Test
    void manyReadsInTheSecondHalfOfALeaseRequestOnlyOneRenewal() {
        lease(200, 0);
        groupContext.now = 99 * MILLI;
        read(ReadOptions.of(Consistency.LEASE, TIMEOUT));
        assertTrue(requests.isEmpty());
        groupContext.now = 101 * MILLI;
        for (int i = 0; i < 10; i++) {
            read(ReadOptions.of(Consistency.LEASE, TIMEOUT));
        }
        groupContext.meanwhile.run();
        assertEquals(List.of(ReadCall.Need.LEADER), asked);
    }

    @Test
    @Tag("RD6")
    void onlyTheFirstSessionReadAfterStartupContactsAQuorum() {
        apply(7);
        before.add(() -> readLeases.caughtUpAsOf(groupContext.now));
        assertEquals(7L, reads.read(ReadOptions.of(Consistency.SESSION, TIMEOUT), 7, groupContext.state::applied));
        assertEquals(List.of(ReadCall.Need.QUORUM), asked);
        reads.read(ReadOptions.of(Consistency.SESSION, TIMEOUT), 7, groupContext.state::applied);
        assertEquals(1, asked.size(), "once is enough");
    }

    @Test
    void sessionReadWaitsOnlyUntilTheLogIndexInItsSessionTokenIsApplied() {
        readLeases.caughtUpAsOf(0);
        apply(7);
        before.add(() -> apply(9));
        assertEquals(9L, reads.read(ReadOptions.of(Consistency.SESSION, TIMEOUT), 9, groupContext.state::applied));
        before.add(() -> groupContext.now = 2 * TIMEOUT.toNanos());
        StaleReadException stale = assertThrows(
                StaleReadException.class,
                () -> reads.read(ReadOptions.of(Consistency.SESSION, TIMEOUT), 10, groupContext.state::applied));
        assertEquals(10, stale.index());
        assertEquals(List.of(ReadCall.Need.SEEN, ReadCall.Need.SEEN), asked);
        SessionTokenException madeUp = assertThrows(
                SessionTokenException.class,
                () -> reads.read(ReadOptions.of(Consistency.SESSION, TIMEOUT), 10_000, groupContext.state::applied));
        assertTrue(madeUp.getMessage().contains("position 10000"));
        assertThrows(IllegalArgumentException.class, () -> read(ReadOptions.of(Consistency.SESSION, TIMEOUT)));
    }

    @Test
    void boundedStalenessReadContactsAQuorumOnlyIfTheLastContactIsTooOld() {
        ReadOptions options = ReadOptions.bounded(Duration.ofMillis(100), TIMEOUT);
        before.add(() -> readLeases.caughtUpAsOf(groupContext.now));
        read(options);
        groupContext.now = 49 * MILLI;
        read(options);
        assertEquals(List.of(ReadCall.Need.QUORUM), asked);
        assertTrue(requests.isEmpty());
        groupContext.now = 51 * MILLI;
        read(options);
        assertFalse(requests.isEmpty(), "the next reader need not wait");
        groupContext.now = 100 * MILLI;
        before.add(() -> readLeases.caughtUpAsOf(groupContext.now));
        read(options);
        assertEquals(3, asked.size());
    }

    @Test
    void readThatExceedsItsStalenessBoundFailsAndReportsTheAgeOfTheState() {
        readLeases.caughtUpAsOf(0);
        groupContext.now = 300 * MILLI;
        for (int i = 0; i < 3; i++) {
            // each answer takes longer than the bound
            before.add(() -> {
                readLeases.caughtUpAsOf(groupContext.now);
                groupContext.now += 400 * MILLI;
            });
        }
        StaleReadException stale = assertThrows(
                StaleReadException.class, () -> read(ReadOptions.bounded(Duration.ofMillis(100), TIMEOUT)));
        assertEquals(Duration.ofMillis(400), stale.age().orElseThrow());
        assertTrue(stale.retryable());
    }

    @Test
    void boundedStalenessReadFailsAsStaleWithoutAQuorum() {
        groupContext.meanwhile = () -> requests.drain(
                request -> ((ReadCall) request).mayRun.settleFailure(new NoQuorumException("planted", TIMEOUT, null)));
        StaleReadException stale = assertThrows(
                StaleReadException.class, () -> read(ReadOptions.bounded(Duration.ofMillis(100), TIMEOUT)));
        assertTrue(stale.age().isEmpty());
        assertThrows(NoQuorumException.class, () -> read(ReadOptions.of(Consistency.LEASE, TIMEOUT)));
        assertEquals(0, limiter.calls(), "all calls have released their permits");
    }

    @Test
    void asyncReadIsRepeatedIfTheLeaseExpiresDuringTheQuery() {
        lease(200, 0);
        List<Long> times = new ArrayList<>();
        var answer = reads.readAsync(ReadOptions.of(Consistency.LEASE, TIMEOUT), GroupReads.NO_SESSION, () -> {
            times.add(groupContext.now);
            groupContext.now = Math.max(groupContext.now, 200 * MILLI);
            return "x";
        });
        assertFalse(answer.isDone(), "its lease has ended");
        groupContext.meanwhile.run();
        assertEquals("x", answer.join());
        assertEquals(2, times.size());
        assertEquals(0, limiter.calls());
    }

    @Test
    void waitForALogIndexCompletesOnceTheIndexIsAppliedOrFailsOnTimeout() {
        before.add(() -> apply(4));
        var there = reads.whenApplied(4, TIMEOUT);
        groupContext.meanwhile.run();
        assertEquals(4, there.join());
        var never = reads.whenApplied(9, TIMEOUT);
        groupContext.now = 2 * TIMEOUT.toNanos();
        groupContext.meanwhile.run();
        MusterException late = assertInstanceOf(
                MusterException.class,
                assertThrows(CompletionException.class, never::join).getCause());
        assertInstanceOf(StaleReadException.class, late);
        assertEquals(9, late.index());
    }

    @Test
    void aReadThatTheRouterHandsBackKeepsItsDeadline() {
        Runnable delay = () -> groupContext.now += 600 * MILLI;
        reads.routeWith((ReadRouter) Proxy.newProxyInstance(
                ReadRouter.class.getClassLoader(), new Class<?>[] {ReadRouter.class}, (self, method, arguments) -> {
                    if (!method.getName().equals("read")) {
                        return true;
                    }
                    delay.run();
                    return ((Supplier<?>) arguments[4]).get();
                }));
        ReadOptions options = ReadOptions.of(Consistency.LINEARIZABLE, TIMEOUT);
        assertEquals(0, read(options));
        before.add(delay);
        assertThrows(ReadTimeoutException.class, () -> read(options));
    }
}
