package io.muster.testing;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.CallInterruptedException;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.Host;
import io.muster.MusterNode;
import io.muster.Subscriber;
import io.muster.WriteOptions;
import io.muster.spi.CommandHandler;
import io.muster.testing.sim.SimCrash;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SimNodesTest {
    private static final String GROUP = "default";
    private static final WriteOptions OPTIONS = WriteOptions.of(ofSeconds(10));

    /** Counts its commands, publishes each count and answers with the log time. */
    private static final class Counter implements CommandHandler {
        long count;

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            context.publish(++count);
            return ByteBuffer.allocate(8).putLong(context.time().toEpochMilli()).array();
        }

        @Override
        public long digest() {
            return count;
        }

        @Override
        public String unsavable() {
            return null;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void load(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    private static final class Recorder implements Subscriber {
        final List<Object> notices = new ArrayList<>();
        final List<Long> resets = new ArrayList<>();

        @Override
        public void notice(long index, Object notice) {
            assertTrue(index > resets.getLast());
            notices.add(notice);
        }

        @Override
        public void reset(long index) {
            resets.add(index);
        }
    }

    private record Task<T>(Thread thread, CompletableFuture<T> result) {}

    private static SimNodes.Builder cluster(long seed) {
        return SimNodes.builder(seed).groups(id -> Map.of(GROUP, new Counter()));
    }

    private static <T> Task<T> start(MusterNode node, Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = node.host().start("test-task", () -> {
            try {
                result.complete(work.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        return new Task<>(thread, result);
    }

    private static Task<Long> sleeper(MusterNode node, Duration time) {
        return start(node, () -> {
            long before = node.host().nanoTime();
            node.host().sleep(time);
            return (node.host().nanoTime() - before) / 1_000_000;
        });
    }

    private static long write(MusterNode node) {
        return ByteBuffer.wrap(node.group(GROUP).call(new byte[1], OPTIONS).bytes())
                .getLong();
    }

    private static Map<String, CommandHandler> counters(String... groups) {
        Map<String, CommandHandler> handlers = new LinkedHashMap<>();
        List.of(groups).forEach(group -> handlers.put(group, new Counter()));
        return handlers;
    }

    /**
     * Writes a different number of commands to each group, so that a checker of the wrong group reports a violation.
     */
    private static void writeToEach(SimNodes sim, String... groups) {
        for (int i = 0; i < groups.length; i++) {
            for (int write = 0; write < 15 * (i + 1); write++) {
                sim.node("n1").group(groups[i]).call(new byte[1], OPTIONS);
            }
        }
    }

    private static void assertSameState(SimNodes sim, String node, String group) {
        assertEquals(
                sim.node("n1").status(group).digest(),
                sim.node(node).status(group).digest());
    }

    @Test
    void nodesMayDeclareTheirGroupsInDifferentOrders() {
        try (SimNodes sim = SimNodes.builder(1)
                .groups(id -> id.equals("n3") ? counters(GROUP, "b", "a") : counters(GROUP, "a", "b"))
                .start()) {
            writeToEach(sim, "a", "b");
            sim.converge();
            assertSameState(sim, "n3", "b");
        }
    }

    @Test
    void waitingForReplicasToConvergeSkipsANodeThatDoesNotHostTheGroup() {
        try (SimNodes sim = SimNodes.builder(1)
                .groups(id -> id.equals("n3") ? counters(GROUP, "b") : counters(GROUP, "a", "b"))
                .start()) {
            writeToEach(sim, "a", "b");
            sim.converge();
            assertSameState(sim, "n2", "a");
            assertSameState(sim, "n3", "b");
        }
    }

    @Test
    void aJoiningNodeThatHostsNoShardCatchesUpInTheGroupsItDoesHost() {
        try (SimNodes sim = SimNodes.builder(1)
                .nodes(4)
                .founders(3)
                .property("muster.placement.enabled", "true")
                .groups(id -> counters(GROUP, "muster-shard-0", "last"))
                .start()) {
            writeToEach(sim, "muster-shard-0", "last");
            sim.restart("n4");
            sim.runFor(ofSeconds(10));
            sim.converge();
            assertFalse(sim.node("n4").group("muster-shard-0").isLocal());
            assertSameState(sim, "n4", "last");
        }
    }

    @Test
    void aWaitingTaskDoesNotBlockOtherTasks() {
        try (SimNodes sim = cluster(1).start()) {
            Task<Long> slow = sleeper(sim.node("n1"), ofSeconds(3));
            Task<Long> quick = sleeper(sim.node("n1"), ofSeconds(1));
            assertEquals(1_000, sim.await(quick.result));
            assertFalse(slow.result.isDone());
            assertEquals(3_000, sim.await(slow.result));
        }
    }

    private static List<String> interleaving(long seed) {
        List<String> order = new ArrayList<>();
        try (SimNodes sim = cluster(seed).start()) {
            List<Task<Boolean>> tasks = IntStream.range(0, 9)
                    .mapToObj(i -> {
                        MusterNode node = sim.node("n" + (i % 3 + 1));
                        return start(node, () -> {
                            write(node);
                            node.group(GROUP).read(Consistency.LINEARIZABLE, ofSeconds(5), () -> 0);
                            node.host().await(node.group(GROUP).submit(new byte[1], OPTIONS), ofSeconds(20));
                            return order.add(i + " at " + sim.now());
                        });
                    })
                    .toList();
            tasks.forEach(task -> sim.await(task.result));
            sim.converge();
            order.add(Long.toString(sim.traceHash()));
        }
        return order;
    }

    @Test
    void theSeedDeterminesHowConcurrentTasksInterleave() {
        assertEquals(interleaving(2), interleaving(2));
        assertNotEquals(interleaving(2), interleaving(3));
    }

    @Test
    void anInterruptWakesATaskThatIsSleepingAwaitingAFutureOrWriting() {
        try (SimNodes sim = cluster(1).start()) {
            sim.partition("n1");
            MusterNode node = sim.node("n1");
            Task<Long> sleeping = sleeper(node, ofDays(1));
            Task<Object> awaiting = start(node, () -> node.host().await(new CompletableFuture<>(), ofDays(1)));
            Task<Long> writing = start(node, () -> write(node));
            sim.runFor(ofMillis(50));
            sleeping.thread.interrupt();
            writing.thread.interrupt();
            node.host().start("interrupter", awaiting.thread::interrupt);
            sim.runFor(ofMillis(5));
            assertInstanceOf(InterruptedException.class, sleeping.result.exceptionNow());
            assertInstanceOf(InterruptedException.class, awaiting.result.exceptionNow());
            assertInstanceOf(CallInterruptedException.class, writing.result.exceptionNow());

            Task<Long> early = sleeper(node, ofDays(1));
            early.thread.interrupt();
            assertInstanceOf(
                    InterruptedException.class,
                    assertThrows(CompletionException.class, () -> sim.await(early.result))
                            .getCause());
        }
    }

    @Test
    void aNodesTasksDoNotRunWhileTheNodeIsPaused() {
        try (SimNodes sim = cluster(1).start()) {
            Task<Long> task = sleeper(sim.node("n1"), ofMillis(200));
            sim.runFor(ofMillis(100));
            sim.pause("n1", ofSeconds(2));
            assertEquals(2_100, sim.await(task.result), 1);
        }
    }

    @Test
    void aCrashEndsATaskEvenIfItCatchesTheCrashError() {
        List<Throwable> caught = new ArrayList<>();
        Task<Long> survivor;
        try (SimNodes sim = cluster(1).start()) {
            MusterNode node = sim.node("n1");
            survivor = sleeper(sim.node("n2"), ofDays(1));
            Task<Long> task = start(node, () -> {
                caught.add(assertThrows(SimCrash.class, () -> node.host().sleep(ofDays(1))));
                caught.add(assertThrows(SimCrash.class, () -> write(node)));
                return write(node);
            });
            sim.runFor(ofMillis(10));
            sim.crash("n1");
            assertEquals(2, caught.size());
            assertFalse(task.thread.isAlive());
            assertFalse(task.result.isDone());
            assertTrue(survivor.thread.isAlive());
        }
        assertFalse(survivor.thread.isAlive());
    }

    @Test
    void theSimulationAdvancesWhileTheTestThreadWaits() throws Exception {
        try (SimNodes sim = cluster(1).start()) {
            Host host = sim.node("n1").host();
            assertEquals(500, host.await(sleeper(sim.node("n2"), ofMillis(500)).result, ofSeconds(1)));
            host.sleep(ofMillis(250));
            assertThrows(TimeoutException.class, () -> host.await(new CompletableFuture<>(), ofMillis(250)));
            assertEquals(1_000, sim.now().toMillis());
        }
    }

    @Test
    void skippingVirtualTimeWakesSleepingTasksAndAdvancesLogEntryTimestamps() {
        try (SimNodes sim = cluster(1).start()) {
            MusterNode node = sim.node("n2");
            long before = write(node);
            Task<Long> task = start(node, () -> {
                node.host().sleep(ofDays(3));
                return write(node);
            });
            sim.runFor(ofMillis(10));
            sim.jump(ofDays(2));
            sim.runFor(ofSeconds(1));
            assertFalse(task.result.isDone());
            sim.jump(ofDays(1));
            long late = sim.await(task.result) - before - ofDays(3).toMillis();
            assertTrue(late >= 0 && late < 5_000, late + " ms late");
            sim.converge();
        }
    }

    @Test
    void aThousandConcurrentWritesAllSucceedAlthoughTheyExceedTheQueueLimit() {
        try (SimNodes sim = cluster(1).property("muster.limits.queue", "512").start()) {
            MusterNode node = sim.node(sim.leader(GROUP));
            Recorder recorder = new Recorder();
            node.group(GROUP).subscribe(recorder);
            List<Task<Long>> tasks = IntStream.range(0, 1_000)
                    .mapToObj(i -> start(node, () -> write(node)))
                    .toList();
            tasks.forEach(task -> sim.await(task.result));
            sim.runFor(ofMillis(10));
            assertEquals(LongStream.rangeClosed(1, 1_000).boxed().toList(), recorder.notices);
        }
    }

    @Test
    void aFailedAssertionInATaskFailsTheTest() {
        try (SimNodes sim = cluster(1).start()) {
            sim.node("n1")
                    .host()
                    .start("checker", () -> assertEquals(1, sim.ids().size()));
            SimFailure failure = assertThrows(SimFailure.class, () -> sim.runFor(ofMillis(5)));
            assertTrue(failure.getMessage().startsWith("task checker of n1 failed"), failure.getMessage());
        }
    }

    @Test
    void lifecycleHooksRunAtEachNodeStartAndGracefulStop() {
        List<String> calls = new ArrayList<>();
        try (SimNodes sim = cluster(1)
                .onStart(node -> calls.add("start " + node.config().node().id()))
                .beforeStop(node -> calls.add("stop " + node.id() + " " + (write(node) > 0)))
                .start()) {
            sim.restart("n1");
            sim.crash("n2");
            assertThrows(IllegalStateException.class, () -> sim.node("n2"));
            sim.restart("n2");
            sim.clockOffset("n2", ofSeconds(-7));
            assertEquals(
                    7_000,
                    sim.node("n1").host().clock().millis()
                            - sim.node("n2").host().clock().millis());
        }
        assertEquals(List.of("start n1", "start n2", "start n3", "stop n1 true", "start n1", "start n2"), calls);
    }

    @Test
    void aSubscriberIsToldOfASnapshotRestoreAndThenReceivesTheEventsAfterIt() {
        try (SimNodes sim =
                cluster(1).property("muster.snapshot.entries", "100").start()) {
            for (int i = 0; i < 150; i++) {
                write(sim.node("n1"));
            }
            sim.runFor(ofSeconds(6));
            sim.restart("n2");
            Recorder recorder = new Recorder();
            Group group = sim.node("n2").group(GROUP);
            group.subscribe(recorder);
            write(sim.node("n2"));
            sim.runFor(ofMillis(10));
            assertTrue(recorder.resets.getLast() >= 100, recorder.resets::toString);
            assertEquals(
                    LongStream.rangeClosed(152 - recorder.notices.size(), 151)
                            .boxed()
                            .toList(),
                    recorder.notices);
            assertEquals(151L, recorder.notices.getLast());
        }
    }
}
