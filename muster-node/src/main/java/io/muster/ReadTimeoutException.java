package io.muster;

import io.muster.codes.NodeCodes;
import java.time.Duration;
import java.util.Optional;

/** Thrown when a read cannot satisfy its consistency level in time. The outcome is definite; a retry is always safe. */
public class ReadTimeoutException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.READ_TIMEOUT;

    /**
     * Creates an exception for a read that timed out.
     *
     * @param text the level, the timeout, and what the read was waiting for
     */
    public ReadTimeoutException(String text) {
        super(CODE, Outcome.DEFINITE, true, "read timed out: " + text, null);
    }

    @Override
    public Optional<Duration> retryAfter() {
        return Optional.of(Duration.ofSeconds(1));
    }
}
