package io.muster.codec.msgpack;

import io.muster.scope.ReplayScope;

/**
 * The limits that encoders keep while they apply an entry of an earlier version of Muster. A state then has the limits
 * of an argument, so that the entry fails or succeeds as it did when it was written.
 */
public final class OldLimits {
    private OldLimits() {}

    /** Returns whether the current thread applies such an entry. */
    public static boolean apply() {
        return ReplayScope.needsOldLimits();
    }

    /** Throws a refusal if the old limits {@link #apply}. It stays unchanged, because it may be a write's result. */
    public static void check(NotEncodableException refusal) {
        if (apply()) {
            throw refusal;
        }
    }
}
