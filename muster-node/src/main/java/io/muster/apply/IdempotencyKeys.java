package io.muster.apply;

import io.muster.codec.Packer;
import io.muster.codec.Unpacker;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The table of idempotency keys, with the command hash and result of each. Unlike a session, a key is recognized from
 * any client on any node, for a window of log time.
 *
 * <p>The window starts at the first application. An expired key is treated as unused.
 */
final class IdempotencyKeys {
    /**
     * The estimated memory overhead of one stored idempotency key, in bytes. It excludes the key's text, the command's
     * hash and the command's result.
     */
    private static final int OVERHEAD = 160;

    /** An idempotency key with its expiry time, and the hash and result of the command that first used the key. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record KeyEntry(String key, byte[] hash, long expiresAt, Stored stored) {
        long bytes() {
            return OVERHEAD + 2L * key.length() + stored.bytes();
        }
    }

    /**
     * The result of looking up an idempotency key: unused, used with the same command, or used with a different one.
     */
    sealed interface Known {
        /** The lookup result for an idempotency key that was never used or has expired. */
        record Unused() implements Known {}

        /**
         * The lookup result for an idempotency key that was already used with the same command. It holds that command's
         * stored result.
         */
        record Same(Stored stored) implements Known {}

        /** The lookup result for an idempotency key that was already used with a different command. */
        record Other() implements Known {}
    }

    private final long bytesMax;
    private final Map<String, KeyEntry> keys = new HashMap<>();
    /**
     * The idempotency keys, ordered by the log index of the command that first used each. They are evicted in this
     * order.
     */
    private final Results<KeyEntry> order = new Results<>();

    private long bytes;

    IdempotencyKeys(ApplyLimits limits) {
        this.bytesMax = limits.keyBytes();
    }

    int size() {
        return keys.size();
    }

    long bytes() {
        return bytes;
    }

    /**
     * Returns the first 16 bytes of a command's SHA-256 hash. The hash reveals when an idempotency key is reused for a
     * different command.
     */
    static byte[] hash(byte[] command) {
        try {
            return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(command), 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks the mandatory SHA-256 algorithm", e);
        }
    }

    Known find(String key, byte[] hash, long now) {
        KeyEntry entry = keys.get(key);
        if (entry == null || entry.expiresAt <= now) {
            return new Known.Unused();
        }
        return Arrays.equals(entry.hash, hash) ? new Known.Same(entry.stored) : new Known.Other();
    }

    void keep(Envelope.Key key, byte[] hash, Stored stored, long now) {
        KeyEntry before = keys.remove(key.value());
        if (before != null) {
            order.remove(before.stored.index());
            bytes -= before.bytes();
        }
        long expiresAt = now > Long.MAX_VALUE - key.windowMillis() ? Long.MAX_VALUE : now + key.windowMillis();
        add(new KeyEntry(key.value(), hash, expiresAt, stored));
        while (keys.size() > key.max() || (bytes > bytesMax && keys.size() > 1)) {
            removeOldest();
        }
    }

    private void add(KeyEntry entry) {
        keys.put(entry.key, entry);
        order.put(entry.stored.index(), entry);
        bytes += entry.bytes();
    }

    /** Postpones the expiry of every key by the given time. */
    void extend(long millis) {
        List<KeyEntry> all = new ArrayList<>();
        for (KeyEntry oldest = order.first(); oldest != null; oldest = order.first()) {
            all.add(oldest);
            removeOldest();
        }
        for (KeyEntry entry : all) {
            long expiresAt = entry.expiresAt + Math.min(millis, Long.MAX_VALUE - entry.expiresAt);
            add(new KeyEntry(entry.key, entry.hash, expiresAt, entry.stored));
        }
    }

    /** Removes expired keys, oldest first, and stops at the first key that has not expired. */
    void sweep(long now) {
        KeyEntry oldest = order.first();
        while (oldest != null && oldest.expiresAt <= now) {
            removeOldest();
            oldest = order.first();
        }
    }

    private void removeOldest() {
        KeyEntry oldest = order.removeFirst();
        keys.remove(oldest.key);
        bytes -= oldest.bytes();
    }

    /**
     * Copies the table of idempotency keys and returns a function that serializes the copy into a snapshot. The
     * function may run on another thread while the table changes.
     */
    Consumer<Packer> freeze() {
        Results<KeyEntry> now = order.copy();
        return out -> {
            out.integer(now.size());
            now.forEach((index, entry) -> {
                out.string(entry.key);
                out.binary(entry.hash);
                out.integer(entry.expiresAt);
                entry.stored.write(out);
            });
        };
    }

    /** Restores this table, which must be empty, from a snapshot. */
    void read(Unpacker in) {
        long count = in.integer();
        for (long i = 0; i < count; i++) {
            add(new KeyEntry(in.string(), in.binary(), in.integer(), Stored.read(in)));
            if (keys.size() <= i || order.size() <= i) {
                throw new IllegalStateException("an idempotency key occurs twice");
            }
        }
    }
}
