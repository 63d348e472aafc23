package io.muster.service.lock.internal;

import io.muster.Host;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The time for which a {@link Campaign} holds its lock. */
public final class Tenure {
    private final Host host;
    private final Hold hold;
    private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
    private volatile boolean interrupted;
    private volatile boolean finishing;
    private volatile boolean endedByWork;

    Tenure(Host host, Hold hold) {
        this.host = host;
        this.hold = hold;
    }

    /** Returns the campaign's claim on the lock, which has the fencing token. */
    public Hold hold() {
        return hold;
    }

    /** Returns whether the work must end, because the lock is lost or the campaign is closing. */
    public boolean cancelled() {
        return cancelled.isDone() || !hold.valid();
    }

    /** Returns whether the work was cut short: the lock is lost, or its time to finish has passed. */
    public boolean aborted() {
        return interrupted || !hold.valid();
    }

    /** Returns whether the work was interrupted, other than at its own request. */
    boolean interruptedFromOutside() {
        return interrupted && !endedByWork;
    }

    void noteEndedByWork() {
        endedByWork = true;
    }

    /** Waits for a time or until the tenure is cancelled. */
    public void sleep(Duration time) throws InterruptedException {
        Waits.done(host, cancelled, time);
    }

    /** Runs an action, which must not block, when the tenure is cancelled. */
    @SuppressWarnings("FutureReturnValueIgnored") // the actions only signal
    public void onCancel(Runnable action) {
        cancelled.thenRun(action);
    }

    /**
     * Reports the hold as lost. The work is interrupted at once, unless {@code mayFinish} is set and the hold was
     * valid.
     */
    void giveUp(boolean mayFinish) {
        finishing = mayFinish && hold.valid();
        hold.lose();
    }

    boolean finishing() {
        return finishing;
    }

    void cancel() {
        cancelled.complete(true);
    }

    void abort() {
        interrupted = true;
        cancel();
    }
}
