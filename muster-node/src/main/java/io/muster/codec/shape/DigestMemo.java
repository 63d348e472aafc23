package io.muster.codec.shape;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Remembers the digests of the large parts of a value, so that a shared part is not hashed for each path to it. */
final class DigestMemo {
    private static final ScopedValue<DigestMemo> CURRENT = ScopedValue.newInstance();

    /** The number of values from which a digest is kept. It bounds the table to a small fraction of the state. */
    static final int LARGE = 64;

    private final Map<Visit, Known> known = new HashMap<>();
    private long values;

    /** A digest, and the greatest depth at which its value is known to stay within the nesting limit. */
    private record Known(long digest, int depth) {}

    private DigestMemo() {}

    /** Returns the digest of a value with {@code parts} members or elements. The outermost call owns the table. */
    static long of(Object shape, Object value, int depth, int parts, LongSupplier digest) {
        return CURRENT.isBound()
                ? CURRENT.get().digest(new Visit(shape, value), depth, parts, digest)
                : ScopedValue.where(CURRENT, new DigestMemo()).call(digest::getAsLong);
    }

    private long digest(Visit visit, int depth, int parts, LongSupplier digest) {
        Known earlier = known.isEmpty() ? null : known.get(visit);
        if (earlier != null && depth <= earlier.depth) {
            values += LARGE;
            return earlier.digest;
        }
        long before = values;
        long computed = digest.getAsLong();
        values += parts;
        if (values - before >= LARGE) {
            known.put(visit, new Known(computed, depth));
        }
        return computed;
    }
}
