package io.muster.apply.keys;

import io.muster.apply.entry.Applied;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.Stored;
import io.muster.apply.handler.HandlerTraits;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.platform.Sha256;
import io.muster.spi.CommandHandler;
import java.security.MessageDigest;
import java.time.Duration;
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
 * <p>The window starts at the first application. An expired key is treated as unused. When the leader asks for it, the
 * oldest results shrink to {@link KeyReceipts}. Only the applier changes the table. Any thread may call the public
 * methods.
 */
public final class IdempotencyKeys {
    /** The log time for which a result never shrinks. It is part of the data format. */
    public static final Duration RESULT_AGE_MIN = Duration.ofMinutes(10);

    /** The part of a table's results that counts as old if its oldest result is, whatever the estimate says. */
    private static final int OLD_PART_MIN = 8;

    /** The part of a key's weight that does not depend on its text and result. */
    private static final int OVERHEAD = 160;

    private static final byte[] NO_RESULT = new byte[0];

    private final long weightMax;
    private final CommandHandler handler;
    private volatile KeyRows rows = new KeyRows(0);
    private KeyReceipts receipts = new KeyReceipts();
    private KeyReceipts.Size ofReceipts = receipts.sizeAt(Long.MIN_VALUE);
    private volatile boolean supportsReceipts;
    private volatile Usage usage = new Usage(0, 0, 0, Long.MAX_VALUE, 0, true, 0, Long.MAX_VALUE);
    private long weight;
    private long evicted;
    private long checksum;
    // Not null while this table holds only the recent keys, for the base of a switch.
    private @Nullable OmittedKeys omitted;
    private @Nullable MessageDigest sha256;

    /**
     * The size of a table.
     *
     * @param keys the number of keys that have their results
     * @param bytes the heap that they and the receipts take, at most
     * @param weight what counts against {@link ApplyLimits#keyBytes()}; its formula is part of the data format
     * @param firstExpiry the log time at which the oldest key expires
     * @param evicted how many keys were dropped within their window since the table was created or loaded
     * @param exact false if {@code bytes} counts the newest pages as if they were not compressed
     * @param receipts the number of keys whose results have shrunk
     * @param nextExpiry the expiry of the oldest result that shrinking has not visited, or {@link Long#MAX_VALUE}
     */
    public record Usage(
            int keys,
            long bytes,
            long weight,
            long firstExpiry,
            long evicted,
            boolean exact,
            long receipts,
            long nextExpiry) {
        /** Returns the age in milliseconds of the oldest result that shrinking has not visited, or 0. */
        public long oldestResultAge(long now, long window) {
            return nextExpiry == Long.MAX_VALUE ? 0 : Math.clamp(later(now, window) - nextExpiry, 0, window);
        }

        /** Returns whether the oldest result that shrinking has not visited is old enough for it. */
        public boolean hasOldResult(long now, long window) {
            return nextExpiry != Long.MAX_VALUE && isOld(nextExpiry, now, window);
        }
    }

    /**
     * The estimated heap bytes of the keys that have not expired.
     *
     * @param own those that never shrink
     * @param recent those whose results are too young to shrink
     * @param old those that can shrink now
     * @param receipts those that have shrunk
     */
    public record Parts(long own, long recent, long old, long receipts) {
        static final Parts NONE = new Parts(0, 0, 0, 0);

        Parts plus(Parts other) {
            return new Parts(own + other.own, recent + other.recent, old + other.old, receipts + other.receipts);
        }
    }

    public IdempotencyKeys(ApplyLimits limits, CommandHandler handler) {
        this(limits.keyBytes(), handler);
    }

