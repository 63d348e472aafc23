package io.muster.read;

import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.codes.NodeCodes;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when this node does not catch up in time with a read's session or staleness bound. The outcome is definite. A
 * retry is always safe, and another node may be more up to date.
 */
public class StaleReadException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.STALE_READ;

    private final @Nullable Duration age;
    private final long index;

    /**
     * Creates an exception for a node that is behind.
     *
     * @param text what the read waited for
     * @param age an upper bound on the age of this node's state, or null if unknown
     * @param index the log index that this node needed to apply, or 0 if there is none
     */
    public StaleReadException(String text, @Nullable Duration age, long index) {
        super(CODE, Outcome.DEFINITE, true, "stale: " + text, null);
        this.age = age;
        this.index = index;
    }

    /**
     * Returns an upper bound on the age of this node's state, which includes everything committed that long ago.
     *
     * @return the age, or empty if this node has had no evidence of a quorum since it started
     */
    public Optional<Duration> age() {
        return Optional.ofNullable(age);
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public Optional<Duration> retryAfter() {
        return Optional.of(Duration.ofSeconds(1));
    }
}
