package io.muster.platform;

import java.time.Instant;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A scope for examining code. All instances supply the same values, and each records whether it was used. */
public final class ProbeScope extends ReplayScope {
    private boolean used;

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
        return Instant.EPOCH;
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
