package io.muster.codec;

import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the copies of states that one node holds for its snapshots and digests. A state is copied only during {@link
 * Lease#capture}. Thread-safe.
 */
public final class CopyBudget {
    /** The heap that one copied value counts. */
    public static final int VALUE_BYTES = 8;

    /** The values that can be copied in 100 ms. A count, unlike a time, keeps simulations repeatable. */
    private static final long VALUES_MAX = 5_000_000;

    private static final ScopedValue<Lease> CURRENT = ScopedValue.newInstance();

    private final long bytesMax;
    private final long stateBytesMin;
    private LongPredicate room = _ -> true;
    private long used;

    /** Creates a budget that copies no state below 1 MiB, which is encoded in a few milliseconds. */
    public CopyBudget(long bytesMax) {
        this(bytesMax, 1 << 20);
    }

    /** Creates a budget that copies states from an estimated size of {@code stateBytesMin}. */
    public CopyBudget(long bytesMax, long stateBytesMin) {
        this.bytesMax = bytesMax;
        this.stateBytesMin = stateBytesMin;
    }

    /** Adds a test of whether the heap has room for copies of a total size. Call it before the first lease. */
    public CopyBudget within(LongPredicate test) {
        room = test;
        return this;
    }

    /** Returns a lease that holds nothing yet. */
    public Lease lease() {
        return new Lease();
    }

    /** Returns the lease under which the current thread captures a state, or null. */
    public static @Nullable Lease current() {
        return CURRENT.isBound() ? CURRENT.get() : null;
    }

    /** Returns the bytes that all leases hold. */
    public synchronized long used() {
        return used;
    }

    /** The part of the budget that one snapshot or digest holds. It can be used again after its release. */
    public final class Lease {
        private long bytes;
        private long values;

        private Lease() {}

        /** Runs a capture, or an estimate of one, that may copy the state. */
        public <T extends @Nullable Object> T capture(Supplier<T> capture) {
            return ScopedValue.where(CURRENT, this).call(capture::get);
        }

        /** Returns whether a state of this estimated size is worth copying. */
        public boolean pays(long stateBytes) {
            return stateBytes >= stateBytesMin;
        }

        /** Returns whether so many values could be copied if there were no other copy. */
        public boolean admits(long count) {
            return count <= Math.min(VALUES_MAX, bytesMax / VALUE_BYTES) && room.test(count * VALUE_BYTES);
        }

        /** Takes heap, and the time to copy {@code count} values. Returns false if either is lacking. */
        public boolean take(long heap, long count) {
            synchronized (CopyBudget.this) {
                if (heap > bytesMax - used || values + count > VALUES_MAX || !room.test(used + heap)) {
                    return false;
                }
                used += heap;
                bytes += heap;
                values += count;
                return true;
            }
        }

        /** Gives back all that this lease holds. */
        public void release() {
            synchronized (CopyBudget.this) {
                used -= bytes;
                bytes = 0;
                values = 0;
            }
        }
    }
}
