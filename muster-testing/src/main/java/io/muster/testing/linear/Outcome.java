package io.muster.testing.linear;

import org.jspecify.annotations.Nullable;

/** How a call ended, as far as its caller knows. */
public sealed interface Outcome {
    /**
     * The call took effect once, between its start and its return.
     *
     * @param value the result; null if there is none or the object was absent
     */
    record Ok(@Nullable String value) implements Outcome {}

    /** The call failed definitely and never takes effect. Also use this for a read that got no response. */
    record Failed() implements Outcome {}

    /** The call takes effect at most once, at any time after its start, even long after the caller gave up. */
    record Unknown() implements Outcome {}
}
