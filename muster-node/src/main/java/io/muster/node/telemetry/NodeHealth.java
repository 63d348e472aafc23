package io.muster.node.telemetry;

import io.muster.ApplyHaltedException;
import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.StorageException;
import io.muster.codes.NodeCodes;
import io.muster.log.LogDamagedException;
import io.muster.log.LogFailedException;
import io.muster.raft.InvariantViolation;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.status.CopyPause;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the life-cycle phase of a node and the failure that halted it.
 *
 * <p>The first failure is final for this process. Thread-safe.
 */
public final class NodeHealth {
    /** The component that failed, which determines the exception that callers get. */
    public enum Part {
        /** The log or other storage has failed. */
        LOG,
        /** The state machine has failed while applying an entry or loading a snapshot. */
        APPLIER,
        /**
         * The failure arose in a component that has no constant of its own, such as the event loop. This indicates a
         * bug in Muster.
         */
        NODE
    }

    /**
     * The failure that halted the node. {@code part} is the component that failed, and {@code text} is the message.
     * {@code reason} is meaningful only if the log failed.
     */
    private record Failure(Part part, StorageException.Reason reason, String text, long index) {
        /**
         * Returns the failure message without a leading {@link ApplyHaltedException} error code. The constructor of
         * that exception adds the code itself, so the code would otherwise appear twice.
         */
        String detail() {
            return text.startsWith(ApplyHaltedException.CODE) ? text.substring(text.indexOf(": ") + 2) : text;
        }
    }

    /** The reason why the next log segment cannot be allocated. */
    private record Missing(StorageException.Reason reason, String text) {}

