package io.muster;

import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/** Thrown when a snapshot or backup cannot be taken, or a backup cannot be restored. The call has changed no state. */
public class BackupException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The reasons why a snapshot, backup or restore can fail. */
    public enum Reason {
        /** The deadline passed or an I/O operation failed. A retry can succeed. */
        FAILED(NodeCodes.BACKUP_FAILED),
        /** The data is not a complete and intact backup. */
        DAMAGED(NodeCodes.BACKUP_DAMAGED),
        /**
         * The snapshot, backup or restore is not possible as requested. For example, the group cannot be snapshotted,
         * or no key decrypts the backup.
         */
        REFUSED(NodeCodes.BACKUP_REFUSED);

        private final String code;

        Reason(String code) {
            this.code = code;
        }
    }

    private final Reason reason;

    /**
     * Creates an exception for a failed snapshot, backup or restore.
     *
     * @param reason why the call failed
     * @param text what happened, and what to do
     * @param cause the underlying failure, or null
     */
    @SuppressWarnings("this-escape") // Throwable only stores the cause
    public BackupException(Reason reason, String text, @Nullable Throwable cause) {
        super(reason.code, Outcome.DEFINITE, reason == Reason.FAILED, text, null);
        this.reason = reason;
        initCause(cause);
    }

    /** {@return why the call failed} */
    public Reason reason() {
        return reason;
    }
}
