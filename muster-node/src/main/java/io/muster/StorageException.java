package io.muster;

import io.muster.codes.NodeCodes;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when this node's log cannot store a command. If the disk is full, the outcome is definite and a retry succeeds
 * once there is free space. After a failed write or a damaged record, this node stops participating. The outcome is
 * then unknown if the command was already appended and definite otherwise, and a retry with the same id succeeds on
 * another node.
 */
public class StorageException extends MusterException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /** The kind of storage failure. */
    public enum Reason {
        /** The disk has no space left. */
        DISK_FULL(NodeCodes.DISK_FULL),
        /** A write or fsync failed, and the log is no longer used. */
        FAILED(NodeCodes.LOG_FAILED),
        /** A durable record fails its checksum. */
        CORRUPT(NodeCodes.LOG_DAMAGED);

        private final String code;

        Reason(String code) {
            this.code = code;
        }

        /** {@return the error code, such as {@code MUSTER-0201}} */
        public String code() {
            return code;
        }
    }

    /**
     * Creates an exception for a storage failure.
     *
     * @param reason the kind of failure
     * @param outcome unknown if the command may have been appended; a full disk is always definite
     * @param text the file, the operation and the remedy
     * @param commandId the id of the call, or null for reads and startup failures
     */
    public StorageException(Reason reason, Outcome outcome, String text, @Nullable CommandId commandId) {
        super(
                reason.code(),
                reason == Reason.DISK_FULL ? Outcome.DEFINITE : outcome,
                true,
                "storage, " + reason + ": " + text,
                commandId);
        this.reason = reason;
    }

    /** {@return the kind of storage failure} */
    public Reason reason() {
        return reason;
    }

    @Override
    public Optional<Duration> retryAfter() {
        return reason == Reason.DISK_FULL ? Optional.of(Duration.ofSeconds(5)) : Optional.empty();
    }
}
