package io.muster.service.collection.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Counter;
import io.muster.service.internal.Table;
import io.muster.service.internal.Tables;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

/**
 * The versions at which callers have last removed keys, so that a load that began earlier stores nothing. It records
 * only after {@link #begin}, so entries of earlier releases replay as before.
 *
 * <p>It keeps the latest removals by the hash of their keys. An older one counts for its whole collection, as a
 * {@code clear} does. A version may therefore be too high, which costs a load, but it is never too low.
 */
final class Removals {
    static final int KEYS_MAX = 10_000;

    /** The collections share this many rows, by the hash of their names. Their sweeps have as many. */
    private static final int SLOTS = 4096;

    private final Table<Long, Removal> ofKeys;
    private final Table<Integer, Long> ofCollections;
    private final Counter latest;
    private final NavigableSet<Age> ages =
            new TreeSet<>(Comparator.comparingLong(Age::version).thenComparingLong(Age::hash));

    record Removal(long version, int slot) {}

    private record Age(long version, long hash) {}

    Removals(Tables tables) {
        ofKeys = tables.table("removed-keys", Long.class, Removal.class);
        ofCollections = tables.table("removed-collections", Integer.class, Long.class);
        latest = tables.counter("last-removal");
        ofKeys.index((hash, before, after) -> {
            if (before != null) {
                ages.remove(new Age(before.version(), hash));
            }
            if (after != null) {
                ages.add(new Age(after.version(), hash));
            }
        });
    }

    void begin(long version) {
        if (latest.value() == 0) {
            latest.set(version);
        }
    }

    /** Returns a version that no removal so far exceeds and every later one does, or 0 before {@link #begin}. */
    long latest() {
        return latest.value();
    }

    void add(String name, Bytes key, long version) {
        if (latest.value() == 0) {
            return;
        }
        latest.set(version);
        ofKeys.put(hash(name, key), new Removal(version, slot(name)));
        if (ofKeys.size() > KEYS_MAX) {
            Removal oldest = Objects.requireNonNull(ofKeys.remove(ages.first().hash()));
            ofCollections.put(oldest.slot(), Math.max(oldest.version(), ofSlot(oldest.slot())));
        }
    }

    void addAll(String name, long version) {
        addToSlot(slot(name), version);
    }

    /** Records a removal by value, which may concern any key. */
    void addSweep(String name, long version) {
        addToSlot(SLOTS + slot(name), version);
    }

    private void addToSlot(int slot, long version) {
        if (latest.value() != 0) {
            latest.set(version);
            ofCollections.put(slot, version);
        }
    }

    /** Returns the version of the last removal of a key, or 0. {@code sweeps} tells whether a sweep counts. */
    long last(String name, Bytes key, boolean sweeps) {
        Removal own = ofKeys.size() == 0 ? null : ofKeys.find(hash(name, key));
        long removed = Math.max(own == null ? 0 : own.version(), ofSlot(slot(name)));
        return sweeps ? Math.max(removed, ofSlot(SLOTS + slot(name))) : removed;
    }

    private long ofSlot(int slot) {
        return Objects.requireNonNullElse(ofCollections.find(slot), 0L);
    }

    private static int slot(String name) {
        return Math.floorMod(name.hashCode(), SLOTS);
    }

    private static long hash(String name, Bytes key) {
        return 31 * Bytes.hash64(name.getBytes(StandardCharsets.UTF_8)) + Bytes.hash64(key.array());
    }
}
