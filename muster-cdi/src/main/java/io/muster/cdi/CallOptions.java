package io.muster.cdi;

import io.muster.CommandId;
import io.muster.Consistency;
import io.muster.Outcome;
import io.muster.WriteOptions;
import io.muster.options.DeferredWork;
import io.muster.options.KeyClaim;
import io.muster.options.OptionScope;
import io.muster.options.OptionScope.Coverage;
import io.muster.options.OptionScope.Options;
import io.muster.options.UnusedKeys;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Options for the calls of replicated beans that a block of code makes. A key also covers a call of a service.
 *
 * <pre>{@code
 * int n = CallOptions.key("pay-9").timeout(ofSeconds(2)).call(() -> counters.add("hits", 1));
 * }</pre>
 *
 * <p>With an idempotency key, the write in the block is applied exactly once, on any node and after any failure. A
 * later call with the same key and arguments returns the stored result. A command id does the same for a call that has
 * already failed: {@link #retry} repeats the call with the id from its exception.
 *
 * <p>A key covers one write: that of a bean, or a change to a collection, topic, entity, job or workflow. The first
 * write gets the key, and may be repeated until it has a result. Another write, or a call that needs several commands,
 * throws {@link IllegalStateException} before it is sent. Locks, rate limiters, ids, the loads of a cache and calls
 * with a key of their own do not count. A command id covers only the write of a bean.
 *
 * <p>A key applies to the thread that runs the block, to nested blocks, to the callbacks that the block adds to
 * Muster's stages, and to the subscription to a {@code Uni} that it returns. It ends with the work that the block
 * returns. A block need not write.
 */
public final class CallOptions {
    /** Longer than anybody waits, and short enough to be counted in nanoseconds. */
    private static final Duration TIMEOUT_MAX = Duration.ofDays(366);

    private final Options values;

    private CallOptions(Options values) {
        this.values = values;
    }

    /**
     * Returns options with an idempotency key. All users and beans of a group share the keys, so prefix a key that a
     * client supplies with the user's name.
     *
     * @param key identifies the call, for example an order number; 1 to 255 bytes in UTF-8
     * @throws IllegalArgumentException if the key is empty or too long
     */
    public static CallOptions key(String key) {
        return optionalKey(Objects.requireNonNull(key, "key"));
    }

    /**
     * Returns options with an idempotency key that may be absent, such as an optional request header.
     *
     * @param key the key, or null to leave the write to an enclosing block
     * @throws IllegalArgumentException if the key is empty or longer than 255 bytes in UTF-8
     */
    public static CallOptions optionalKey(@Nullable String key) {
        int bytes = key == null ? 1 : key.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > WriteOptions.KEY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the idempotency key has " + bytes + " bytes; use 1 to " + WriteOptions.KEY_BYTES_MAX);
        }
        return new CallOptions(new Options(key, null, null, null, null, false, Coverage.BLOCK));
    }

    /**
     * Returns options whose writes neither take the key of an enclosing block nor count as its write. A repeated
     * request applies them again.
     */
    public static CallOptions withoutKey() {
        return new CallOptions(OptionScope.WITHOUT_KEY.options());
    }

    /**
     * Returns options that repeat a failed call with its original command id. If the call was applied, the retry
     * returns the stored result. Retry within a minute, on any node, with the same method and arguments. A later retry
     * may throw {@link io.muster.SessionExpiredException}.
     *
     * @param id the id from the exception of the failed call, {@link io.muster.MusterException#commandId()}
     */
    public static CallOptions retry(CommandId id) {
        return new CallOptions(
                new Options(null, Objects.requireNonNull(id, "id"), null, null, null, false, Coverage.BLOCK));
    }

    /**
     * Returns options with a timeout for each call.
     *
     * @param timeout positive, at most 366 days
     */
    public static CallOptions within(Duration timeout) {
        return optionalKey(null).timeout(timeout);
    }

    /**
     * Returns options that override the consistency level of reads.
     *
     * @param level the level; for {@link Consistency#BOUNDED} use {@link #readingWithin}
     */
    public static CallOptions reading(Consistency level) {
        if (level == Consistency.BOUNDED) {
            throw new IllegalArgumentException(
                    "BOUNDED needs a staleness bound; use CallOptions.readingWithin(maxStaleness)");
        }
        return new CallOptions(new Options(null, null, null, level, null, false, Coverage.BLOCK));
    }

    /**
     * Returns options that run all reads at level {@link Consistency#BOUNDED}.
     *
     * @param maxStaleness the maximum age of the state; positive, at most 366 days
     */
    public static CallOptions readingWithin(Duration maxStaleness) {
        return new CallOptions(new Options(
                null, null, null, Consistency.BOUNDED, checked("maxStaleness", maxStaleness), false, Coverage.BLOCK));
    }

    private static Duration checked(String what, Duration value) {
        if (value.isZero() || value.isNegative() || value.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    what + " " + value + " is out of range; use a positive duration of at most 366 days");
        }
        return value;
    }

    /**
     * Returns a copy of these options with a timeout for each call.
     *
     * @param value positive, at most 366 days
     */
    public CallOptions timeout(Duration value) {
        return with(checked("timeout", value), values.keyAlone());
    }

    /**
     * Returns a copy of these options in which the key alone decides whether a write is a repetition. A later call with
     * the key then returns the first result even if its arguments differ, such as a price that the caller looks up.
     *
     * <p>The method is not compared either, so use each key for one method only. The call still throws {@link
     * io.muster.IdempotencyConflictException} if the leader cannot supply the first result, as in a rolling upgrade.
     */
    public CallOptions ignoringArguments() {
        return with(values.timeout(), true);
    }

    private CallOptions with(@Nullable Duration timeout, boolean keyAlone) {
        return new CallOptions(new Options(
                values.key(),
                values.id(),
                timeout,
                values.level(),
                values.maxStaleness(),
                keyAlone,
                values.coverage()));
    }

    /**
     * Runs a block with these options and returns its result.
     *
     * @param call the block; it may contain only one write if a key or an id is set
     * @param <T> the result type
     * @param <X> the exception type
     * @return the result of the block
     * @throws X if the block throws it
     */
    public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
        return call(call, call.getClass());
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // the block's own result, or one of the same type
    private <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call, Class<?> code) throws X {
        OptionScope scope = OptionScope.of(values);
        Runnable atEnd = UnusedKeys.watch(scope, code);
        return (T) DeferredWork.covered(scope, OptionScope.current(), OptionScope.<T, X>call(scope, call::call), atEnd);
    }

    /**
     * Runs a block that has no result with these options.
     *
     * @param action the block; it may contain only one write if a key or an id is set
     * @param <X> the exception type
     * @throws X if the block throws it
     */
    public <X extends Exception> void run(Action<X> action) throws X {
        CallOptions.this.<@Nullable Object, X>call(
                () -> {
                    action.run();
                    return null;
                },
                action.getClass());
    }

    /** Returns the block that the calling thread is running, if any. */
    public static Optional<Block> current() {
        return Optional.ofNullable(OptionScope.current()).map(Block::new);
    }

    /**
     * A block that returns a result.
     *
     * @param <T> the result type
     * @param <X> the exception type
     */
    @FunctionalInterface
    public interface Call<T extends @Nullable Object, X extends Exception> {
        /**
         * Runs the block.
         *
         * @return the result
         * @throws X if the block fails
         */
        T call() throws X;
    }

    /**
     * A block that returns no result.
     *
     * @param <X> the exception type
     */
    @FunctionalInterface
    public interface Action<X extends Exception> {
        /**
         * Runs the block.
         *
         * @throws X if the block fails
         */
        void run() throws X;
    }

    /** One execution of a block, with its options. */
    public static final class Block {
        private final OptionScope scope;

        private Block(OptionScope scope) {
            this.scope = scope;
        }

        /** Returns the timeout of calls in this block, if it sets one. */
        public Optional<Duration> timeout() {
            return Optional.ofNullable(scope.options().timeout());
        }

        /** Returns the consistency level of reads in this block, if it sets one. */
        public Optional<Consistency> level() {
            return Optional.ofNullable(scope.options().level());
        }

        /** Returns the staleness bound of reads in this block; empty unless their level is bounded. */
        public Optional<Duration> maxStaleness() {
            return Optional.ofNullable(scope.options().maxStaleness());
        }

        /** Returns the idempotency key of the write in this block, if it has one. */
        public Optional<String> key() {
            return Optional.ofNullable(scope.claim()).map(KeyClaim::key);
        }

        /** Returns the command id of the write in this block, if it has one. */
        public Optional<CommandId> id() {
            return Optional.ofNullable(scope.claim()).map(KeyClaim::id);
        }

        /**
         * Reserves the key and the id for a write. A block that has neither accepts any number of writes.
         *
         * @param write the bean and method, for the error message
         * @throws IllegalStateException if another write has already reserved them
         */
        public void take(String write) {
            if (scope.claim() != null) {
                scope.claim().take(write);
            }
        }

        /** Releases the key and the id after a write had no result, so that the block can repeat the write. */
        public void giveBack() {
            if (scope.claim() != null) {
                scope.claim().giveBack(Outcome.UNKNOWN);
            }
        }
    }
}
