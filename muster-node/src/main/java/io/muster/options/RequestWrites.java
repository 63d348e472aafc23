package io.muster.options;

import io.muster.Outcome;
import io.muster.scope.ThreadScope;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The writes of one request: their outcomes, and the block that covers them. Thread-safe. */
public final class RequestWrites {
    /** One for each running application that serves requests. */
    private static final Set<Supplier<@Nullable RequestWrites>> FINDERS = new CopyOnWriteArraySet<>();

    private static final ThreadScope<RequestWrites> CARRIED = new ThreadScope<>();

    private final Tally keyed = new Tally();
    private final Tally keyless = new Tally();
    private volatile @Nullable Supplier<@Nullable String> key;
    private @Nullable KeyClaim claim;
    private volatile @Nullable OptionScope block;
    private volatile @Nullable Thread beganOn;
    private volatile @Nullable Thread endedOn;

    /** Sets the source of the request's idempotency key, which returns null for none and throws if it is malformed. */
    public void takeKeyFrom(Supplier<@Nullable String> source) {
        key = source;
    }

    /** Returns whether {@link #takeKeyFrom} was called, as it is for every REST request. */
    public boolean hasKeySource() {
        return key != null;
    }

    /** Adds a function that returns the calling thread's request in one container. */
    public static void register(Supplier<@Nullable RequestWrites> finder) {
        FINDERS.add(finder);
    }

    /** Reverts {@link #register}. */
    public static void unregister(Supplier<@Nullable RequestWrites> finder) {
        FINDERS.remove(finder);
    }

    /** Returns the request of the calling thread, or null. */
    public static @Nullable RequestWrites current() {
        RequestWrites active = active();
        return active == null ? CARRIED.current() : active;
    }

    private static @Nullable RequestWrites active() {
        for (Supplier<@Nullable RequestWrites> finder : FINDERS) {
            RequestWrites found = finder.get();
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Returns an executor whose tasks record their writes in the request of the calling thread. */
    public static Executor carrying(Executor executor) {
        RequestWrites request = current();
        return request == null
                ? executor
                : task -> executor.execute(() -> CARRIED.where(request).run(task));
    }

    /** Returns the block of the request that the container has propagated to the calling thread, or null. */
    static @Nullable OptionScope activeBlock() {
        RequestWrites active = active();
        Thread thread = Thread.currentThread();
        boolean answers = active != null
                && active.endedOn != null
                && (thread.equals(active.beganOn) || thread.equals(active.endedOn));
        return active == null || answers ? null : active.block;
    }

    /** Returns the receiver of the outcome of one write in a scope. A later outcome replaces an unknown one. */
    public static Consumer<Outcome> track(@Nullable OptionScope scope) {
        UnusedKeys.countWrite(scope);
        KeyClaim claim = OptionScope.claimOf(scope);
        RequestWrites request = claim != null && claim.request() != null ? claim.request() : current();
        if (request == null) {
            return _ -> {};
        }
        return (claim != null && claim.key() != null ? request.keyed : request.keyless).new Write();
    }

    /** Returns the claim that all blocks of this request share. It throws if the key is malformed. */
    public synchronized KeyClaim claim() {
        if (claim == null) {
            claim = new KeyClaim(
                    OptionScope.Options.of(Objects.requireNonNull(key).get()), this, null);
        }
        return claim;
    }

    /** Returns whether a block covers this request. */
    public boolean hasBlock() {
        return block != null && endedOn == null;
    }

    /** Sets the scope of the request's threads that have none of their own. */
    public void cover(OptionScope scope) {
        beganOn = Thread.currentThread();
        endedOn = null;
        block = scope;
    }

    /** Ends the block for the threads that go on to answer the request. Its tasks on other threads keep the key. */
    public void uncover() {
        endedOn = Thread.currentThread();
    }

    /** Returns {@code APPLIED} if a write with a key was applied, or else {@code UNKNOWN} if one may have been. */
    public Outcome withKey() {
        return keyed.outcome();
    }

    /** Like {@link #withKey}, for the writes that a repetition of the request would apply again. */
    public Outcome withoutKey() {
        return keyless.outcome();
    }

    private static final class Tally {
        // Guarded by this.
        private boolean applied;
        private int unknown;

        synchronized Outcome outcome() {
            return applied ? Outcome.APPLIED : unknown > 0 ? Outcome.UNKNOWN : Outcome.DEFINITE;
        }

        private final class Write implements Consumer<Outcome> {
            private boolean open;

            @Override
            public void accept(Outcome outcome) {
                synchronized (Tally.this) {
                    unknown -= open ? 1 : 0;
                    open = outcome == Outcome.UNKNOWN;
                    unknown += open ? 1 : 0;
                    applied |= outcome == Outcome.APPLIED;
                }
            }
        }
    }
}
