package io.muster.apply.keys;

import io.muster.apply.entry.Applied;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.Stored;
import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the idempotency keys of a group in order of arrival. The rows are packed into small byte arrays (pages) in the
 * snapshot encoding. This class is not thread-safe.
 */
public final class KeyPages {

    private static final int SLOTS_MIN = 16;
    private static final int ROW_OVERHEAD = 48;
    private static final int PAGE_BITS = 32;
    private static final long PAGE_MASK = (1L << PAGE_BITS) - 1;

    /** The beginnings of Muster's own keys. Earlier versions have stored such keys without pinning them. */
    private static final List<String> OWN_PREFIXES =
            List.of("outbox/", "muster-import/", "muster-admin/", "muster-schedule:", "muster-trigger:");

    /**
     * An idempotency key with its expiry time, and the hash and result of the command that first used the key.
     *
     * @param pinned whether its entry had the mark of {@link Envelope#markPinned}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Row(String key, byte[] hash, long expiresAt, Stored stored, boolean pinned) {
        static Row read(Unpacker in) {
            boolean pinned = in.nil();
            return new Row(in.string(), in.binary(), in.integer(), Stored.read(in), pinned);
        }

        /** Returns whether a receipt may replace this row. One for a rejected command would say that it was applied. */
        boolean mayShrink() {
            return !pinned && stored.kind() == Applied.Kind.RESULT && !isOwn(key);
        }

        void write(Packer out) {
            if (pinned) {
                out.nil();
            }
            out.string(key);
            out.binary(hash);
            out.integer(expiresAt);
            stored.write(out);
        }

        long index() {
            return stored.index();
        }

