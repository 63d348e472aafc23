package io.muster;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options of a write.
 *
 * @param timeout the positive, finite time limit of the call, including forwarding and retries
 * @param commandId the id of the logical call, from {@link Group#newCommand()}, or null to allocate a new one
 * @param idempotencyKey a caller-chosen key of at most {@value #KEY_BYTES_MAX} UTF-8 bytes, or null. Within the
 *     configured window, the same key and command return the stored result to any caller on any node
 * @param forward whether a follower forwards the write; if false, it fails with {@link NotLeaderException}
 */
public record WriteOptions(
        Duration timeout,
        @Nullable CommandId commandId,
        @Nullable String idempotencyKey,
        boolean forward) {
    /** The maximum length of an idempotency key, in UTF-8 bytes. */
    public static final int KEY_BYTES_MAX = 255;

    /** Checks that the timeout is positive and that the idempotency key, if any, has 1 to 255 bytes in UTF-8. */
    public WriteOptions {
        if (timeout.isZero() || timeout.isNegative()) {
            throw new IllegalArgumentException("timeout " + timeout + " of a write: use a positive duration");
        }
        if (idempotencyKey != null) {
            int bytes = idempotencyKey.getBytes(StandardCharsets.UTF_8).length;
            if (bytes == 0 || bytes > KEY_BYTES_MAX) {
                throw new IllegalArgumentException("idempotency key of " + bytes + " bytes: use 1 to " + KEY_BYTES_MAX);
            }
        }
    }

    /**
     * {@return options with the given timeout, a new command id, no idempotency key and forwarding enabled}
     *
     * @param timeout the time limit of the call
     */
    public static WriteOptions of(Duration timeout) {
        return new WriteOptions(timeout, null, null, true);
    }

    /**
     * {@return a copy with the given timeout}
     *
     * @param value the time limit of the call
     */
    public WriteOptions withTimeout(Duration value) {
        return new WriteOptions(value, commandId, idempotencyKey, forward);
    }

    /**
     * {@return a copy of these options with the given command id} Writes that share an id are treated as retries of one
     * call.
     *
     * @param value id of the logical call
     */
    public WriteOptions withCommandId(@Nullable CommandId value) {
        return new WriteOptions(timeout, value, idempotencyKey, forward);
    }

    /**
     * {@return a copy with the given idempotency key}
     *
     * @param value the key, null for none
     */
    public WriteOptions withIdempotencyKey(@Nullable String value) {
        return new WriteOptions(timeout, commandId, value, forward);
    }

    /**
     * {@return a copy with forwarding to the leader enabled or disabled}
     *
     * @param value false to fail on a follower
     */
    public WriteOptions withForward(boolean value) {
        return new WriteOptions(timeout, commandId, idempotencyKey, value);
    }
}