    // The life-cycle phase. It is updated atomically, so that a concurrent start or stop does not overwrite HALTED.
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.STARTING);
    private volatile boolean stopAnnounced;
    private volatile @Nullable Missing missing;
    private volatile LogSpace logSpace = LogSpace.AMPLE;
    private volatile @Nullable String warning;
    private volatile CopyPause pause = new CopyPause();
    private volatile @Nullable String damage;
    private volatile @Nullable String lowDisk;
    private volatile Supplier<@Nullable String> security = () -> null;
    private final AtomicReference<@Nullable Failure> failure = new AtomicReference<>();

    public Phase phase() {
        return phase.get();
    }

    /** Returns the current warnings for the operator, or null if there are none. */
    public @Nullable String warning() {
        return joined(pause.warning(), joined(joined(joined(damage, warning), lowDisk), security.get()));
    }

    /**
     * Sets the supplier of the connection security warning that is included in the node's status. The supplier returns
     * null if there is nothing to warn about.
     */
    public void security(Supplier<@Nullable String> source) {
        security = source;
    }

    private static @Nullable String joined(@Nullable String first, @Nullable String second) {
        return first == null ? second : second == null ? first : first + ". " + second;
    }

    /** Includes the pause of a restored copy in the warnings. */
    public void report(CopyPause ofCopy) {
        pause = ofCopy;
    }

    /** Sets the warning about low disk space; null clears it. */
    public void lowDisk(@Nullable String what) {
        lowDisk = what;
    }

    /** Returns whether the free disk space is below the watermark, or too small for the log. */
    public boolean isDiskLow() {
        return lowDisk != null || missing != null;
    }

    /** Sets the warning about damage in a part of the log that the running node does not need. */
    public void damaged(String what) {
        damage = what;
    }

    public void warning(@Nullable String text) {
        warning = text;
    }

    /** Returns why the next log segment cannot be allocated, or null if it can. */
    public @Nullable String noSegment() {
        Missing seen = missing;
        return seen == null ? null : seen.reason.code() + " " + seen.text;
    }

    public void noSegment(StorageException.Reason reason, String why) {
        missing = new Missing(reason, why);
    }

    public void nextSegment() {
        missing = null;
    }

    /**
     * Returns how much disk space the log has left. A nearly full segment is reported as {@link LogSpace#LOW} only if
     * the next segment cannot be allocated.
     */
    public LogSpace logSpace() {
        LogSpace seen = logSpace;
        return seen == LogSpace.LOW && missing == null ? LogSpace.AMPLE : seen;
    }

    public void logSpace(LogSpace is) {
        logSpace = is;
    }

    /**
     * Returns the exception with which to reject a command because the log is out of disk space, or null if the command
     * may be appended.
     *
     * @param busy tells whether the writes already in flight could fill the rest of the current log segment
     */
    public @Nullable StorageException full(@Nullable CommandId id, BooleanSupplier busy) {
        Missing why = missing;
        return why == null || (logSpace == LogSpace.AMPLE && !busy.getAsBoolean())
                ? null
                : new StorageException(why.reason, Outcome.DEFINITE, why.text, id);
    }

    public void running() {
        phase.compareAndSet(Phase.STARTING, Phase.RUNNING);
    }

    /** Records that the node is about to stop. It still accepts calls. */
    public void announceStop() {
        stopAnnounced = true;
    }

    /** Returns whether the node is stopping or about to. */
    public boolean isStopAnnounced() {
        return stopAnnounced;
    }

    public void stopping() {
        announceStop();
        phase.updateAndGet(now -> now == Phase.HALTED || now == Phase.STOPPED ? now : Phase.STOPPING);
    }

    public void stopped() {
        phase.set(Phase.STOPPED);
    }

    public boolean isStopping() {
        Phase now = phase.get();
        return now == Phase.STOPPING || now == Phase.STOPPED;
    }

    /** Records a failure and marks the node as halted. Returns false if a failure was already recorded. */
    public boolean fail(Part part, Throwable thrown) {
        long index = thrown instanceof ApplyHaltedException halted ? halted.index() : 0;
        boolean first = failure.compareAndSet(null, new Failure(part, reason(thrown), text(part, thrown), index));
        if (first) {
            phase.updateAndGet(now -> now == Phase.STOPPED ? now : Phase.HALTED);
        }
        return first;
    }

    private static StorageException.Reason reason(Throwable thrown) {
        return switch (thrown) {
            case LogFailedException failed when failed.full() -> StorageException.Reason.DISK_FULL;
            case LogDamagedException _, SnapshotDamagedException _ -> StorageException.Reason.CORRUPT;
            default -> StorageException.Reason.FAILED;
        };
    }

    private static String text(Part part, Throwable thrown) {
        String message = thrown.getMessage() == null ? thrown.getClass().getName() : thrown.getMessage();
        return switch (thrown) {
            case MusterException ours -> String.valueOf(ours.getMessage());
            case LogFailedException failed
            when failed.full() ->
                StorageException.Reason.DISK_FULL.code() + " the disk is full: " + message
                        + ". Nothing that was acknowledged is lost: free some space there, then restart this node";
            // A thread may hit a deleted file before the periodic check detects it.
            case RuntimeException failed
            when part == Part.LOG && missesFile(failed) ->
                StorageException.Reason.FAILED.code()
                        + " a file of the data directory was deleted or moved while the node was running: " + message
                        + ". Stop the node, then move the directory back or start with an empty one";
            case LogFailedException _ -> StorageException.Reason.FAILED.code() + " the log has failed: " + message;
            case LogDamagedException _ -> StorageException.Reason.CORRUPT.code() + " the log is damaged: " + message;
            case SnapshotDamagedException _ ->
                StorageException.Reason.CORRUPT.code() + " a snapshot is damaged: " + message
                        + ". Restart this node: it gets its data from the others";
            case UncheckedIOException _
            when part != Part.NODE ->
                NodeCodes.DISK_ERROR + " cannot read or write a file: " + message
                        + ". Check the disk of the data directory, then restart this node";
            case InvariantViolation _ ->
                NodeCodes.BROKEN_INVARIANT + " a safety rule is broken, this node stops taking part: " + message;
            default ->
                NodeCodes.THREAD_FAILED + " "
                        + switch (part) {
                            case LOG -> "the log thread";
                            case APPLIER -> "the applier";
                            case NODE -> "the loop";
                        }
                        + " has died: " + thrown;
        };
    }

    private static boolean missesFile(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(4)
                .anyMatch(NoSuchFileException.class::isInstance);
    }

    /** Returns why this node has halted, or null if it has not. */
    public @Nullable String failure() {
        Failure seen = failure.get();
        return seen == null ? null : seen.text;
    }

    /** Returns the exception for a call that a stopping or halted node refuses before it has any effect. */
    public MusterException refusal(@Nullable CommandId id) {
        Failure seen = failure.get();
        if (seen == null) {
            return new NotReadyException(phase.get(), "this node is stopping; call another one", id);
        }
        return switch (seen.part) {
            case LOG -> new StorageException(seen.reason, Outcome.DEFINITE, seen.text, id);
            case APPLIER -> new ApplyHaltedException(seen.index, seen.detail(), id);
            case NODE -> new NotReadyException(Phase.HALTED, seen.text, id);
        };
    }

    /**
     * Returns the exception with which to reject a read of the local state, or null if the read may run. A read is
     * rejected if the node has stopped, the state machine has failed, or the log is still being replayed.
     *
     * <p>Reads are still allowed after a log failure, because the state in memory stays valid.
     */
    public @Nullable MusterException localReadRefusal(boolean recovered) {
        Failure seen = failure.get();
        if (phase.get() == Phase.STOPPED || (seen != null && seen.part == Part.APPLIER)) {
            return refusal(null);
        }
        return recovered ? null : new NotReadyException(Phase.RECOVERING, "the log is being replayed", null);
    }
}
