package io.muster.scope;

import java.time.Instant;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A scope for examining code. All instances draw the same values, and each records whether it was used. */
public final class ProbeScope extends ReplayScope {
    private long millis;
    private boolean newWrite;
    private boolean used;

    /**
     * Returns an unused scope with another time than the epoch. That is this instance if possible, because every write
     * needs one. See {@link #checksNewWrite} for {@code ofNewWrite}.
     */
    public ProbeScope at(long logMillis, boolean ofNewWrite) {
        ProbeScope scope = used ? new ProbeScope() : this;
        scope.millis = logMillis;
        scope.newWrite = ofNewWrite;
        return scope;
    }

    /** Returns whether the calling thread examines a write that the replicas of a release may still refuse. */
    public static boolean checksNewWrite() {
        return current() instanceof ProbeScope probe && probe.newWrite;
    }

    /** Returns whether the calling thread has got values from a probe, so that it must not keep what it has made. */
    public static boolean hasSuppliedValues() {
        return current() instanceof ProbeScope probe && probe.used;
    }

    /** Runs code in this scope. */
    public <T extends @Nullable Object> T run(Supplier<T> code) {
        ReplayScope outer = swap(this);
        try {
            return code.get();
        } finally {
            swap(outer);
        }
    }

    /** Returns whether code other than a static initializer has asked for the time or for a random value. */
    public boolean wasUsed() {
        return used;
    }

    @Override
    public Instant time() {
        used |= generator() != null;
        return Instant.ofEpochMilli(millis);
    }

    @Override
    protected RandomGenerator newSequence(int number) {
        used = true;
        return new SplittableRandom(number);
    }

    @Override
    protected boolean isSharedWithOlder() {
        return false;
    }
}
