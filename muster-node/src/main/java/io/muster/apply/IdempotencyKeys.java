package io.muster.apply;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The table of idempotency keys, with the command hash and result of each. Unlike a session, a key is recognized from
 * any client on any node, for a window of log time.
 *
 * <p>The window starts at the first application. An expired key is treated as unused. Only the applier changes the
 * table. Any thread may call the public methods.
 */
public final class IdempotencyKeys {
    /** The part of a key's weight that does not depend on its text and result. */
    private static final int OVERHEAD = 160;

    private static final byte[] NO_RESULT = new byte[0];

    private final long weightMax;
    private volatile KeyPages rows = new KeyPages();
    private volatile Usage usage = new Usage(0, 0, 0, Long.MAX_VALUE, 0, true);
    private long weight;
    private long evicted;
    private long checksum;
    // Not null while this table holds only the recent keys, for the base of a switch.
    private @Nullable OmittedKeys omitted;
    private @Nullable MessageDigest sha256;

    /**
     * The size of a table.
     *
     * @param keys the number of keys
     * @param bytes the heap that they take, at most
     * @param weight what counts against {@link ApplyLimits#keyBytes()}; its formula is part of the data format
     * @param firstExpiry the log time at which the oldest key expires
     * @param evicted how many keys were dropped within their window since the table was created or loaded
     * @param exact false if {@code bytes} counts the newest pages as if they were not compressed
     */
    public record Usage(int keys, long bytes, long weight, long firstExpiry, long evicted, boolean exact) {}

    IdempotencyKeys(ApplyLimits limits) {
        this(limits.keyBytes());
    }

    private IdempotencyKeys(long weightMax) {
        this.weightMax = weightMax;
    }

    /** Returns the size of this table, without waiting. */
    public Usage usage() {
        return usage;
    }

    /**
     * Sets the size up to which a busy table is not compressed. One thread calls this once a second; it never waits.
     */
    public void allowUncompressed(long bytes) {
        rows.allow(bytes);
    }

    /** Returns the heap bytes of all keys, expired or not. */
    public long bytes() {
        return bytesAt(Long.MIN_VALUE);
    }

    /**
     * Estimates the heap bytes of the keys that have not expired at {@code now}. An idle group still stores its expired
     * keys.
     */
    public long bytesAt(long now) {
        Usage known = usage;
        if (known.exact && known.firstExpiry > now) {
            return known.bytes;
        }
        synchronized (this) {
            long bytes = rows.bytes();
            publish();
            return usage.firstExpiry > now ? bytes : bytes - rows.expiredBytes(now);
        }
    }

    /** Returns the expiry times of the keys up to a log index. The applier does not wait for the scan. */
    public LongSummaryStatistics expiriesUpTo(long index) {
        Iterable<byte[]> pages;
        synchronized (this) {
            pages = rows.pages();
        }
        LongSummaryStatistics expiries = new LongSummaryStatistics();
        for (byte[] page : pages) {
            KeyPages.rowsOf(page).stream()
                    .filter(row -> row.index() <= index)
                    .forEach(row -> expiries.accept(row.expiresAt()));
        }
        return expiries;
    }

    /** Returns whether a key is stored. */
    public synchronized boolean contains(String key) {
        return rows.find(key) != null;
    }

    private static long weight(KeyPages.Row row) {
        return OVERHEAD + 2L * row.key().length() + row.stored().bytes();
    }

