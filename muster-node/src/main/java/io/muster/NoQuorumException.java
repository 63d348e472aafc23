package io.muster;

import io.muster.codes.NodeCodes;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when no majority of the voters is reachable, so nothing can be committed or confirmed. The outcome is
 * definite: nothing was appended. A retry succeeds once a majority is reachable.
 */
public class NoQuorumException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.NO_QUORUM;

    private final Duration retryAfter;

    /**
     * Creates an exception for a missing quorum.
     *
     * @param text which nodes are unreachable, or that no leader is known
     * @param retryAfter when a retry may find a leader
     * @param commandId the id of the call, or null for reads
     */
    public NoQuorumException(String text, Duration retryAfter, @Nullable CommandId commandId) {
        super(CODE, Outcome.DEFINITE, true, "no quorum: " + text, commandId);
        this.retryAfter = retryAfter;
    }

    @Override
    public Optional<Duration> retryAfter() {
        return Optional.of(retryAfter);
    }
}
