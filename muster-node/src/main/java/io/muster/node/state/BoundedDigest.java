package io.muster.node.state;

import io.muster.apply.ReplicatedState;
import io.muster.apply.handler.HandlerTraits;
import io.muster.node.state.GroupStateMachine.Digest;
import io.muster.spi.CommandHandler;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the digest of one group's state for the status, and limits the cost so that status requests cannot stall
 * writes. Thread-safe.
 *
 * <p>Beans have a digest of bounded cost. The cost of any other handler's digest can only be measured. If that digest
 * is slow, 0 is returned instead for a thousand times as long as it took.
 */
public final class BoundedDigest {
    private static final long SLOW_NANOS = 50_000_000;
    private static final int PAUSE_RATIO = 1000;

    private final LongSupplier nanoTime;
    private final AtomicBoolean computing = new AtomicBoolean();
    private volatile Digest known = new Digest(0, 0);

    // Only the thread that has set {@code computing} uses the following fields.
    private @Nullable ReplicatedState hashed;
    private long lastCost;
    private long measuredAt;
    private long pause;

    public BoundedDigest(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns the digest and its index. While entries are being applied, returns the previous one without waiting. */
    public Digest of(GroupStateMachine group) {
        if (group.isWitness()) {
            return group.digest();
        }
        if (computing.compareAndSet(false, true)) {
            try {
                refresh(group);
            } finally {
                computing.set(false);
            }
        }
        return known;
    }

    @SuppressWarnings("ReferenceEquality") // a repair replaces the state without changing the index
    private void refresh(GroupStateMachine group) {
        if (!group.lock().tryLockRead()) {
            return;
        }
        try {
            ReplicatedState state = group.state();
            if (state != hashed || state.applied() != known.index() || known.value() == 0) {
                known = new Digest(state.applied(), compute(state, group.handler()));
                hashed = state;
            }
        } finally {
            group.lock().unlockRead();
        }
    }

    private long compute(ReplicatedState state, CommandHandler handler) {
        if (pause > 0 && nanoTime.getAsLong() - measuredAt < pause) {
            return 0;
        }
        return state.digest(() -> {
            OptionalLong bounded = HandlerTraits.of(handler).state().boundedDigest();
            return bounded.isPresent() ? bounded.getAsLong() : measure(handler);
        });
    }

    private long measure(CommandHandler handler) {
        long began = nanoTime.getAsLong();
        long digest = handler.digest();
        measuredAt = nanoTime.getAsLong();
        // Uses the faster of the last two runs, because one slow run may be due to class loading or a process pause.
        long cost = Math.min(lastCost, measuredAt - began);
        lastCost = measuredAt - began;
        pause = cost > SLOW_NANOS ? cost * PAUSE_RATIO : 0;
        return digest;
    }
}
