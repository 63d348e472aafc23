package io.muster;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.spi.CommandHandler;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bulk writes, notices, the batch hook and the host on a node with real threads. */
@Tag("slow")
class BulkAndNoticesTest {
    private static final Duration TIMEOUT = Timeouts.seconds(20);
    private static final WriteOptions OPTIONS = WriteOptions.of(TIMEOUT);

    static class Sum implements StateMachine<Integer, Integer> {
        int sum;
        transient volatile long flushed;

        @Override
        public Integer apply(Integer amount, ApplyContext context) throws IOException {
            if (amount < 0) {
                throw new IOException("negative");
            }
            sum += amount;
            context.publish(sum);
            return sum;
        }

        @Override
        public void batchApplied(long first, long last, long term) {
            assertEquals(flushed + 1, first);
            flushed = last;
        }
    }

    private static class Recorder implements Subscriber {
        final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

        @Override
        public void notice(long index, Object notice) {
            calls.add(index + ":" + notice);
        }

        @Override
        public void reset(long index) {
            calls.add("reset " + index);
        }

        String next() throws InterruptedException {
            return calls.poll(Timeouts.scale(20), SECONDS);
        }
    }

    private static MusterNode.Builder builder() {
        return MusterNode.builder().preset(Preset.TESTING).nodeId("n1").port(0).memory();
    }

    @Test
    void aBulkWriteHasOneLogIndexAndAResultForEachCommand() throws Exception {
        Sum sum = new Sum();
        try (MusterNode node = builder().group("default", sum).start()) {
            Group group = node.group("default");
            group.write(1, TIMEOUT);
            Recorder recorder = new Recorder();
            group.subscribe(recorder);
            BulkResult<Integer> results = group.writeAll(List.of(2, -1, 4), OPTIONS.withIdempotencyKey("k"));
            assertEquals(results.index(), sum.flushed);
            assertEquals(List.of(3, 7), List.of(results.get(0), results.get(2)));
            assertThrows(IOException.class, () -> results.get(1));
            assertEquals("reset " + (results.index() - 1), recorder.next());
            assertEquals(results.index() + ":3", recorder.next());
            assertEquals(results.index() + ":7", recorder.next());

            assertEquals(
                    7,
                    group.<Integer>writeAll(List.of(2, -1, 4), OPTIONS.withIdempotencyKey("k"))
                            .get(2));
            assertThrows(IllegalArgumentException.class, () -> group.writeAll(List.of(), OPTIONS));
            assertThrows(CommandRejectedException.class, () -> group.writeAll(List.of(1, "x"), OPTIONS));
            assertThrows(
                    CommandRejectedException.class, () -> group.callAll(List.of(new byte[] {1}, new byte[0]), OPTIONS));
            List<byte[]> tooMany = Collections.nCopies(node.config().limits().commandSize(), new byte[] {1});
            assertEquals(
                    Outcome.DEFINITE,
                    assertThrows(CommandRejectedException.class, () -> group.callAll(tooMany, OPTIONS))
                            .outcome());
            assertEquals(7, group.<Integer>write(0, TIMEOUT));
        }
    }

    @Test
    void aBulkWriteDropsTheNotificationsOfARejectedCommandAndAppliesTheOtherCommands() throws Exception {
        CommandHandler echo = (command, context) -> {
            context.publish(command.length);
            if (command.length == 0) {
                throw new CommandRejectedException(CommandRejectedException.Reason.NOT_ENCODABLE, "empty", null);
            }
            return command;
        };
        try (MusterNode node = builder().handler("default", echo).start()) {
            Recorder recorder = new Recorder();
            node.group("default").subscribe(recorder);
            recorder.next();
            BulkResult<byte[]> results = node.group("default")
                    .submitAll(List.of(new byte[1], new byte[0], new byte[2]), OPTIONS)
                    .get(Timeouts.scale(20), SECONDS);
            assertInstanceOf(CommandRejectedException.class, results.failure(1).orElseThrow());
            assertArrayEquals(new byte[2], results.get(2));
            assertEquals(results.index() + ":1", recorder.next());
            assertEquals(results.index() + ":2", recorder.next());
        }
    }

    @Test
    void aSubscriberThatFallsBehindIsToldOfMissedEventsAndBlocksNoOtherSubscriber() throws Exception {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        Recorder slow = new Recorder() {
            @Override
            public void reset(long index) {
                super.reset(index);
                release.join();
            }
        };
        Recorder quick = new Recorder();
        try (MusterNode node = builder().group("default", new Sum()).start()) {
            Group group = node.group("default");
            group.subscribe(slow);
            slow.next();
            long index = group.writeAll(Collections.nCopies(10_000, 1), OPTIONS).index();
            AutoCloseable subscription = group.subscribe(quick);
            group.write(1, TIMEOUT);
            assertEquals("reset " + index, quick.next());
            assertEquals((index + 1) + ":10001", quick.next());
            subscription.close();
            group.write(1, TIMEOUT);
            release.complete(true);
            assertEquals("reset " + (index + 1), slow.next());
            assertEquals((index + 2) + ":10002", slow.next());
            assertTrue(quick.calls.isEmpty());
        }
    }

    @Test
    void exceptionFromTheBatchAppliedCallbackHaltsTheNodeAndLeavesTheWriteOutcomeUnknown() {
        class Failing extends Sum {
            @Override
            public void batchApplied(long first, long last, long term) {
                if (sum > 0) {
                    throw new IllegalStateException("store is down");
                }
            }
        }
        try (MusterNode node = builder().group("default", new Failing()).start()) {
            assertEquals(
                    Outcome.UNKNOWN,
                    assertThrows(
                                    MusterException.class,
                                    () -> node.group("default").write(1, TIMEOUT))
                            .outcome());
            assertTrue(node.status().failure().contains("store is down"), node.status()::failure);
        }
    }

    @Test
    void blockedApplicationStateMachinesDoNotDelayWritesToABuiltInService() throws Exception {
        CompletableFuture<byte[]> release = new CompletableFuture<>();
        BlockingQueue<String> blocked = new LinkedBlockingQueue<>();
        MusterNode.Builder builder = builder().group("muster-locks", new Sum());
        IntStream.range(0, 8)
                .forEach(i -> builder.handler("g" + i, (command, context) -> {
                    blocked.add(context.group());
                    return release.join();
                }));
        try (MusterNode node = builder.start()) {
            try {
                for (int i = 0; i < 8; i++) {
                    var _ = node.group("g" + i).submit(new byte[1], OPTIONS);
                    assertEquals("g" + i, blocked.poll(Timeouts.scale(20), SECONDS));
                }
                assertEquals(1, node.group("muster-locks").<Integer>write(1, TIMEOUT));
            } finally {
                release.complete(new byte[0]);
            }
        }
    }

    @Test
    void taskStartedThroughTheNodeRunsOnAVirtualThreadAndCanBeInterrupted() throws Exception {
        try (MusterNode node = builder().start()) {
            Host host = node.host();
            CompletableFuture<ClassLoader> interrupted = new CompletableFuture<>();
            Thread task = host.start("sleeper", () -> {
                try {
                    host.sleep(Duration.ofSeconds(Long.MAX_VALUE));
                } catch (InterruptedException e) {
                    interrupted.complete(Thread.currentThread().getContextClassLoader());
                }
            });
            assertTrue(task.isVirtual());
            assertThrows(TimeoutException.class, () -> host.await(interrupted, Duration.ofMillis(-1)));
            task.interrupt();
            assertSame(Thread.currentThread().getContextClassLoader(), host.await(interrupted, TIMEOUT));
        }
    }
}