        /** Returns a hash of this row. The index stands for the key and the command. */
        long checksum() {
            return Digests.then(Digests.then(Digests.of(stored.result()), index()), expiresAt);
        }
    }

    /** Where a row is: its slot, and its range in the slot's page. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Place(Row row, int slot, byte[] page, int from, int to) {}

    private final PageList pages = new PageList(Thread::startVirtualThread);
    /** The hash seed, which keeps clients from choosing their keys' slots. No result depends on it. */
    private final long seed = System.identityHashCode(pages);
    /**
     * A hash table with linear probing. A slot holds a key's tag in its upper half and the low bits of the page number
     * in its lower half, or 0 if it is empty.
     */
    private long[] slots = new long[SLOTS_MIN];

    private int size;
    private @Nullable Row first;
    private int firstLength;

    // A write looks its key up, removes an expired row and adds a new one.
    private @Nullable String taggedKey;
    private long lastTag;

    /** Returns whether a key is one of Muster's own by its text. This rule is part of the data format. */
    static boolean isOwn(String key) {
        for (String prefix : OWN_PREFIXES) {
            if (key.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    int size() {
        return size;
    }

    /** Returns the heap that the rows take. */
    long bytes() {
        return size == 0 ? 0 : pages.bytes() + (long) Long.BYTES * slots.length;
    }

    /** Returns an upper bound of {@link #bytes}, without compressing anything. */
    long bytesAtMost() {
        return size == 0 ? 0 : pages.bytesAtMost() + (long) Long.BYTES * slots.length;
    }

    /** See {@link PageList#allow}. */
    void allow(long bytes) {
        pages.allow(bytes);
    }

    /** Returns whether {@link #bytesAtMost} is exact. */
    boolean isSettled() {
        return pages.isSettled();
    }

    /** Returns the pages, the oldest first. Any thread may read them later, but must not modify them. */
    Iterable<byte[]> pages() {
        return pages.freeze();
    }

    @Nullable
    Row first() {
        if (first == null && size > 0) {
            Unpacker in = new Unpacker(pages.get(pages.first()));
            first = Row.read(in);
            firstLength = (int) in.position();
        }
        return first;
    }

    /** Returns the rows from the last page that begins at or before a log index, or else all rows. */
    Iterable<Row> from(long index) {
        long start = pages.end();
        while (start > pages.first()) {
            byte[] page = pages.get(--start);
            if (page.length > 0 && Row.read(new Unpacker(page)).index() <= index) {
                break;
            }
        }
        long firstPage = start;
        return () -> LongStream.range(firstPage, pages.end())
                .mapToObj(pages::get)
                .flatMap(page -> rowsOf(page).stream())
                .iterator();
    }

    @Nullable
    Row last() {
        return size == 0 ? null : rowsOf(pages.get(pages.end() - 1)).getLast();
    }

    static List<Row> rowsOf(byte[] page) {
        List<Row> rows = new ArrayList<>();
        for (Unpacker in = new Unpacker(page); !in.isAtEnd(); ) {
            rows.add(Row.read(in));
        }
        return rows;
    }

    /** Estimates the heap of the rows that have not expired at {@code now}. */
    long bytesAt(long now) {
        Row oldest = first();
        return oldest == null || oldest.expiresAt > now ? bytes() : bytes() - expiredBytes(now);
    }

    /** Estimates the heap of the oldest pages whose rows have all expired. */
    long expiredBytes(long now) {
        // A binary search suffices, because keys expire roughly in order of arrival.
        long low = pages.first();
        long high = pages.end();
        while (low < high) {
            long middle = (low + high) / 2;
            long number = middle;
            while (pages.get(number).length == 0) {
                number++;
            }
            if (Row.read(new Unpacker(pages.get(number))).expiresAt > now) {
                high = middle;
            } else {
                low = number + 1;
            }
        }
        if (low >= pages.end() || low == pages.first()) {
            return low >= pages.end() ? bytes() : 0;
        }
        long whole = rowsOf(pages.get(low - 1)).getLast().expiresAt > now ? low - 1 : low;
        return bytes() * (whole - pages.first()) / (pages.end() - pages.first());
    }

    @Nullable
    Row find(String key) {
        Place place = locate(key);
        return place == null ? null : place.row;
    }

    /** Adds the newest row. Its key must be absent. */
    void add(Row row) {
        Packer out = new Packer(ROW_OVERHEAD + row.key.length() + row.stored.result().length);
        row.write(out);
        long number = pages.append(out.toByteArray());
        if (++size > slots.length / 4 * 3) {
            resize(2 * slots.length);
        }
        occupy(tag(row.key) | (number & PAGE_MASK));
    }

    /** Removes the oldest row, which must exist, without decoding it again. */
    Row removeFirst() {
        Row row = Objects.requireNonNull(first());
        long value = tag(row.key) | (pages.first() & PAGE_MASK);
        int slot = home(value);
        while (slots[slot] != value) {
            slot = next(slot);
        }
        return remove(new Place(row, slot, pages.get(pages.first()), 0, firstLength));
    }

    /** Removes a key, and returns its row if it had one. */
    @Nullable
    Row remove(String key) {
        Place place = locate(key);
        return place == null ? null : remove(place);
    }

    private Row remove(Place place) {
        byte[] page = place.page;
        byte[] rest = Arrays.copyOf(page, page.length - (place.to - place.from));
        System.arraycopy(page, place.to, rest, place.from, page.length - place.to);
        pages.set(pageOf(place.slot), rest);
        first = null;
        vacate(place.slot);
        if (--size < slots.length / 8 && slots.length > SLOTS_MIN) {
            resize(slots.length / 2);
        }
        return place.row;
    }

    private @Nullable Place locate(String key) {
        long tag = tag(key);
        for (int slot = home(tag); slots[slot] != 0; slot = next(slot)) {
            if ((slots[slot] & ~PAGE_MASK) != tag) {
                continue;
            }
            byte[] page = pages.get(pageOf(slot));
            Unpacker in = new Unpacker(page);
            while (!in.isAtEnd()) {
                int from = (int) in.position();
                Row row = Row.read(in);
                if (row.key.equals(key)) {
                    return new Place(row, slot, page, from, (int) in.position());
                }
            }
        }
        return null;
    }

    private long pageOf(int slot) {
        return pages.first() + ((slots[slot] - pages.first()) & PAGE_MASK);
    }

    /** Returns a key's tag: 31 bits of its hash in the upper half, plus the sign bit so that a slot is never 0. */
    @SuppressWarnings("ReferenceEquality") // a miss only costs the hash
    private long tag(String key) {
        if (key != taggedKey) {
            taggedKey = key;
            lastTag = computeTag(key);
        }
        return lastTag;
    }

    private long computeTag(String key) {
        long hash = Digests.mix(seed);
        long word = 0;
        for (int i = 0; i < key.length(); i++) {
            word = word << Character.SIZE | key.charAt(i);
            // Mixing is the cost, so it takes four characters at a time.
            hash = i % 4 == 3 ? Digests.then(hash, word) : hash;
        }
        return (Digests.then(hash + key.length(), word) & ~PAGE_MASK) | Long.MIN_VALUE;
    }

    private int home(long value) {
        return (int) (value >>> PAGE_BITS) & (slots.length - 1);
    }

    private int next(int slot) {
        return (slot + 1) & (slots.length - 1);
    }

    private void occupy(long value) {
        int slot = home(value);
        while (slots[slot] != 0) {
            slot = next(slot);
        }
        slots[slot] = value;
    }

    /** Empties a slot and reinserts the values that follow it, because a lookup stops at an empty slot. */
    private void vacate(int gap) {
        slots[gap] = 0;
        for (int slot = next(gap); slots[slot] != 0; slot = next(slot)) {
            long value = slots[slot];
            slots[slot] = 0;
            occupy(value);
        }
    }

    private void resize(int length) {
        long[] old = slots;
        slots = new long[length];
        for (long value : old) {
            if (value != 0) {
                occupy(value);
            }
        }
    }
}
