package io.muster.service.internal;

import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.WriteOptions;
import io.muster.options.KeyClaim;
import io.muster.options.OptionScope;
import io.muster.options.UnusedKeys;
import io.muster.scope.ReplayScope;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives a call of a service the key of the caller's block of {@code CallOptions}. Each public call that changes data
 * either runs in {@link #write}, or calls {@link #refuse} first, unless it has a key of its own.
 */
public final class RequestKey {
    private static final ThreadLocal<@Nullable RequestKey> OPEN = new ThreadLocal<>();

    private final @Nullable String key;
    private final boolean keyAlone;
    private int commands;

    /** A call that may throw. */
    public interface Call<T extends @Nullable Object, X extends Throwable> {
        T run() throws X;
    }

    private RequestKey(@Nullable String key, boolean keyAlone) {
        this.key = key;
        this.keyAlone = keyAlone;
    }

    /** Returns the caller's claim. A simulated node applies entries on the caller's thread, which must not see it. */
    private static @Nullable KeyClaim claim() {
        KeyClaim claim = OptionScope.claimOf(OptionScope.current());
        return claim != null && ReplayScope.current() == null ? claim : null;
    }

    /** Returns whether the caller's block has a key. */
    public static boolean isPresent() {
        return claim() != null;
    }

    /**
     * Runs a call as the write of the caller's block, if that has a key. A nested call is a part of the outer one.
     *
     * @param name the call and its target, for messages and to tell its repetition from another write
     * @throws IllegalStateException if the block has made another write
     */
    public static <T extends @Nullable Object, X extends Throwable> T write(String name, Call<T, X> call) throws X {
        OptionScope scope = OptionScope.current();
        KeyClaim claim = claim();
        if (scope == null || claim == null || OPEN.get() != null) {
            UnusedKeys.countWrite(scope);
            return call.run();
        }
        if (claim.id() != null) {
            refuse(name);
        }
        claim.take(name);
        OPEN.set(new RequestKey(claim.key(), scope.keyAlone()));
        try {
            return call.run();
        } catch (Throwable e) {
            if (e instanceof MusterException known
                    ? known.outcome() != Outcome.APPLIED
                    : e instanceof TimeoutException || e instanceof InterruptedException) {
                claim.giveBack();
            }
            if (e instanceof IdempotencyConflictException conflict) {
                // The caller does not know the derived key.
                throw new IdempotencyConflictException(
                        String.valueOf(claim.key()), conflict.commandId().orElse(null));
            }
            throw e;
        } finally {
            OPEN.remove();
        }
    }

    /** Passes a call its own key if it has one, and otherwise runs it in {@link #write} with the {@link #next} key. */
    public static <T> T write(String name, @Nullable String own, Function<@Nullable String, T> call) {
        return own != null ? call.apply(own) : write(name, () -> call.apply(next()));
    }

    /** Like {@link #write}, for a call without a result. */
    public static void run(String name, Runnable call) {
        var unused = write(name, () -> {
            call.run();
            return true;
        });
    }

    /** Runs a call that does not count as a write. */
    public static <T extends @Nullable Object> T exempt(Supplier<T> call) {
        OptionScope outer = OptionScope.swap(OptionScope.WITHOUT_KEY);
        try {
            return call.get();
        } finally {
            OptionScope.swap(outer);
        }
    }

    /** Throws {@link IllegalStateException} if the caller's block has a key, which cannot cover this call. */
    public static void refuse(String name) {
        KeyClaim claim = claim();
        if (claim != null) {
            throw new IllegalStateException(claim + " cannot cover " + name + ", so nothing was sent. Use a call that"
                    + " takes a key, or a write of a replicated bean. If a repetition does no harm, make the call"
                    + " inside CallOptions.withoutKey()");
        }
    }

    /**
     * Returns the idempotency key for the next command of the open {@link #write}, or null. A further command may only
     * follow one without effect, so that each repetition passes the same keys until it finds the result.
     */
    public static @Nullable String next() {
        RequestKey open = OPEN.get();
        return open == null || open.key == null ? null : derive(open.key, open.commands++);
    }

    /** Returns options with the {@link #next} key. */
    public static WriteOptions next(WriteOptions options) {
        String key = next();
        return key == null ? options : options.withIdempotencyKey(key);
    }

    /** Returns the key that the first command of the block's write gets, or null. */
    public static @Nullable String first() {
        KeyClaim claim = claim();
        String key = claim == null ? null : claim.key();
        return key == null ? null : derive(key, 0);
    }

    /** Returns whether the open {@link #write} accepts the result of a call with other arguments. */
    public static boolean ignoresArguments() {
        RequestKey open = OPEN.get();
        return open != null && open.keyAlone;
    }

    /** Hashes the key, so that it fits every service, and differs from one that the caller passes to a call. */
    private static String derive(String key, int command) {
        byte[] hash = Bytes.sha256((command + "/" + key).getBytes(StandardCharsets.UTF_8));
        return "r/" + HexFormat.of().formatHex(hash, 0, 16);
    }
}
