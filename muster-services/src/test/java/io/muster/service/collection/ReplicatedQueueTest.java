package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.NotReadyException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReplicatedQueueTest extends CollectionFixture {
    private ReplicatedQueue<String> queue(String node) {
        return on(node).queue("mail", String.class);
    }

    private ReplicatedQueue.Delivery<String> next(String node, Duration time) {
        return queue(node).poll(time).orElseThrow();
    }

    @Test
    void anElementStaysUntilItIsAcknowledged() {
        queue("n1").addAll(List.of("a", "b"));
        var first = next("n2", MINUTE);
        assertEquals("a", first.value());
        assertEquals(Optional.of("b"), queue("n3").peek());
        assertEquals("b", next("n3", MINUTE).value());
        assertEquals(Optional.empty(), queue("n1").poll(MINUTE));
        assertEquals(2, queue("n1").taken());
        assertTrue(first.acknowledge());
        assertFalse(first.acknowledge());
        assertEquals(1, queue("n1").size());
        assertEquals(1, sim.node("n1").metrics().get("muster_collection_taken{collection=\"mail\"}"));
    }

    @Test
    void aLateConsumerCannotSettleTheNextDelivery() {
        queue("n1").addAll(List.of("a", "b"));
        var late = next("n2", SECOND);
        sim.runFor(SECOND.plus(MOMENT));
        var again = next("n3", MINUTE);
        assertEquals("a2", again.value() + again.attempt());
        assertTrue(again.token() > late.token());
        assertFalse(late.acknowledge() || late.release() || late.extend(MINUTE));
        assertTrue(again.acknowledge());
    }

    @Test
    void aDeliveryCanBeExtendedAndReleased() throws Exception {
        queue("n1").add("a");
        var first = next("n2", SECOND);
        assertTrue(first.extend(MINUTE));
        sim.runFor(SECOND.multipliedBy(2));
        assertTrue(first.release(SECOND));
        assertFalse(first.acknowledge());
        assertEquals(Optional.empty(), queue("n3").poll(MINUTE));
        assertTrue(queue("n3").take(SECOND.plus(MOMENT), MINUTE).release());
        assertEquals(3, next("n1", MINUTE).attempt());
    }

    @Test
    void removedElementsLeaveNoTimer() {
        queue("n1").addAll(List.of("a", "b"));
        var cleared = next("n1", SECOND);
        next("n1", SECOND).release();
        queue("n1").clear();
        sim.runFor(SECOND.multipliedBy(2));
        assertFalse(cleared.release());
        assertEquals(0, queue("n2").size());
    }

    @Test
    void waitingConsumersAreWokenAtOnce() {
        queue("n1").addAll(List.of());
        List<CompletableFuture<String>> takes = Stream.of("n1", "n2", "n2", "n2", "n3")
                .map(node -> cluster.fork(
                        node, () -> queue(node).take(MINUTE, MINUTE).value()))
                .toList();
        sim.runFor(MOMENT);
        List<String> elements = List.of("a", "b", "c", "d", "e");
        queue("n1").addAll(elements);
        sim.runFor(MOMENT);
        assertEquals(
                elements,
                takes.stream().map(take -> take.getNow("none")).sorted().toList());
    }

    @Test
    void theElementOfADeadConsumerGoesToOneThatWaitedThroughTheElection() {
        queue("n1").add("a");
        String leader = sim.leader("muster-data");
        String other = cluster.other(leader);
        next(leader, SECOND.multipliedBy(2));
        var take = cluster.fork(other, () -> queue(other).take(MINUTE, MINUTE));
        sim.crash(leader);
        assertEquals(2, sim.await(take).attempt());
    }

    @Test
    void aWaitEndsWithItsTimeAnInterruptOrItsNode() {
        assertThrows(TimeoutException.class, () -> queue("n1").take(SECOND, MINUTE));
        assertInstanceOf(
                InterruptedException.class, interrupt("n1", () -> queue("n1").take(MINUTE, MINUTE)));
        var take = cluster.fork("n2", () -> queue("n2").take(MINUTE, MINUTE));
        sim.runFor(MOMENT);
        sim.stop("n2");
        assertInstanceOf(NotReadyException.class, failureOf(take));
        queue("n1").add("a");
        assertEquals(1, next("n3", MINUTE).attempt());
    }

    @Test
    void deliveriesAndIdempotencyKeysSurviveASnapshot() throws Exception {
        queue("n1").add("a", "request-1");
        next("n1", SECOND.multipliedBy(15));
        restartFromSnapshots();
        queue("n2").add("a", "request-1");
        assertEquals(1, queue("n2").taken());
        assertEquals(2, queue("n2").take(MINUTE, MINUTE).attempt());
    }

    @Test
    void tokensKeepGrowingAfterARestore(@TempDir Path directory) throws Exception {
        queue("n1").add("a");
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        sim.await(cluster.fork("n1", () -> cluster.on("n1").backup(backup, MINUTE)));
        var before = next("n1", MINUTE);
        before.acknowledge();
        sim.restore(Files.write(directory.resolve("backup"), backup.toByteArray()));
        sim.ids().forEach(sim::restart);
        assertTrue(queue("n2").take(MINUTE, MINUTE).token() > before.token());
    }

    @Test
    void badInputChangesNothing() {
        ReplicatedQueue<String> queue = queue("n1");
        queue.add("a");
        assertThrows(IllegalArgumentException.class, () -> queue.poll(Duration.ZERO));
        assertThrows(NullPointerException.class, () -> queue.addAll(Arrays.asList("b", null)));
        assertThrows(OverloadedException.class, () -> queue.addAll(Collections.nCopies(5000, "b")));
        assertThrows(UnsupportedOperationException.class, () -> queue.readOnly().take(SECOND, SECOND));
        assertEquals(
                "MUSTER-0830",
                assertThrows(
                                ServiceException.class,
                                () -> on("n1").queue("mail", Long.class).take(MINUTE, MINUTE))
                        .code());
        assertEquals(List.of(1, 0), List.of(queue.size(), queue.taken()));
    }
}
