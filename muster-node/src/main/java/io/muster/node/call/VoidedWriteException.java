package io.muster.node.call;

import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/** Fails a write that the group has voided, or that repeats voided ones. The write has had no effect. */
public final class VoidedWriteException extends MusterException {

    /** The error code of a write that was voided in the log. */
    public static final String VOIDED = NodeCodes.WRITE_VOIDED;

    /** The error code of a write that the leader has kept out of the log. */
    public static final String REPEATED = NodeCodes.VOIDED_WRITE_REPEATED;

    private static final long serialVersionUID = 1L;

    /** Creates the exception with one of the two codes. */
    public VoidedWriteException(String code, String text, @Nullable CommandId id) {
        super(code, Outcome.DEFINITE, false, text, id);
    }
}
