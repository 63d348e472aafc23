package io.muster.service.internal;

import io.muster.ApplyContext;

/**
 * Issues fencing tokens. A token is at least 1,024 times the log time in milliseconds, so unlike a term or an index it
 * keeps growing after a restore from a backup. It fits a JSON number.
 */
public final class Tokens {
    private static final long PER_MILLISECOND = 1024;

    private final Counter last;

    Tokens(Counter last) {
        this.last = last;
    }

    /** Returns a token that is larger than all earlier ones of this group. */
    public long next(ApplyContext context) {
        last.set(Math.max(last.value() + 1, context.time().toEpochMilli() * PER_MILLISECOND));
        return last.value();
    }

    /** Returns the log time at which a token was issued, in milliseconds. */
    public static long timeOf(long token) {
        return token / PER_MILLISECOND;
    }
}
