package io.muster.options;

import io.muster.CommandId;
import io.muster.Outcome;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The idempotency key or command id of a block, which goes to the block's only write. Thread-safe. */
public final class KeyClaim {
    private final OptionScope.Options options;
    private final @Nullable RequestWrites request;
    private final @Nullable RuntimeException refusal;

    // Guarded by this.
    private @Nullable String takenBy;
    private boolean held;

    private volatile @Nullable Future<?> end;

    KeyClaim(OptionScope.Options options, @Nullable RequestWrites request, @Nullable RuntimeException refusal) {
        this.options = options;
        this.request = request;
        this.refusal = refusal;
    }

    /** Returns a claim that answers every write with an exception. */
    public static KeyClaim refusing(RuntimeException refusal) {
        return new KeyClaim(OptionScope.Options.of(null), null, refusal);
    }

    @Nullable
    RequestWrites request() {
        return request;
    }

    /** Returns the key, or null. */
    public @Nullable String key() {
        return options.key();
    }

    /** Returns the command id, or null. */
    public @Nullable CommandId id() {
        return options.id();
    }

    /**
     * Reserves the key for a write. Only the first write gets it, and again after {@link #giveBack}.
     *
     * @throws IllegalStateException if the write is refused
     */
    public synchronized void take(String write) {
        if (refusal != null) {
            throw refusal;
        }
        if (held || (takenBy != null && !takenBy.equals(write))) {
            throw new IllegalStateException(this + " covers one write and was used for " + takenBy + ", so " + write
                    + " was not sent. Combine both in one write or in a workflow, give each its own key, or call one"
                    + " inside CallOptions.withoutKey()");
        }
        takenBy = write;
        held = true;
    }

    /** Lets the block repeat a write that has failed, unless it could then be applied twice. Returns whether it may. */
    public synchronized boolean giveBack(Outcome outcome) {
        boolean safe = outcome == Outcome.DEFINITE || (outcome == Outcome.UNKNOWN && (key() != null || id() != null));
        held &= !safe;
        return safe;
    }

    boolean keyAlone() {
        return options.keyAlone();
    }

    /** Returns whether a write has taken the key. */
    public synchronized boolean isUsed() {
        return takenBy != null;
    }

    /** Ends this claim with work that the caller gets without a copy. */
    void endWith(Future<?> returned) {
        end = returned;
    }

    /** Returns whether that work has ended. A timeout or a cancellation does not count: its earlier steps go on. */
    boolean hasEnded() {
        Future<?> returned = end;
        return returned != null
                && switch (returned.state()) {
                    case SUCCESS -> true;
                    case FAILED -> !(returned.exceptionNow() instanceof TimeoutException);
                    case RUNNING, CANCELLED -> false;
                };
    }

    synchronized KeyClaim copy() {
        KeyClaim copy = new KeyClaim(options, request, refusal);
        copy.takenBy = takenBy;
        copy.held = held;
        return copy;
    }

    @Override
    public String toString() {
        if (request != null || refusal != null) {
            return "the key of the request";
        }
        return key() == null ? "the command id " + id() : "the key '" + key() + "'";
    }
}
