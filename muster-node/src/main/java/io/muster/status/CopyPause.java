package io.muster.status;

import io.muster.MusterNode;
import io.muster.codes.NodeCodes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Tells the services whether their cluster is a copy of another one, whose waiting work they must not repeat. This
 * class is thread-safe.
 */
public final class CopyPause {
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final AtomicBoolean announced = new AtomicBoolean();
    private volatile boolean paused;
    private volatile boolean resumeWanted;
    private volatile boolean hasWork;

    /** Gives the services their node's pause. A node's telemetry implements it. */
    public interface Source {
        /** Returns the pause. */
        CopyPause copyPause();
    }

    /** Returns the pause of a node. */
    public static CopyPause of(MusterNode node) {
        return node.telemetry() instanceof Source source ? source.copyPause() : new CopyPause();
    }

    /** Returns whether work must wait. */
    public boolean isPaused() {
        return paused;
    }

    /** Adopts what the node knows. {@code stored} tells whether a restart would know it too. */
    public void follow(boolean now, boolean stored) {
        paused = now;
        announce();
        if (resumeWanted && !now && stored) {
            ended.complete(true);
        }
    }

    /** Ends the pause on this node. The future completes when that is stored. */
    public CompletableFuture<Boolean> resume() {
        resumeWanted = true;
        return ended.copy();
    }

    /** Returns whether {@link #resume} was called. */
    public boolean isResumeWanted() {
        return resumeWanted;
    }

    /** Declares that the node has services with work. Without them, the pause means nothing. */
    public void onWork() {
        hasWork = true;
        announce();
    }

    private void announce() {
        String text = warning();
        if (text != null && !announced.getAndSet(true)) {
            System.getLogger("io.muster").log(System.Logger.Level.WARNING, text);
        }
    }

    /** Returns what the status says about the pause, or null. */
    public @Nullable String warning() {
        return paused && hasWork
                ? NodeCodes.COPY_PAUSED
                        + " this cluster is a copy, restored under another cluster name. Its jobs, workflows,"
                        + " consumers, schedules, singletons and outbox are paused. Once it cannot reach the"
                        + " systems of the original, run 'muster resume', or set muster.restore.resume to this"
                        + " cluster's name"
                : null;
    }
}
