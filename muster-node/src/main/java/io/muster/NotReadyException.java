package io.muster;

import io.muster.codes.NodeCodes;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when this node cannot serve a call because it is starting, recovering, stopping or halted. The outcome is
 * definite: nothing was appended. A retry succeeds on another node, or on this one once it is running.
 */
public class NotReadyException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.NOT_READY;

    private final ClusterStatus.Phase phase;

    /**
     * Creates an exception for a node that is not ready.
     *
     * @param phase the node's life-cycle phase
     * @param text what the node is waiting for
     * @param commandId the id of the call, or null for reads
     */
    public NotReadyException(ClusterStatus.Phase phase, String text, @Nullable CommandId commandId) {
        super(CODE, Outcome.DEFINITE, true, "not ready, " + phase + ": " + text, commandId);
        this.phase = phase;
    }

    /** {@return the node's life-cycle phase at the time of the call} */
    public ClusterStatus.Phase phase() {
        return phase;
    }

    @Override
    public Optional<Duration> retryAfter() {
        return Optional.of(Duration.ofSeconds(1));
    }
}
