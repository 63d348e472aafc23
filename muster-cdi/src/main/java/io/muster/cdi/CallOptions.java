package io.muster.cdi;

import io.muster.CommandId;
import io.muster.Consistency;
import io.muster.WriteOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Options for the calls of replicated beans that a block of code makes.
 *
 * <pre>{@code
 * int n = CallOptions.key("pay-9").timeout(ofSeconds(2)).call(() -> counters.add("hits", 1));
 * }</pre>
 *
 * <p>With an idempotency key, the write in the block is applied exactly once, on any node and after any failure. A
 * later call with the same key and arguments returns the stored result. A command id does the same for a call that has
 * already failed: {@link #retry} repeats the call with the id from its exception.
 *
 * <p>A block with a key or an id covers one write. A second write in the block is rejected before it is sent, unless
 * the first one had no result. The options apply only to calls made by the thread that runs the block.
 */
public final class CallOptions {
    /** Bound by {@link #call} for its own duration and thread only; the one way from a block to the interceptor. */
    private static final ThreadLocal<@Nullable Block> CURRENT = new ThreadLocal<>();

    /** Longer than anybody waits, and short enough to be counted in nanoseconds. */
    private static final Duration TIMEOUT_MAX = Duration.ofDays(366);

    private final @Nullable String key;
    private final @Nullable CommandId id;
    private final @Nullable Duration timeout;
    private final @Nullable Consistency level;
    private final @Nullable Duration maxStaleness;

    private CallOptions(
            @Nullable String key,
            @Nullable CommandId id,
            @Nullable Duration timeout,
            @Nullable Consistency level,
            @Nullable Duration maxStaleness) {
        this.key = key;
        this.id = id;
        this.timeout = timeout;
        this.level = level;
        this.maxStaleness = maxStaleness;
    }

    /**
     * Returns options with an idempotency key.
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
     * @param key the key, or null for none
     * @throws IllegalArgumentException if the key is empty or longer than 255 bytes in UTF-8
     */
    public static CallOptions optionalKey(@Nullable String key) {
        int bytes = key == null ? 1 : key.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > WriteOptions.KEY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the idempotency key has " + bytes + " bytes; use 1 to " + WriteOptions.KEY_BYTES_MAX);
        }
        return new CallOptions(key, null, null, null, null);
    }

    /**
     * Returns options that repeat a failed call with its original command id. If the call was applied, the retry
     * returns the stored result. Retry within a minute, on any node, with the same method and arguments. A later retry
     * may throw {@link io.muster.SessionExpiredException}.
     *
     * @param id the id from the exception of the failed call, {@link io.muster.MusterException#commandId()}
     */
    public static CallOptions retry(CommandId id) {
        return new CallOptions(null, Objects.requireNonNull(id, "id"), null, null, null);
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
        return new CallOptions(null, null, null, level, null);
    }

    /**
     * Returns options that run all reads at level {@link Consistency#BOUNDED}.
     *
     * @param maxStaleness the maximum age of the state; positive, at most 366 days
     */
    public static CallOptions readingWithin(Duration maxStaleness) {
        return new CallOptions(null, null, null, Consistency.BOUNDED, checked("maxStaleness", maxStaleness));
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
        return new CallOptions(key, id, checked("timeout", value), level, maxStaleness);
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
        Block outer = CURRENT.get();
        CURRENT.set(new Block(this));
        try {
            return call.call();
        } finally {
            if (outer == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(outer);
            }
        }
    }

    /**
     * Runs a block that has no result with these options.
     *
     * @param action the block; it may contain only one write if a key or an id is set
     * @param <X> the exception type
     * @throws X if the block throws it
     */
    public <X extends Exception> void run(Action<X> action) throws X {
        CallOptions.this.<@Nullable Object, X>call(() -> {
            action.run();
            return null;
        });
    }

    /** Returns the block that the calling thread is running, if any. Used by Muster's interceptors. */
    public static Optional<Block> current() {
        return Optional.ofNullable(CURRENT.get());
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
        private final CallOptions options;
        /** The write that has key and id; set back on another thread if the call is asynchronous. */
        private volatile @Nullable String usedBy;

        private Block(CallOptions options) {
            this.options = options;
        }

        /** Returns the timeout of calls in this block, if it sets one. */
        public Optional<Duration> timeout() {
            return Optional.ofNullable(options.timeout);
        }

        /** Returns the consistency level of reads in this block, if it sets one. */
        public Optional<Consistency> level() {
            return Optional.ofNullable(options.level);
        }

        /** Returns the staleness bound of reads in this block; empty unless their level is bounded. */
        public Optional<Duration> maxStaleness() {
            return Optional.ofNullable(options.maxStaleness);
        }

        /** Returns the idempotency key of the write in this block, if it has one. */
        public Optional<String> key() {
            return Optional.ofNullable(options.key);
        }

        /** Returns the command id of the write in this block, if it has one. */
        public Optional<CommandId> id() {
            return Optional.ofNullable(options.id);
        }

        /**
         * Reserves the key and the id for a write. A block that has neither accepts any number of writes.
         *
         * @param write the bean and method, for the error message
         * @throws IllegalStateException if another write has already reserved them
         */
        public void take(String write) {
            if (options.key == null && options.id == null) {
                return;
            }
            String other = usedBy;
            if (other != null) {
                throw new IllegalStateException(
                        (options.key == null ? "the command id " + options.id : "the key '" + options.key + "'")
                                + " covers one write and was used for " + other + "; call " + write
                                + " in a separate block");
            }
            usedBy = write;
        }

        /** Releases the key and the id after a write had no result, so that the block can repeat the write. */
        public void giveBack() {
            usedBy = null;
        }
    }
}
