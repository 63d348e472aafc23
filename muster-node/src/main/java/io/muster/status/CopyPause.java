package io.muster.status;

import io.muster.codes.NodeCodes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Tells the services whether their cluster was restored from a backup, and must not repeat the work of an original that
 * may still run. This class is thread-safe.
 */
public final class CopyPause {
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final AtomicBoolean announced = new AtomicBoolean();
    private volatile boolean paused;
    private volatile boolean resumeWanted;
    private volatile boolean hasWork;
    private volatile String code = "";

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

    /**
     * Sets the code of this cluster's restore, and resumes if the operator has configured it. No other restore has the
     * same code, so a setting that is left over or inherited has no effect.
     */
    public void identify(String ownCode, Optional<String> configured) {
        code = ownCode;
        if (configured.filter(ownCode::equals).isPresent()) {
            resumeWanted = true;
        }
    }

    /** Returns whether the pause is to end. */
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
                        + " this cluster was restored from a backup, so its jobs, workflows, consumers, schedules,"
                        + " singletons and outbox are paused. Once the original has stopped, or this cluster cannot"
                        + " reach its systems, run 'muster resume', or restart a member with muster.restore.resume="
                        + code
                : null;
    }
}
