package io.muster.node.backup;

import io.muster.BackupException;
import io.muster.CallInterruptedException;
import io.muster.node.call.LoopRequest;
import io.muster.node.components.NodeComponents;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Holds the deadline of one backup, snapshot or inspection call, and provides the waits that its thread needs. */
public final class BackupCall {
    private static final long POLL_NANOS = 1_000_000;

    /**
     * Signals that a backup attempt failed and should be repeated. If no time is left for another attempt, the message
     * of this exception becomes part of the timeout error, as in "after 500 ms writes had not paused in all groups".
     */
    static final class RetryException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        RetryException(String reason) {
            super(reason, null, false, false);
        }
    }

    private final NodeComponents parts;
    private final Duration timeout;
    private final long deadline;

    public BackupCall(NodeComponents parts, Duration timeout) {
        parts.requireMember();
        this.parts = parts;
        this.timeout = timeout;
        this.deadline = now() + timeout.toNanos();
    }

    public NodeComponents parts() {
        return parts;
    }

    long now() {
        return parts.environment().nanoTime();
    }

    public Duration remaining() {
        return Duration.ofNanos(Math.max(POLL_NANOS, deadline - now()));
    }

    /** Passes a request to the event loop, and waits while its queue is full. */
    public void offer(LoopRequest request) {
        while (!parts.loop().offer(request)) {
            pause("this node was overloaded");
        }
    }

    /**
     * Waits briefly before the next attempt. If the call's deadline has passed, throws a {@link BackupException} whose
     * message includes {@code reason}.
     */
    public void pause(String reason) {
        if (deadline - now() <= 0) {
            requireRunning();
            throw new BackupException(
                    BackupException.Reason.FAILED,
                    "after " + timeout.toMillis() + " ms " + reason + ": allow more time",
                    null);
        }
        pause();
    }

    /**
     * Parks the calling thread for one polling interval, even if the call's deadline has passed. Throws if the node is
     * no longer running.
     */
    public void pause() {
        requireRunning();
        parts.environment().park(this, POLL_NANOS);
    }

    void requireRunning() {
        if (parts.health().failure() != null || parts.health().isStopping()) {
            throw parts.health().refusal(null);
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new CallInterruptedException("a snapshot", null);
        }
    }

    /**
     * Runs a snapshot store operation on a separate thread and waits for the result. Interrupting a thread during file
     * I/O closes the file channel, and the rest of the node uses the same channel. The separate thread keeps an
     * interrupt of the caller from closing the channel.
     */
    <T> T runUninterruptibly(Supplier<T> access) {
        Thread caller = Thread.currentThread();
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                access,
                task -> parts.environment().runFileTask("muster-backup", () -> {
                    task.run();
                    LockSupport.unpark(caller);
                }));
        boolean interrupted = false;
        while (!result.isDone()) {
            interrupted |= Thread.interrupted();
            parts.environment().park(this, POLL_NANOS);
        }
        if (interrupted) {
            caller.interrupt();
        }
        if (result.isCompletedExceptionally()) {
            Throwable why = result.exceptionNow();
            throw new BackupException(
                    BackupException.Reason.FAILED, "cannot read a snapshot: " + why + ". Try again", why);
        }
        return result.resultNow();
    }
}
