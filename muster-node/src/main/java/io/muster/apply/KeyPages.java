package io.muster.apply;

import io.muster.codec.Packer;
import io.muster.codec.Unpacker;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency keys of a group in the order of their arrival, packed into small arrays in the form of a snapshot.
 * A page is replaced and never changed, so a snapshot can share it. This class is not thread-safe.
 */
final class KeyPages {
    private static final int PAGE_BYTES = 2048;
    /** The heap of a page's array header, tree node and number. */
    private static final int PAGE_OVERHEAD = 84;

    private static final int SLOTS_MIN = 16;
    private static final int PAGE_BITS = 40;
    private static final long PAGE_MASK = (1L << PAGE_BITS) - 1;

    /** An idempotency key with its expiry time, and the hash and result of the command that first used the key. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Row(String key, byte[] hash, long expiresAt, Stored stored) {
        static Row read(Unpacker in) {
            return new Row(in.string(), in.binary(), in.integer(), Stored.read(in));
        }

        void write(Packer out) {
            out.string(key);
            out.binary(hash);
            out.integer(expiresAt);
            stored.write(out);
        }
    }

    /** Where a row is: its slot, and its range in the slot's page. */
    private record Place(Row row, int slot, int from, int to) {}

    private final TreeMap<Long, byte[]> pages = new TreeMap<>();
    /** Clients choose the keys, and must not be able to choose their slots. No result depends on this number. */
    private final long seed = System.identityHashCode(pages);
    /** A hash table with linear probing. A slot has 24 bits of a key's hash above its page's number, or is 0. */
    private long[] slots = new long[SLOTS_MIN];

    private int size;
    private long pageBytes;

    int size() {
        return size;
    }

    /** Returns the heap that the rows take. */
    long bytes() {
        return size == 0 ? 0 : pageBytes + (long) PAGE_OVERHEAD * pages.size() + (long) Long.BYTES * slots.length;
    }

    /** Returns the pages, the oldest first. The caller must not modify them. */
    List<byte[]> pages() {
        return List.copyOf(pages.values());
    }

    @Nullable
    Row first() {
        return size == 0 ? null : Row.read(new Unpacker(pages.firstEntry().getValue()));
    }

    /** Estimates the heap of the oldest pages whose rows have all expired. */
    long expiredBytes(long now) {
        long expired = 0;
        long previous = 0;
        for (byte[] page : pages.values()) {
            if (Row.read(new Unpacker(page)).expiresAt > now) {
                return (long) ((double) bytes() * expired / pageBytes);
            }
            expired += previous;
            previous = page.length;
        }
        return bytes();
    }

    @Nullable
    Row find(String key) {
        Place place = locate(key);
        return place == null ? null : place.row;
    }

    /** Adds the newest row. Its key must be absent. */
    void add(Row row) {
        Packer out = new Packer();
        row.write(out);
        byte[] packed = out.toByteArray();
        Map.Entry<Long, byte[]> last = pages.lastEntry();
        long number = last == null ? 1 : last.getKey() + 1;
        pageBytes += packed.length;
        if (last != null && last.getValue().length + packed.length <= PAGE_BYTES) {
            byte[] longer = Arrays.copyOf(last.getValue(), last.getValue().length + packed.length);
            System.arraycopy(packed, 0, longer, last.getValue().length, packed.length);
            packed = longer;
            number = last.getKey();
        }
        pages.put(number, packed);
        if (++size > slots.length / 4 * 3) {
            resize(2 * slots.length);
        }
        occupy(tag(row.key) | number);
    }

    /** Removes a key, and returns its row if it had one. */
    @Nullable
    Row remove(String key) {
        Place place = locate(key);
        if (place == null) {
            return null;
        }
        long number = slots[place.slot] & PAGE_MASK;
        byte[] page = Objects.requireNonNull(pages.get(number));
        byte[] rest = Arrays.copyOf(page, page.length - (place.to - place.from));
        System.arraycopy(page, place.to, rest, place.from, page.length - place.to);
        if (rest.length == 0) {
            pages.remove(number);
        } else {
            pages.put(number, rest);
        }
        pageBytes -= place.to - place.from;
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
            Unpacker in = new Unpacker(Objects.requireNonNull(pages.get(slots[slot] & PAGE_MASK)));
            while (!in.isAtEnd()) {
                int from = (int) in.position();
                Row row = Row.read(in);
                if (row.key.equals(key)) {
                    return new Place(row, slot, from, (int) in.position());
                }
            }
        }
        return null;
    }

    private long tag(String key) {
        long hash = Fingerprint.mix(seed);
        for (int i = 0; i < key.length(); i++) {
            hash = Fingerprint.then(hash, key.charAt(i));
        }
        return hash & ~PAGE_MASK;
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

    /** A lookup stops at an empty slot, so the values behind the new gap are placed again. */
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
