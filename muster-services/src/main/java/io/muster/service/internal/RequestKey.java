package io.muster.service.internal;

import io.muster.IdempotencyConflictException;
import io.muster.options.KeyClaim;
import io.muster.options.OptionScope;
import io.muster.scope.ReplayScope;
import io.muster.scope.ThreadScope;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a call of a service the key of the caller's block of {@code CallOptions}. Each public call that changes data
 * either runs in {@link #write}, or calls {@link #refuse} first.
 */
public final class RequestKey {
    /** The keys for the commands of the write that this thread is making. */
    private static final ThreadScope<Iterator<String>> OPEN = new ThreadScope<>();

    /** A call that gets its idempotency key, or null. */
    public interface Keyed<T extends @Nullable Object, X extends Throwable> {
        T run(@Nullable String key) throws X;
    }

    private RequestKey() {}

    /** Returns the caller's claim. A simulated node applies entries on the caller's thread, which must not see it. */
    private static @Nullable KeyClaim claim() {
        return ReplayScope.current() == null ? OptionScope.claimOf(OptionScope.current()) : null;
    }

    /** Returns whether the caller's block has a key. */
    public static boolean isPresent() {
        return claim() != null;
    }

    /** Returns whether this thread is making the write of a block with a key. */
    public static boolean isOpen() {
        return OPEN.current() != null;
    }

    /** Passes a call its own key if it has one, and otherwise runs it as the write of the block, with the next key. */
    public static <T extends @Nullable Object, X extends Throwable> T write(
            String name, @Nullable String own, Keyed<T, X> call) throws X {
        return own != null ? call.run(own) : RequestKey.<T, X>write(name, () -> call.run(next()));
    }

    /**
     * Runs a call as the write of the caller's block, if that has a key. A nested call is a part of the outer one.
     *
     * @param name the call and its target, for messages and to tell its repetition from another write
     * @throws IllegalStateException if the block has made another write
     */
    public static <T extends @Nullable Object, X extends Throwable> T write(String name, OptionScope.Call<T, X> call)
            throws X {
        KeyClaim claim = claim();
        if (claim == null || isOpen()) {
            return WriteOutcomes.record(call);
        }
        if (claim.id() != null) {
            refuse(name);
        }
        claim.take(name);
        String key = claim.key();
        Iterator<String> keys = Stream.iterate(0, _ -> key != null, n -> n + 1)
                .map(n -> derive(n + "/" + key))
                .iterator();
        try {
            return OPEN.where(keys).<T, X>call(() -> WriteOutcomes.record(call));
        } catch (Throwable e) {
            claim.giveBack(WriteOutcomes.of(e));
            if (e instanceof IdempotencyConflictException conflict && key != null) {
                // The caller does not know the derived key.
                throw new IdempotencyConflictException(key, conflict.commandId().orElse(null));
            }
            throw e;
        }
    }

    /** Throws {@link IllegalStateException} if the caller's block has a key, which cannot cover this call. */
    public static void refuse(String name) {
        if (isPresent()) {
            throw new IllegalStateException(claim() + " cannot cover " + name + ", so nothing was sent. Use a call that"
                    + " takes a key, or a write of a replicated bean. If a repetition does no harm, make the call"
                    + " inside CallOptions.withoutKey()");
        }
    }

    /**
     * Returns the idempotency key for the next command of the open {@link #write}, or null. A further command may only
     * follow one without effect, so that each repetition passes the same keys until it finds the result.
     */
    public static @Nullable String next() {
        Iterator<String> keys = OPEN.current();
        return keys != null && keys.hasNext() ? keys.next() : null;
    }

    /** Returns the key of the first command of the block's write, or null if that write is over. */
    public static @Nullable String first() {
        KeyClaim claim = claim();
        String key = claim == null || (claim.isUsed() && !isOpen()) ? null : claim.key();
        return key == null ? null : derive("0/" + key);
    }

    /** Returns whether the open {@link #write} accepts the result of a call with other arguments. */
    public static boolean ignoresArguments() {
        OptionScope scope = OptionScope.current();
        return isOpen() && scope != null && scope.keyAlone();
    }

    /** Hashes the key, so that it fits every service, and differs from one that the caller passes to a call. */
    private static String derive(String key) {
        return "r/" + HexFormat.of().formatHex(Bytes.sha256(key.getBytes(StandardCharsets.UTF_8)), 0, 16);
    }
}
