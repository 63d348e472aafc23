package io.muster.node.shutdown;

import io.muster.codes.NodeCodes;
import io.muster.duty.Worker;
import io.muster.node.components.NodeComponents;
import io.muster.node.divergence.BuildsFile;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.groups.LocalGroup;
import io.muster.node.peer.NodeMetadataWriter;
import io.muster.node.state.Applier;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeThreads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The last step of a node's shutdown, which ends its threads and gives up its data directory.
 *
 * @param release unlocks the data directory
 */
public record ThreadShutdown(
        NodeComponents parts, NodeThreads threads, NodeMetadataWriter metadata, BuildsFile builds, Runnable release) {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long POLL_NANOS = 1_000_000;

    /**
     * Stops the event loop and then the node's other threads. The data directory is unlocked only after all threads
     * that write to the directory have ended.
     */
    public void run(long deadline) {
        threads.loop().stop();
        var _ = end(threads.loop(), "muster-loop", deadline);
        threads.appliers().forEach(Worker::stop);
        threads.maintenance().stop();
        threads.snapshotWorker().stop();
        threads.log().stop();
        List<CompletableFuture<?>> writers = new ArrayList<>();

        writers.add(end(threads.log(), "muster-log", deadline));
        writers.add(end(threads.maintenance(), "muster-bg", deadline));
        writers.add(end(threads.snapshotWorker(), "muster-snapshot", deadline));
        threads.appliers().forEach(applier -> writers.add(end(applier, Applier.NAME, deadline)));
        pollUntil(() -> !metadata.isDurable() && parts.health().failure() == null, deadline);
        CompletableFuture<?> metadataWrite = metadata.close();
        pollUntil(() -> !metadataWrite.isDone(), deadline);
        if (!metadataWrite.isDone()) {
            warnStillRunning("muster-metadata");
        }
        writers.add(metadataWrite);
        CompletableFuture<?> all = CompletableFuture.allOf(writers.toArray(CompletableFuture<?>[]::new));
        if (all.isDone()) {
            if (parts.health().failure() == null && threads.loop().ended().isDone()) {
                parts.releases().saveAtStop(deadline);
                recordStop(deadline);
            }
            release.run();
        } else {
            var _ = all.thenRun(release);
        }
    }

    private CompletableFuture<?> end(Worker thread, String name, long deadline) {
        if (!thread.join(Math.max(POLL_NANOS, deadline - parts.environment().nanoTime()))) {
            warnStillRunning(name);
        }
        return thread.ended();
    }

    private static void warnStillRunning(String name) {
        LOG.log(
                Level.WARNING,
                () -> NodeCodes.NOT_READY + " " + name
                        + " did not end within muster.shutdown.timeout; it keeps running");
    }

    /**
     * Blocks the thread that is stopping the node until {@code busy} returns false or the monotonic time {@code until}
     * is reached. An interrupt does not end the wait, and the interrupt status is preserved.
     */
    public void pollUntil(BooleanSupplier busy, long until) {
        // An interrupted thread still stops the node in order. The flag is cleared so that parking does not spin.
        boolean interrupted = Thread.interrupted();
        while (busy.getAsBoolean() && until - parts.environment().nanoTime() > 0) {
            parts.environment().park(this, POLL_NANOS);
            interrupted |= Thread.interrupted();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Records how far each group has applied, so that a start with changed code can check its replay. */
    private void recordStop(long deadline) {
        for (LocalGroup group : parts.table().staticGroups().values()) {
            DivergenceDetector detector = group.state().detector();
            if (detector != null) {
                long left = deadline - parts.environment().nanoTime();
                detector.recordRelease();
                detector.replay().onStop(group.state().applied(), group.status().snapshot(), left);
            }
        }
        builds.save();
    }
}
