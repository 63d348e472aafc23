package io.muster;

import io.muster.codes.NodeCodes;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a limit on pending work is reached. The outcome is definite: nothing was appended. A retry succeeds when
 * the load drops; wait for {@link #retryAfter()} first.
 */
public class OverloadedException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.OVERLOADED;

    private final String limit;
    private final Duration retryAfter;

    /**
     * Creates an exception for a limit that was reached.
     *
     * @param limit the name of the limit, with its configuration key if it has one
     * @param retryAfter when to try again
     * @param commandId the id of the call, or null for reads
     */
    public OverloadedException(String limit, Duration retryAfter, @Nullable CommandId commandId) {
        super(
                CODE,
                Outcome.DEFINITE,
                true,
                "overloaded: " + limit + " is full, retry in " + retryAfter.toMillis() + " ms",
                commandId);
        this.limit = limit;
        this.retryAfter = retryAfter;
    }

    /** {@return the name of the limit that was reached} */
    public String limit() {
        return limit;
    }

    @Override
    public Optional<Duration> retryAfter() {
        return Optional.of(retryAfter);
    }
}
