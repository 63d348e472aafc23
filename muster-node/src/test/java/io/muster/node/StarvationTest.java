package io.muster.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Backup;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.Subscriber;
import io.muster.node.backup.BackupRequest;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.BusyCarriers;
import io.muster.spi.Repeater;
import io.muster.spi.SystemTasks;
import io.muster.testing.scale.Timeouts;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that Muster's internal work continues while user code occupies every carrier of virtual threads. */
@Isolated
@SuppressWarnings("try") // the carriers only have to be busy
@Tag("slow")
class StarvationTest {
    private static final Duration TIMEOUT = Timeouts.seconds(10);

    private final Counter counter = new Counter();

    @AutoClose
    private final MusterNode node = MusterNode.builder()
            .preset(Preset.TESTING)
            .nodeId("n1")
            .port(0)
            .property("muster.data.dir", "memory:")
            .group("default", counter)
            .group("second", new Counter())
            .start();

    private final Group group = node.group("default");
    private final SystemTasks system = node.host().system();

    /** Adds numbers; the command 0 waits until the test lets it end. */
    static final class Counter implements StateMachine<Long, Long> {
        final transient CountDownLatch entered = new CountDownLatch(1);
        final transient CountDownLatch release = new CountDownLatch(1);
        long sum;

        @Override
        public Long apply(Long command, ApplyContext context) throws InterruptedException {
            if (command == 0) {
                entered.countDown();
                release.await();
            }
            sum += command;
            context.publish(sum);
            return sum;
        }
    }

    @Test
    void internalCallbacksRunWhileAllCarrierThreadsAreBusy() throws Exception {
        group.write(1L, TIMEOUT);
        CompletableFuture<Object> noticed = new CompletableFuture<>();
        try (BusyCarriers busy = new BusyCarriers()) {
            system.withCallbacks(() -> group.subscribe(new Subscriber() {
                @Override
                public void notice(long index, Object notice) {
                    noticed.complete(notice);
                }

                @Override
                public void reset(long index) {}
            }));
            assertEquals(
                    3L,
                    system.withCallbacks(() -> group.<Long>writeAsync(2L, TIMEOUT))
                            .get(Timeouts.scale(10), SECONDS));
            assertEquals(3L, noticed.get(Timeouts.scale(10), SECONDS));

            node.requests().serve("muster.echo", CompletableFuture::completedFuture);
            byte[] body = {7};
            assertArrayEquals(
                    body,
                    node.requests().send("n1", "muster.echo", body, TIMEOUT).join());
        }
    }

    @Test
    void aReadOnAStarvedVirtualThreadBlocksNeitherOtherReadsNorWrites() throws Exception {
        group.write(1L, TIMEOUT);
        var held = group.writeAsync(0L, TIMEOUT);
        assertTrue(counter.entered.await(Timeouts.scale(10), SECONDS));
        Thread starved = Thread.startVirtualThread(this::read);
        Await.until("the first reader waits", () -> starved.getState().name().endsWith("WAITING"));
        CompletableFuture<Long> second = new CompletableFuture<>();
        Thread behind = Thread.ofPlatform().start(() -> second.complete(read()));
        Await.until("the second reader waits", () -> behind.getState() == Thread.State.TIMED_WAITING);
        try (BusyCarriers busy = new BusyCarriers()) {
            counter.release.countDown();
            assertEquals(1L, second.get(Timeouts.scale(5), SECONDS));
            assertEquals(2L, group.<Long>write(1L, TIMEOUT));
            assertTrue(starved.isAlive());
        }
        assertEquals(1L, held.get(Timeouts.scale(10), SECONDS));
    }

    @Test
    void backupCompletesWhileAllCarrierThreadsAreBusy() throws Exception {
        group.write(1L, TIMEOUT);
        node.group("second").write(1L, TIMEOUT);
        try (BusyCarriers busy = new BusyCarriers()) {
            CompletableFuture<Backup> backup = CompletableFuture.supplyAsync(
                    () -> node.administration().backup(OutputStream.nullOutputStream(), TIMEOUT),
                    Thread.ofPlatform().daemon()::start);
            assertEquals(2, backup.get(Timeouts.scale(10), SECONDS).groups().size());
        }
    }

    @Test
    void snapshotForARemoteBackupIsServedWhileAllCarrierThreadsAreBusy() throws Exception {
        group.write(1L, TIMEOUT);
        int id = node.administration()
                .backup(OutputStream.nullOutputStream(), TIMEOUT)
                .groups()
                .getFirst()
                .id();
        try (BusyCarriers busy = new BusyCarriers()) {
            ask(BackupRequest.PREPARE, id, TIMEOUT.toMillis());
            long index = ask(BackupRequest.COMMIT_INDEX, id, TIMEOUT.toMillis()).getLong();
            ask(BackupRequest.CAPTURE, id, index);
            ByteBuffer described = ask(BackupRequest.DESCRIBE, id, 0);
            assertEquals(index, described.getLong(0));
            assertEquals(described.getLong(16), ask(BackupRequest.READ, id, 0).remaining());
            ask(BackupRequest.CLOSE, id, 0);
        }
    }

    private ByteBuffer ask(byte operation, int id, long number) throws Exception {
        byte[] body = new BackupRequest(operation, 1, id, number).encode();
        return ByteBuffer.wrap(
                system.withCallbacks(() -> node.requests().send("n1", BackupRequest.TOPIC, body, TIMEOUT))
                        .get(Timeouts.scale(10), SECONDS));
    }

    private long read() {
        return group.read(Consistency.LOCAL, Duration.ofMinutes(1), () -> counter.sum);
    }

    @Test
    void aThousandPeriodicTasksShareFewThreadsAndNoneRunsConcurrentlyWithItself() throws Exception {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        AtomicInteger overlaps = new AtomicInteger();
        CountDownLatch ended = new CountDownLatch(1000);
        try (BusyCarriers busy = new BusyCarriers()) {
            for (int i = 0; i < 1000; i++) {
                AtomicInteger inside = new AtomicInteger();
                AtomicInteger steps = new AtomicInteger();
                Repeater repeater = system.repeater("test");
                repeater.start(() -> {
                    overlaps.addAndGet(inside.getAndIncrement());
                    threads.add(Thread.currentThread());
                    int step = steps.incrementAndGet();
                    if (step == 3) {
                        repeater.wake();
                    } else if (step == 4) {
                        ended.countDown();
                    }
                    inside.decrementAndGet();
                    return step == 4 ? Optional.empty() : Optional.of(Duration.ofMillis(step == 3 ? 3_600_000 : 5));
                });
                repeater.wake();
            }
            assertTrue(ended.await(Timeouts.scale(20), SECONDS));
        }
        assertEquals(0, overlaps.get());
        assertTrue(threads.size() <= 64, threads.size() + " threads");
        assertFalse(threads.stream().anyMatch(Thread::isVirtual));
    }
}
