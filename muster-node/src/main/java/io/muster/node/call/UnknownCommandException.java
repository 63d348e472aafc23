package io.muster.node.call;

import io.muster.ClusterStatus;
import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.NotReadyException;
import org.jspecify.annotations.Nullable;

/**
 * The refusal of a write that the release of some member cannot apply. Its class tells {@link RefusalCode} that no
 * retry will pass soon.
 */
public final class UnknownCommandException extends NotReadyException {
    private static final long serialVersionUID = 1L;

    private final NotReadyException plain;

    /** Creates the refusal. Older nodes recognize it by the words that stand between {@code who} and {@code what}. */
    public UnknownCommandException(String who, String what, @Nullable CommandId id) {
        this(who + " " + RefusalCode.UNKNOWN_COMMAND_PHRASE + what, id);
    }

    private UnknownCommandException(String text, @Nullable CommandId id) {
        super(ClusterStatus.Phase.RUNNING, text, id);
        plain = new NotReadyException(phase(), text, id);
    }

    /** Returns a refusal as callers get it. They may record the name of its class, which must be that of the API. */
    public static MusterException forCaller(MusterException refusal) {
        return refusal instanceof UnknownCommandException unknown ? unknown.plain : refusal;
    }
}
