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
    /** The estimated bytes of one key, besides its text, its hash and its result. */
    private static final int OVERHEAD = 160;

    /** A stored key. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Kept(String key, byte[] hash, long expiresAt, Stored stored) {
        long bytes() {
            return OVERHEAD + 2L * key.length() + stored.bytes();
        }
    }

    /** The result of looking up a key. */
    sealed interface Known {
        /** The key was never used or has expired. */
        record Unused() implements Known {}

        /** The key was used for the same command. */
        record Same(Stored stored) implements Known {}

        /** The key was used for a different command. */
        record Other() implements Known {}
    }

    private final long bytesMax;
    private final Map<String, Kept> keys = new HashMap<>();
    /** The keys by the index of their first use, which is the order of eviction. */
    private final Results<Kept> order = new Results<>();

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

    /** Returns a collision-resistant hash, which distinguishes two commands with one key. */
    static byte[] hash(byte[] command) {
        try {
            return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(command), 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks the mandatory SHA-256 algorithm", e);
        }
    }

    Known find(String key, byte[] hash, long now) {
        Kept kept = keys.get(key);
        if (kept == null || kept.expiresAt <= now) {
            return new Known.Unused();
        }
        return Arrays.equals(kept.hash, hash) ? new Known.Same(kept.stored) : new Known.Other();
    }

    void keep(Envelope.Key key, byte[] hash, Stored stored, long now) {
        Kept before = keys.remove(key.value());
        if (before != null) {
            order.remove(before.stored.index());
            bytes -= before.bytes();
        }
        long expiresAt = now > Long.MAX_VALUE - key.windowMillis() ? Long.MAX_VALUE : now + key.windowMillis();
        add(new Kept(key.value(), hash, expiresAt, stored));
        while (keys.size() > key.max() || (bytes > bytesMax && keys.size() > 1)) {
            removeOldest();
        }
    }

    private void add(Kept kept) {
        keys.put(kept.key, kept);
        order.put(kept.stored.index(), kept);
        bytes += kept.bytes();
    }

    /** Postpones the expiry of every key by the given time. */
    void extend(long millis) {
        List<Kept> all = new ArrayList<>();
        for (Kept oldest = order.first(); oldest != null; oldest = order.first()) {
            all.add(oldest);
            removeOldest();
        }
        for (Kept kept : all) {
            long expiresAt = kept.expiresAt + Math.min(millis, Long.MAX_VALUE - kept.expiresAt);
            add(new Kept(kept.key, kept.hash, expiresAt, kept.stored));
        }
    }

    /** Removes expired keys, oldest first, and stops at the first key that has not expired. */
    void sweep(long now) {
        Kept oldest = order.first();
        while (oldest != null && oldest.expiresAt <= now) {
            removeOldest();
            oldest = order.first();
        }
    }

    private void removeOldest() {
        Kept oldest = order.removeFirst();
        keys.remove(oldest.key);
        bytes -= oldest.bytes();
    }

    /** Returns a writer for a point-in-time copy of this table, which another thread may run. */
    Consumer<Packer> freeze() {
        Results<Kept> now = order.copy();
        return out -> {
            out.integer(now.size());
            now.forEach((index, kept) -> {
                out.string(kept.key);
                out.binary(kept.hash);
                out.integer(kept.expiresAt);
                kept.stored.write(out);
            });
        };
    }

    /** Restores this table, which must be empty, from a snapshot. */
    void read(Unpacker in) {
        long count = in.integer();
        for (long i = 0; i < count; i++) {
            add(new Kept(in.string(), in.binary(), in.integer(), Stored.read(in)));
            if (keys.size() <= i || order.size() <= i) {
                throw new IllegalStateException("an idempotency key occurs twice");
            }
        }
    }
}
