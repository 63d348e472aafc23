package io.muster;

import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a group that is managed at run time does not exist, or cannot be created, deleted or used as requested.
 * The outcome is definite, except for {@link Reason#UNFINISHED}. Whether a retry can succeed depends on the
 * {@link #reason}.
 */
public class GroupException extends MusterException {
    /** The error code of this exception. */
    public static final String CODE = NodeCodes.NO_SUCH_GROUP;

    private static final long serialVersionUID = 1L;

    /** The reasons why an operation on a Raft group can fail. */
    public enum Reason {
        /** The group was deleted, was never created, or is not yet known to this node. */
        GONE(false),
        /** A group with this name already exists, but was created with a different kind of state machine. */
        OTHER_KIND(false),
        /** The group is registered at startup, so it cannot be created or deleted at run time. */
        FIXED(false),
        /** The limit {@code muster.limits.groups} is reached. Delete a group or raise the limit. */
        TOO_MANY(false),
        /**
         * The group exists but does not run on this node. Its type of state machine is not registered here or could not
         * be instantiated, or the group is a shard whose replicas are on other nodes.
         */
        NOT_HERE(true),
        /** The operation started but did not finish in time. It will finish; repeat the call to wait for it. */
        UNFINISHED(true);

        private final boolean retryable;

        Reason(boolean retryable) {
            this.retryable = retryable;
        }
    }

    private final Reason reason;
    private final String group;

    /**
     * Creates an exception for a failed group operation.
     *
     * @param reason why the operation failed
     * @param group name of the group
     * @param text a description of the failure
     * @param commandId the id of the call, or null if the call has no command
     */
    public GroupException(Reason reason, String group, String text, @Nullable CommandId commandId) {
        super(
                CODE,
                reason == Reason.UNFINISHED ? Outcome.UNKNOWN : Outcome.DEFINITE,
                reason.retryable,
                "group '" + group + "': " + reason + ", " + text,
                commandId);
        this.reason = reason;
        this.group = group;
    }

    /** {@return the reason why the operation failed} */
    public Reason reason() {
        return reason;
    }

    /** {@return the name of the affected group} */
    public String group() {
        return group;
    }
}