    /**
     * Returns the first 16 bytes of a command's SHA-256 hash. The hash reveals when an idempotency key is reused for a
     * different command.
     */
    byte[] hash(byte[] command) {
        try {
            sha256 = sha256 == null ? MessageDigest.getInstance("SHA-256") : sha256;
            return Arrays.copyOf(sha256.digest(command), 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks the mandatory SHA-256 algorithm", e);
        }
    }

    /**
     * Returns the stored result for a key, a conflict if the key was used for a different command, or null if the key
     * is unused. {@code index} is the log index of the current command.
     */
    synchronized @Nullable Stored answer(String key, byte[] hash, long index, long now) {
        KeyPages.Row row = rows.find(key);
        if (row == null || row.expiresAt() <= now) {
            return null;
        }
        return Arrays.equals(row.hash(), hash) ? row.stored() : new Stored(Applied.Kind.KEY_CONFLICT, index, NO_RESULT);
    }

    /** Returns the stored result for a key, whatever its command was, or null if the key is unused. */
    synchronized @Nullable Stored result(String key, long now) {
        KeyPages.Row row = rows.find(key);
        return row == null || row.expiresAt() <= now ? null : row.stored();
    }

    synchronized void keep(Envelope.Key key, byte[] hash, Stored stored, long now, boolean grows) {
        // The table can exceed its byte limit only if an earlier entry was flagged as growing.
        long limit = weight <= weightMax ? weightMax : key.max() == Envelope.Key.NO_EVICTION ? Long.MAX_VALUE : weight;
        remove(key.value());
        long expiresAt = now > Long.MAX_VALUE - key.windowMillis() ? Long.MAX_VALUE : now + key.windowMillis();
        add(new KeyPages.Row(key.value(), hash, expiresAt, stored));
        while (rows.size() > key.max() || (!grows && weight > limit && rows.size() > 1)) {
            KeyPages.Row oldest = Objects.requireNonNull(rows.first());
            evicted += oldest.expiresAt() > now ? 1 : 0;
            subtract(rows.removeFirst());
        }
        publish();
    }

    private void add(KeyPages.Row row) {
        rows.add(row);
        weight += weight(row);
        checksum += row.checksum();
    }

    private void remove(String key) {
        subtract(rows.remove(key));
    }

    private void subtract(KeyPages.@Nullable Row row) {
        weight -= row == null ? 0 : weight(row);
        checksum -= row == null ? 0 : row.checksum();
    }

    private void publish() {
        KeyPages.Row oldest = rows.first();
        usage = new Usage(
                rows.size(),
                rows.bytesAtMost(),
                weight,
                oldest == null ? Long.MAX_VALUE : oldest.expiresAt(),
                evicted,
                rows.isSettled());
    }

    /** Removes the keys that a command has released, and returns its other notices. */
    List<Object> release(List<Object> notices) {
        for (int i = 0; i < notices.size(); i++) {
            if (notices.get(i) instanceof ReleasedKeys released) {
                removeAll(released.keys());
                return notices.stream()
                        .filter(each -> !(each instanceof ReleasedKeys))
                        .toList();
            }
        }
        return notices;
    }

    private synchronized void removeAll(List<String> keys) {
        keys.forEach(this::remove);
        publish();
    }

    /** Postpones the expiry of every key by the given time, which may be negative. */
    synchronized void extend(long millis) {
        Iterable<byte[]> pages = rows.pages();
        rows = new KeyPages();
        weight = 0;
        checksum = 0;
        for (byte[] page : pages) {
            for (KeyPages.Row row : KeyPages.rowsOf(page)) {
                long expiresAt = row.expiresAt() + Math.min(millis, Long.MAX_VALUE - row.expiresAt());
                add(new KeyPages.Row(row.key(), row.hash(), expiresAt, row.stored()));
            }
        }
        publish();
    }

    /** Removes expired keys, oldest first, and stops at the first key that has not expired. */
    void sweep(long now) {
        if (usage.firstExpiry > now) {
            return;
        }
        synchronized (this) {
            for (KeyPages.Row oldest = rows.first();
                    oldest != null && oldest.expiresAt() <= now;
                    oldest = rows.first()) {
                subtract(rows.removeFirst());
            }
            publish();
        }
    }

    /**
     * Copies the table of idempotency keys and returns a function that serializes the copy into a snapshot. The
     * function may run on another thread while the table changes.
     */
    synchronized Consumer<Packer> freeze() {
        int count = rows.size();
        Iterable<byte[]> pages = rows.pages();
        return out -> {
            out.integer(count);
            pages.forEach(out::raw);
        };
    }

    /** Returns a table that omits the keys up to a log index. The cost depends only on the number of later keys. */
    synchronized IdempotencyKeys after(long cut) {
        KeyPages.Row oldest = rows.first();
        if (oldest == null || oldest.index() > cut) {
            return this;
        }
        IdempotencyKeys recent = new IdempotencyKeys(weightMax);
        long last = 0;
        for (KeyPages.Row row : rows.from(cut)) {
            if (row.index() <= cut) {
                last = row.index();
            } else {
                recent.add(row);
            }
        }
        recent.omitted = new OmittedKeys(oldest.index(), oldest.expiresAt(), last, checksum - recent.checksum);
        return recent;
    }

    /** Returns the keys that this table lacks, or null if it is whole. */
    @Nullable
    OmittedKeys omitted() {
        return omitted;
    }

    void readOmitted(Unpacker in) {
        omitted = OmittedKeys.read(in);
    }

    /** Returns whether this table equals the one from which {@link #after} has made {@code recent}. */
    boolean isOriginOf(IdempotencyKeys recent) {
        return checksum == Objects.requireNonNull(recent.omitted).checksum() + recent.checksum;
    }

    /**
     * Brings this table, which is that of a snapshot, up to the table from which {@link #after} has made {@code
     * recent}. The caller checks the outcome with {@link #isOriginOf}, because the snapshot may have been too old.
     */
    synchronized void continueWith(IdempotencyKeys recent) {
        OmittedKeys old = Objects.requireNonNull(recent.omitted);
        for (KeyPages.Row row = rows.last(); row != null && row.index() > old.last(); row = rows.last()) {
            remove(row.key());
        }
        KeyPages.Row oldest = rows.first();
        for (; oldest != null && oldest.index() < old.first(); oldest = rows.first()) {
            subtract(rows.removeFirst());
        }
        if (oldest != null && oldest.expiresAt() != old.firstExpiry()) {
            extend(old.firstExpiry() - oldest.expiresAt());
        }
        for (KeyPages.Row later : recent.rows.from(0)) {
            // A key may have expired and have been used again.
            remove(later.key());
            add(later);
        }
        publish();
    }

    /** Restores this table, which must be empty, from a snapshot. It omits the keys up to the index {@code cut}. */
    synchronized void read(Unpacker in, long cut) {
        long count = in.integer();
        long previous = Long.MIN_VALUE;
        for (long i = 0; i < count; i++) {
            KeyPages.Row row = KeyPages.Row.read(in);
            if (row.stored().index() <= previous || rows.find(row.key()) != null) {
                throw new IllegalStateException("an idempotency key occurs twice");
            }
            previous = row.stored().index();
            if (row.index() > cut) {
                add(row);
            } else {
                omitted = omitted == null ? OmittedKeys.of(row) : omitted.with(row);
            }
        }
        publish();
    }
}