    private IdempotencyKeys(long weightMax, CommandHandler handler) {
        this.handler = handler;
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
            long bytes = rows.bytesAt(now) + receipts.sizeAt(now).bytes();
            publish();
            return bytes;
        }
    }

    /** Divides {@link #bytesAt} by what can shrink, given the window of the keys. */
    synchronized Parts partsAt(long now, long window) {
        long shrinkable = rows.shrinkableBytesAt(now);
        long recent = rows.shrinkableBytesAt(later(now, Math.max(0, window - RESULT_AGE_MIN.toMillis())));
        // The estimate counts whole pages, and takes the keys of a longer window for recent ones.
        long old = Math.max(shrinkable - recent, usage.hasOldResult(now, window) ? shrinkable / OLD_PART_MIN : 0);
        return new Parts(
                rows.bytesAt(now) - shrinkable,
                shrinkable - old,
                old,
                receipts.sizeAt(now).bytes());
    }

    /**
     * Returns whether a result is old enough to shrink. A row stores only its expiry, so its age derives from the
     * present window. A negative age means that the window has been shortened since, and must not block later rows.
     */
    private static boolean isOld(long expiresAt, long now, long window) {
        return Math.abs(later(now, window) - expiresAt) >= RESULT_AGE_MIN.toMillis();
    }

    /** Adds a duration, which may be negative, to a time without overflow. */
    static long later(long time, long millis) {
        return millis > 0 && time > Long.MAX_VALUE - millis ? Long.MAX_VALUE : time + millis;
    }

    /** Returns the expiry times of the results up to a log index. The applier does not wait for the scan. */
    public LongSummaryStatistics expiriesUpTo(long index) {
        List<Iterable<byte[]>> pages;
        synchronized (this) {
            pages = rows.pages();
        }
        LongSummaryStatistics expiries = new LongSummaryStatistics();
        KeyRows.forEach(pages, row -> {
            if (row.index() <= index) {
                expiries.accept(row.expiresAt());
            }
        });
        return expiries;
    }

    /** Returns the expiry times of the blocks that hold receipts of writes up to a log index. */
    public synchronized LongSummaryStatistics receiptExpiriesUpTo(long index) {
        return receipts.headers().stream()
                .filter(block -> block.first() <= index)
                .mapToLong(ReceiptBlock.Header::expiresAt)
                .summaryStatistics();
    }

    /** Returns whether a key is stored, with its result or as a receipt. */
    public synchronized boolean contains(String key) {
        return rows.find(key) != null || hasReceipt(key, Long.MIN_VALUE);
    }

    /** Muster's own keys have no receipts, so a collision of hashes must not refuse one. */
    private boolean hasReceipt(String key, long now) {
        return ofReceipts.count() > 0 && !KeyPages.isOwn(key) && receipts.contains(key, now);
    }

    /** Returns whether an entry has pinned a key or asked for shrinking, which shows that all members support both. */
    public boolean supportsReceipts() {
        return supportsReceipts;
    }

    private static long weight(KeyPages.Row row) {
        return weight(row.key(), row.stored());
    }

    public static long weight(String key, Stored stored) {
        return OVERHEAD + 2L * key.length() + stored.bytes();
    }

    /**
     * Returns the first 16 bytes of a command's SHA-256 hash. The hash reveals when an idempotency key is reused for a
     * different command.
     */
    public byte[] hash(byte[] command) {
        sha256 = sha256 == null ? Sha256.newDigest() : sha256;
        return Arrays.copyOf(sha256.digest(command), 16);
    }

    /**
     * Returns the stored result for a key, a conflict if the key was used for a different command, the answer of its
     * receipt, or null if the key is unused. {@code index} is the log index of the current command.
     */
    public synchronized @Nullable Stored answer(String key, byte[] hash, long index, long now) {
        KeyPages.Row row = rows.find(key);
        if (row == null || row.expiresAt() <= now) {
            return hasReceipt(key, now) ? new Stored(Applied.Kind.ALREADY_APPLIED, index, NO_RESULT) : null;
        }
        return Arrays.equals(row.hash(), hash) ? row.stored() : new Stored(Applied.Kind.KEY_CONFLICT, index, NO_RESULT);
    }

    /** Like {@link #answer}, whatever the command of the key was. */
    public synchronized @Nullable Stored result(String key, long now) {
        KeyPages.Row row = rows.find(key);
        if (row == null || row.expiresAt() <= now) {
            return hasReceipt(key, now) ? new Stored(Applied.Kind.ALREADY_APPLIED, 0, NO_RESULT) : null;
        }
        return row.stored();
    }

    public synchronized void keep(
            Envelope.Key key, byte[] hash, Stored stored, long now, boolean grows, boolean pinned) {
        if (pinned) {
            supportsReceipts = true;
        }
        // The table can exceed its byte limit only if an earlier entry was flagged as growing.
        long limit = weight <= weightMax ? weightMax : key.max() == Envelope.Key.NO_EVICTION ? Long.MAX_VALUE : weight;
        remove(key.value());
        add(new KeyPages.Row(key.value(), hash, later(now, key.windowMillis()), stored, pinned));
        while (rows.size() > key.max() || (!grows && weight > limit && rows.size() > 1)) {
            KeyPages.Row oldest = Objects.requireNonNull(rows.first());
            evicted += oldest.expiresAt() > now ? 1 : 0;
            subtract(rows.removeFirst());
        }
        publish();
    }

    /**
     * Replaces the oldest results by receipts, on behalf of the entry at {@code index}. It stops at a recent result, or
     * once it has visited rows of the given weight.
     */
    public synchronized void shrink(long wanted, long window, long index, long now) {
        supportsReceipts = true;
        long done = 0;
        for (KeyPages.Row row = rows.next();
                row != null && done < wanted && isOld(row.expiresAt(), now, window);
                row = rows.next()) {
            done += weight(row);
            if (visit(row) && row.expiresAt() > now) {
                receipts.add(row, Math.max(window, row.expiresAt() - now), index);
            }
        }
        publishReceipts();
    }

    /** Removes the next row and returns true, or sets it aside if it must keep its result. */
    private boolean visit(KeyPages.Row next) {
        boolean stays = !next.mayShrink()
                || HandlerTraits.of(handler).service().isRefusal(next.stored().result());
        rows.visit(stays);
        subtract(stays ? null : next);
        return !stays;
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

    private void publishReceipts() {
        ofReceipts = receipts.sizeAt(Long.MIN_VALUE);
        publish();
    }

    private void publish() {
        KeyPages.Row oldest = rows.first();
        KeyPages.Row next = rows.next();
        usage = new Usage(
                rows.size(),
                rows.bytesAtMost() + ofReceipts.bytes(),
                weight,
                Math.min(oldest == null ? Long.MAX_VALUE : oldest.expiresAt(), ofReceipts.firstExpiry()),
                evicted,
                rows.isSettled(),
                ofReceipts.count(),
                next == null ? Long.MAX_VALUE : next.expiresAt());
    }

    /** Removes the keys that a command has released, and returns its other notices. */
    public List<Object> release(List<Object> notices) {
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
    public synchronized void extend(long millis) {
        List<Iterable<byte[]>> pages = rows.pages();
        rows = new KeyRows(rows.visited());
        weight = 0;
        checksum = 0;
        KeyRows.forEach(
                pages,
                row -> add(new KeyPages.Row(
                        row.key(), row.hash(), later(row.expiresAt(), millis), row.stored(), row.pinned())));
        receipts.extend(millis);
        publishReceipts();
    }

    /** Removes expired keys, oldest first, and stops at the first key that has not expired. */
    public void sweep(long now) {
        if (usage.firstExpiry > now) {
            return;
        }
        synchronized (this) {
            for (KeyPages.Row oldest = rows.first();
                    oldest != null && oldest.expiresAt() <= now;
                    oldest = rows.first()) {
                subtract(rows.removeFirst());
            }
            if (ofReceipts.firstExpiry() <= now) {
                receipts.sweep(now);
                ofReceipts = receipts.sizeAt(Long.MIN_VALUE);
            }
            publish();
        }
    }

    /**
     * Copies the table of idempotency keys and returns a function that serializes the copy into a snapshot. The
     * function may run on another thread while the table changes.
     */
    public synchronized Consumer<Packer> freeze() {
        int count = rows.size();
        List<Iterable<byte[]>> pages = rows.pages();
        return out -> {
            out.integer(count);
            pages.forEach(part -> part.forEach(out::raw));
        };
    }

    /** Like {@link #freeze}, for the receipts. Returns null while older versions can still read this table. */
    public synchronized @Nullable Consumer<Packer> freezeReceipts() {
        if (!supportsReceipts) {
            return null;
        }
        long visited = rows.visited();
        KeyReceipts frozen = receipts.copyAfter(0);
        return out -> {
            out.integer(visited);
            frozen.write(out);
        };
    }

    /** Restores the receipts before {@link #read}. It omits the blocks that have not changed after {@code cut}. */
    public synchronized void readReceipts(Unpacker in, long cut) {
        supportsReceipts = true;
        rows.resumeAfter(in.integer());
        receipts = KeyReceipts.read(in, cut);
        publishReceipts();
    }

    /** Returns a table that omits the keys up to a log index. The cost depends only on the number of later keys. */
    public synchronized IdempotencyKeys after(long cut) {
        KeyPages.Row oldest = rows.first();
        KeyReceipts laterReceipts = receipts.copyAfter(cut);
        boolean hasOldRows = oldest != null && oldest.index() <= cut;
        if (!hasOldRows && laterReceipts.omittedUpTo() == 0) {
            return this;
        }
        IdempotencyKeys recent = new IdempotencyKeys(weightMax, handler);
        recent.supportsReceipts = supportsReceipts;
        recent.receipts = laterReceipts;
        recent.rows.resumeAfter(rows.visited());
        long[] last = {0};
        rows.forEachFrom(cut, row -> {
            if (row.index() <= cut) {
                last[0] = row.index();
            } else {
                recent.add(row);
            }
        });
        recent.omitted = oldest != null && hasOldRows
                ? new OmittedKeys(oldest.index(), oldest.expiresAt(), last[0], checksum - recent.checksum)
                : OmittedKeys.NONE;
        return recent;
    }

    /** Returns the least index of a snapshot with the keys that this table lacks, or 0 if it is whole. */
    public synchronized long omittedUpTo() {
        return omitted == null ? 0 : Math.max(omitted.last(), receipts.omittedUpTo());
    }

    /** Returns the keys that this table lacks, or null if it is whole. */
    @Nullable
    public OmittedKeys omitted() {
        return omitted;
    }

    public void readOmitted(Unpacker in) {
        omitted = OmittedKeys.read(in);
    }

    /** Returns whether this table equals the one from which {@link #after} has made {@code recent}. */
    public synchronized boolean isOriginOf(IdempotencyKeys recent) {
        return checksum == Objects.requireNonNull(recent.omitted).checksum() + recent.checksum
                && receipts.headers().equals(recent.receipts.headers());
    }

    /**
     * Brings this table, which is that of a snapshot, up to the table from which {@link #after} has made {@code
     * recent}. The caller checks the outcome with {@link #isOriginOf}, because the snapshot may have been too old.
     */
    public synchronized void continueWith(IdempotencyKeys recent) {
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
        for (KeyPages.Row row = rows.next(); row != null && row.index() <= recent.rows.visited(); row = rows.next()) {
            visit(row);
        }
        rows.resumeAfter(recent.rows.visited());
        recent.rows.forEachFrom(0, later -> {
            // A key may have expired and have been used again.
            remove(later.key());
            add(later);
        });
        supportsReceipts = recent.supportsReceipts;
        receipts = recent.receipts.completedBy(receipts);
        publishReceipts();
    }

    /** Restores this table, which must be empty, from a snapshot. It omits the keys up to the index {@code cut}. */
    public synchronized void read(Unpacker in, long cut) {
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
        omitted = omitted == null && receipts.omittedUpTo() > 0 ? OmittedKeys.NONE : omitted;
        publish();
    }
}
