package io.muster.codec.state;

import io.muster.codec.CopyBudget;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The copied values of one {@link Copier}, in the order of their encoding. Small arrays hold them, so a copy allocates
 * no object for a row. One thread fills a tape, and then one thread may read it several times.
 */
final class Tape {
    private static final int CHUNK = 1 << 8;

    private final CopyBudget.Lease lease;
    private final List<@Nullable Object[]> objectChunks = new ArrayList<>();
    private final List<long[]> numberChunks = new ArrayList<>();
    private @Nullable Object[] objects = {};
    private long[] numbers = {};
    private int objectAt;
    private int numberAt;

    /** Keeps the compiler from removing the reads of {@link #prefetch}. */
    private int prefetched;

    /** Ends a copy because of a value that it cannot represent, or because the budget is used up. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Refused() {
            super(null, null, false, false);
        }
    }

    Tape(CopyBudget.Lease lease) {
        this.lease = lease;
    }

    static void require(boolean copyable) {
        if (!copyable) {
            throw new Refused();
        }
    }

    /** Takes heap, and the time to copy so many values, from the budget. */
    void charge(long bytes, long values) {
        require(lease.take(bytes, values));
    }

    void add(@Nullable Object value) {
        int index = objectAt++ & (CHUNK - 1);
        if (index == 0) {
            charge(CHUNK * CopyBudget.VALUE_BYTES, CHUNK);
            objects = new @Nullable Object[CHUNK];
            objectChunks.add(objects);
        }
        objects[index] = value;
    }

    void addNumber(long value) {
        int index = numberAt++ & (CHUNK - 1);
        if (index == 0) {
            charge(CHUNK * CopyBudget.VALUE_BYTES, CHUNK);
            numbers = new long[CHUNK];
            numberChunks.add(numbers);
        }
        numbers[index] = value;
    }

    long position() {
        return (long) objectAt << Integer.SIZE | numberAt;
    }

    /** Continues to read at a {@link #position}. The first is 0. */
    void seek(long position) {
        objectAt = (int) (position >> Integer.SIZE);
        numberAt = (int) position;
    }

    /** Like {@link #next}, for a reader that looks into the objects. */
    @Nullable
    Object nextUsed() {
        if (objectAt % CHUNK == 0) {
            prefetch(objectChunks.get(objectAt / CHUNK), CHUNK);
        }
        return next();
    }

    /** Loads objects into the CPU cache. The misses overlap in this loop, and would otherwise take most of the time. */
    void prefetch(@Nullable Object[] batch, int count) {
        int sum = prefetched;
        for (int i = 0; i < count; i++) {
            sum += batch[i] instanceof String text ? text.length() : 1;
        }
        prefetched = sum;
    }

    @Nullable
    Object peek() {
        return objectChunks.get(objectAt / CHUNK)[objectAt % CHUNK];
    }

    @Nullable
    Object next() {
        Object value = peek();
        objectAt++;
        return value;
    }

    long peekNumber() {
        return numberChunks.get(numberAt / CHUNK)[numberAt % CHUNK];
    }

    long nextNumber() {
        long value = peekNumber();
        numberAt++;
        return value;
    }
}
