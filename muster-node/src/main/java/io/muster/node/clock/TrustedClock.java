package io.muster.node.clock;

import io.muster.node.threads.NodeEnvironment;
import java.time.Duration;

/**
 * The time of day of one node, protected from short errors. A <em>step</em> is a change of the wall clock against the
 * monotonic clock. Until a step has lasted for some time, the earlier of the two readings counts, because late work
 * can be made up for and early work cannot. Thread-safe.
 */
public final class TrustedClock {
    /** Time synchronization often steps the clock just after a boot, so the first readings prove nothing. */
    private static final long STARTUP_MILLIS = 10_000;

    private static final long NONE = Long.MIN_VALUE;

    private final NodeEnvironment environment;
    private final long origin;
    private final long tolerance;
    private final long stepWait;

    // These three are offsets from the monotonic time.
    private long trusted = NONE;
    private long stepped = NONE;
    private long ofVoters = NONE;

    private long steppedAt;

    /** Creates a clock that follows a step beyond {@code maxSkew} once it has lasted for {@code stepWait}. */
    public TrustedClock(NodeEnvironment environment, Duration maxSkew, Duration stepWait) {
        this.environment = environment;
        this.origin = environment.nanoTime();
        this.tolerance = Math.max(1_000, maxSkew.toMillis());
        this.stepWait = stepWait.toMillis();
    }

    private long monotonic() {
        return Math.floorDiv(environment.nanoTime() - origin, 1_000_000);
    }

    /** Returns this node's own time of day. */
    public synchronized long millis() {
        long now = monotonic();
        long offset = environment.clock().millis() - now;
        if (trusted != NONE && now >= STARTUP_MILLIS && Math.abs(offset - trusted) > tolerance && !catchesUp(offset)) {
            if (stepped == NONE || Math.abs(offset - stepped) > tolerance) {
                stepped = offset;
                steppedAt = now;
            }
            if (now - steppedAt < stepWait) {
                return now + Math.min(offset, trusted);
            }
        }
        trusted = offset;
        stepped = NONE;
        return now + offset;
    }

    /** Returns whether a step brings a clock that was behind to the voters' time, as after a pause of its machine. */
    private boolean catchesUp(long offset) {
        return ofVoters != NONE && ofVoters - trusted > tolerance && Math.abs(offset - ofVoters) <= tolerance;
    }

    /** Records the median of the voters' times. */
    public synchronized void noteVoters(long millis) {
        ofVoters = millis - monotonic();
    }

    /** Returns {@link #millis}, or the voters' time if the two differ by more than the allowed skew. */
    public synchronized long agreed() {
        long own = millis();
        long median = ofVoters == NONE ? own : monotonic() + ofVoters;
        return Math.abs(own - median) > tolerance ? median : own;
    }

    /** Returns the size of a forward step that the last reading has not followed, or 0. */
    public synchronized long ignoredStep() {
        return stepped == NONE ? 0 : Math.max(0, stepped - trusted);
    }

    /** Follows the wall clock at once. */
    public synchronized void accept() {
        trusted = NONE;
        stepped = NONE;
    }
}
