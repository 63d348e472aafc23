package io.muster.service.collection.internal;

import io.muster.ApplyContext;
import io.muster.service.internal.Counter;
import io.muster.service.internal.Tables;
import java.time.Instant;

/**
 * The last id that any sequence has issued. All sequences share this counter, so a sequence needs no storage of its
 * own, and deleting one cannot make it repeat an id.
 */
final class IdCounter {
    private static final long EPOCH = Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();
    private static final int BITS_PER_MILLISECOND = 22;

    /**
     * The maximum of the time part of an id, reached in 2092. From then on, ids are only incremented, and
     * 2<sup>58</sup> of them remain. A wrong clock therefore cannot cause an overflow.
     */
    private static final long MILLIS_MAX = (1L << 41) - (1L << 36);

    private final Counter last;

    IdCounter(Tables tables) {
        last = tables.counter("ids");
    }

    /** Returns the first id of a new block. */
    long draw(int count, ApplyContext context) {
        long millis = Math.clamp(context.time().toEpochMilli() - EPOCH, 0, MILLIS_MAX);
        long first = Math.max(last.value() + 1, millis << BITS_PER_MILLISECOND);
        last.set(first + count - 1);
        return first;
    }
}
