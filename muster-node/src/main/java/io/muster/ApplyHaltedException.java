package io.muster;

import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when this node has stopped applying at an entry that it must not skip, because of a failure that it cannot
 * undo or a violated invariant. The outcome is definite for this call, which this node does not serve. A
 * retry with the same command id succeeds on another node.
 */
public class ApplyHaltedException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.APPLY_HALTED;

    private final long index;

    /**
     * Creates an exception that reports the log entry at which this node stopped applying the log.
     *
     * @param index the index of that entry, or 0 if it is unknown
     * @param text a description of the failure
     * @param commandId the id of the call, or null for reads
     */
    public ApplyHaltedException(long index, String text, @Nullable CommandId commandId) {
        super(
                CODE,
                Outcome.DEFINITE,
                true,
                "this node stopped applying" + (index == 0 ? "" : " at index " + index) + ": " + text,
                commandId);
        this.index = index;
    }

    @Override
    public long index() {
        return index;
    }
}
