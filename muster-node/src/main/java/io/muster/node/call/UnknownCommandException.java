package io.muster.node.call;

import io.muster.ClusterStatus;
import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.NotReadyException;
import org.jspecify.annotations.Nullable;

/**
 * The refusal of a write that some member's release cannot apply. {@link RefusalCode} recognizes this class as a
 * refusal for which no retry will succeed soon.
 */
public final class UnknownCommandException extends NotReadyException {
    private static final long serialVersionUID = 1L;

    private final NotReadyException plain;

    /**
     * Creates the refusal. The phrase between {@code who} and {@code what} is fixed; see {@link RefusalCode}.
     */
    public UnknownCommandException(String who, String what, @Nullable CommandId id) {
        this(who + " " + RefusalCode.UNKNOWN_COMMAND_PHRASE + what, id);
    }

    private UnknownCommandException(String text, @Nullable CommandId id) {
        super(ClusterStatus.Phase.RUNNING, text, id);
        plain = new NotReadyException(phase(), text, id);
    }

    /**
     * Converts a refusal of this internal class to a plain {@code NotReadyException}, and returns any other unchanged.
     * Callers may record the exception's class name, so it must be an API class.
     */
    public static MusterException forCaller(MusterException refusal) {
        return refusal instanceof UnknownCommandException unknown ? unknown.plain : refusal;
    }
}
