package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.muster.Group;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.PassingLog;
import io.muster.node.fixture.WithCluster;
import io.muster.raft.Write;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts what a write costs on three nodes. No bound depends on the speed of the machine. */
@Tag("slow")
class WriteCostTest extends WithCluster {
    private static final int BURST = 4_000;
    /**
     * The allocation limit per write, for all three nodes together. It includes the test's handler and does not rely on
     * the optimizing compiler.
     */
    private static final int BYTES_MAX = 5_500;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final AtomicInteger syncs = new AtomicInteger();
    private volatile CompletableFuture<Boolean> disks = CompletableFuture.completedFuture(true);
    private Cluster.Member leader;

    @BeforeEach
    void start() {
        cluster = Cluster.of(directory, 3)
                .with("muster.election-timeout", "30s")
                .with("muster.log.segment-size", "4MiB")
                .with("muster.snapshot.entries", "1000000");
        cluster.log = log -> new PassingLog(log) {
            private boolean appended;

            @Override
            public void write(List<Write> writes) {
                appended |= writes.stream().anyMatch(Write.Append.class::isInstance);
                super.write(writes);
            }

            @Override
            public void force() {
                disks.join();
                // The periodic write of the commit index does not count as the cost of a write.
                syncs.addAndGet(appended ? 1 : 0);
                appended = false;
                super.force();
            }
        };
        cluster.startFirst(3);
        leader = cluster.leader();
        leader.write("opens the session");
        cluster.converge();
    }

    private int frames() {
        return cluster.running().stream()
                .mapToInt(member -> member.gate().replicationFrames.get())
                .sum();
    }

    @Test
    void aWriteCostsAtMostOneFsyncPerNodeAndAboutOneRoundTripPerFollower() {
        int frames = frames();
        syncs.set(0);
        for (int i = 0; i < 50; i++) {
            leader.write("line");
        }
        cluster.converge();
        assertTrue(syncs.get() >= 2 * 50 && syncs.get() <= 3 * 50, "syncs: " + syncs);
        // A follower that is slower than two heartbeats is asked again, which is rare.
        assertTrue(frames() - frames <= 4.5 * 50, "frames: " + (frames() - frames));
    }

    @Test
    void burstOfWritesStaysWithinItsBudgetsForFsyncsNetworkFramesAndAllocation() {
        burst(200);

        int frames = frames();
        syncs.set(0);
        long bytes = burst(BURST) / BURST;
        assertEquals(201 + BURST, leader.local().size());
        assertTrue(syncs.get() <= BURST / 100, "syncs: " + syncs);
        assertTrue(frames() - frames <= BURST / 10, "frames: " + (frames() - frames));
        assertTrue(bytes <= BYTES_MAX, "bytes for each write: " + bytes);
    }

    /** Returns the bytes allocated by the calls and by all other threads, but not by this thread's polling. */
    private long burst(int count) {
        Group group = leader.node().group(Cluster.GROUP);
        WriteOptions options = WriteOptions.of(Cluster.TIMEOUT);
        byte[] command = new byte[16];
        CompletableFuture<?>[] calls = new CompletableFuture<?>[count];
        long end = leader.status().lastIndex() + count;
        disks = new CompletableFuture<>();
        long before = threads.getTotalThreadAllocatedBytes();
        long submitted;
        try {
            for (int i = 0; i < count; i++) {
                calls[i] = group.submit(command, options);
            }
            submitted = threads.getCurrentThreadAllocatedBytes();
            // The rest waits in front of the log until the disks answer.
            Await.until("the leader has appended", () -> leader.status().lastIndex() > end - count);
        } finally {
            disks.complete(true);
        }
        for (CompletableFuture<?> call : calls) {
            call.join();
        }
        Await.until(
                "all have applied",
                () -> cluster.running().stream().allMatch(each -> each.status().appliedIndex() >= end));
        return threads.getTotalThreadAllocatedBytes() - before - (threads.getCurrentThreadAllocatedBytes() - submitted);
    }
}
