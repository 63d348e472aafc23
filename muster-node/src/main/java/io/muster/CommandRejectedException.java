package io.muster;

import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a command cannot be written to the log. The outcome is definite: nothing was appended. A retry fails in
 * the same way; change the command.
 */
public class CommandRejectedException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.COMMAND_REJECTED;

    private final Reason reason;

    /** Why a command was rejected. */
    public enum Reason {
        /** The command is larger than {@code muster.limits.command-size}. */
        TOO_LARGE,
        /** A value cannot be encoded, for example a cycle or an unsupported type. */
        NOT_ENCODABLE
    }

    /**
     * Creates an exception for a rejected command.
     *
     * @param reason why the command was rejected
     * @param text the details: the command's size and the limit that it exceeds, or the path to the value that cannot
     *     be encoded
     * @param commandId the id of the call, or null if it has none yet
     */
    public CommandRejectedException(Reason reason, String text, @Nullable CommandId commandId) {
        super(CODE, Outcome.DEFINITE, false, "command rejected, " + reason + ": " + text, commandId);
        this.reason = reason;
    }

    /** {@return the reason why the command was rejected} */
    public Reason reason() {
        return reason;
    }
}
