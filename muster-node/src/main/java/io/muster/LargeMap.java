package io.muster;

import java.lang.ref.WeakReference;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A hash map for large replicated state that a snapshot captures in constant time. Any other map is copied when a
 * snapshot starts, which blocks writes for tens of milliseconds per million entries.
 *
 * <p>The entries are spread over a fixed number of small maps, and {@link #freeze} copies none of them. While the
 * frozen view is being read, the first change to a small map copies it, unless the reader has already passed it. With a
 * million entries, each such copy has a few hundred.
 *
 * <p>Keys need {@code hashCode} and {@code equals} as for a {@link java.util.HashMap}; null is allowed. The iteration
 * order is the same on every replica, also after a restore, provided that the keys' hash codes are. This holds for
 * strings and numbers but not for enums. Below some ten thousand entries, prefer a {@code LinkedHashMap}.
 *
 * <p>Only one thread at a time may modify the map, as is the case in a replicated bean or a {@link StateMachine}.
 *
 * @param <K> type of keys
 * @param <V> type of values; only immutable values, such as records, can be saved while commands are applied
 */
public final class LargeMap<K extends @Nullable Object, V extends @Nullable Object> extends AbstractMap<K, V> {
    /**
     * The number of small hash maps over which the entries are spread. It is fixed, so that the iteration order depends
     * only on the sequence of changes to the map.
     */
    private static final int PARTS = 1 << 12;

    private static final int SHIFT = 32 - 12;
    private static final int VIEWS_MAX = 4;

    private final Set<Entry<K, V>> entries = new Entries();
    private final Set<K> keys = new Keys();
    private @Nullable Map<K, V>[] parts = empty();
    private int size;
    /**
     * The views that {@code freeze} has returned and that may still need a copy of a part. The references are weak, so
     * the copying stops once a view is no longer used.
     */
    private List<WeakReference<FrozenView<K, V>>> views = List.of();

    /**
     * The keys that have changed since the codec has set this field, or null. A key maps to true if it was added or
     * removed, and such keys are in the order of their last addition. The map drops a journal that has become useless.
     */
    @Nullable
    Map<K, Boolean> journal;

    /** Creates an empty map. */
    public LargeMap() {}

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <K extends @Nullable Object, V extends @Nullable Object> @Nullable Map<K, V>[] empty() {
        return new Map[PARTS];
    }

    private static int partOf(@Nullable Object key) {
        return key == null ? 0 : (key.hashCode() * 0x9E3779B9) >>> SHIFT;
    }

    /**
     * Returns a point-in-time view of this map without copying the entries up front. Adding, replacing or removing
     * entries later does not affect the view. Keys and values are shared, not copied.
     *
     * @return an immutable view, which at most one other thread may use; read it once and then drop the reference
     */
    public Map<K, V> freeze() {
        // Freezing counts as reading, so a snapshot and an export may do it at the same time.
        synchronized (entries) {
            return newView();
        }
    }

    private Map<K, V> newView() {
        List<WeakReference<FrozenView<K, V>>> open = new ArrayList<>();
        for (WeakReference<FrozenView<K, V>> each : views) {
            FrozenView<K, V> view = each.get();
            if (view != null && open.size() == VIEWS_MAX - 1) {
                view.keepAll();
            } else if (view != null && !view.isComplete()) {
                open.add(each);
            }
        }
        FrozenView<K, V> now = new FrozenView<>(parts, size);
        open.addFirst(new WeakReference<>(now));
        views = open;
        return now;
    }

    /** Gives each open view its copy of a part. Must be called before the part is modified. */
    private void beforeChange(int part) {
        for (int i = 0; i < views.size(); i++) {
            FrozenView<K, V> view = views.get(i).get();
            if (view != null) {
                view.keep(part);
            }
        }
    }

    /** Records a change in the journal. {@code moved} is true if the key was added or removed. */
    private void afterChange(K key, boolean moved) {
        Map<K, Boolean> keys = journal;
        if (keys == null) {
            return;
        }
        if (moved) {
            keys.remove(key);
        }
        keys.putIfAbsent(key, moved);
        if (keys.size() > size + PARTS) {
            journal = null;
        }
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        Map<K, V> part = parts[partOf(key)];
        return part != null && part.containsKey(key);
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        Map<K, V> part = parts[partOf(key)];
        return part == null ? null : part.get(key);
    }

    @Override
    public @Nullable V put(K key, V value) {
        int at = partOf(key);
        beforeChange(at);
        Map<K, V> part = parts[at];
        if (part == null) {
            part = new LinkedHashMap<>(4);
            parts[at] = part;
        }
        int before = part.size();
        V old = part.put(key, value);
        size += part.size() - before;
        afterChange(key, part.size() > before);
        return old;
    }

    @Override
    @SuppressWarnings({"unchecked", "NullAway"}) // the map contains the key
    public @Nullable V remove(@Nullable Object key) {
        int at = partOf(key);
        Map<K, V> part = parts[at];
        if (part == null || !part.containsKey(key)) {
            return null;
        }
        beforeChange(at);
        size--;
        afterChange((K) key, true);
        return part.remove(key);
    }

    @Override
    public void clear() {
        // A frozen view keeps the old parts, which no longer change.
        parts = empty();
        views = List.of();
        journal = null;
        size = 0;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return entries;
    }

    @Override
    public Set<K> keySet() {
        return keys;
    }

    /** The key set; overridden because the inherited one scans all keys to remove one. */
    private final class Keys extends AbstractSet<K> {
        @Override
        public int size() {
            return size;
        }

        @Override
        public boolean contains(@Nullable Object key) {
            return containsKey(key);
        }

        @Override
        public boolean remove(@Nullable Object key) {
            int before = size;
            LargeMap.this.remove(key);
            return size < before;
        }

        @Override
        public void clear() {
            LargeMap.this.clear();
        }

        @Override
        public Iterator<K> iterator() {
            Iterator<Entry<K, V>> walk = entries.iterator();
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return walk.hasNext();
                }

                @Override
                public K next() {
                    return walk.next().getKey();
                }

                @Override
                public void remove() {
                    walk.remove();
                }
            };
        }
    }

    /** The live view of all entries of this map, as returned by {@code entrySet}. */
    private final class Entries extends AbstractSet<Entry<K, V>> {
        @Override
        public int size() {
            return size;
        }

        @Override
        public boolean contains(@Nullable Object entry) {
            Map<K, V> part = entry instanceof Entry<?, ?> pair ? parts[partOf(pair.getKey())] : null;
            return part != null && part.entrySet().contains(entry);
        }

        @Override
        public boolean remove(@Nullable Object entry) {
            return entry instanceof Entry<?, ?> pair && contains(pair) && keys.remove(pair.getKey());
        }

        @Override
        public void clear() {
            LargeMap.this.clear();
        }

        @Override
        public Iterator<Entry<K, V>> iterator() {
            return new Walk();
        }
    }

    /**
     * An iterator over the entries of all the small maps that make up this map. Changes made through it do not affect a
     * view returned by {@code freeze}.
     */
    private final class Walk implements Iterator<Entry<K, V>> {
        private final @Nullable Map<K, V>[] walked = parts;
        private int next;
        private Iterator<Entry<K, V>> ahead = Collections.emptyIterator();
        /**
         * The iterator of the internal hash map that supplied the most recently returned entry; {@code remove} uses it.
         * It differs from {@code ahead} once {@code hasNext} has moved on to the next internal map.
         */
        private Iterator<Entry<K, V>> behind = ahead;

        private int part;
        private @Nullable Entry<K, V> last;

        @Override
        public boolean hasNext() {
            while (!ahead.hasNext() && next < PARTS) {
                Map<K, V> following = walked[next++];
                ahead = following == null ? ahead : following.entrySet().iterator();
            }
            return ahead.hasNext();
        }

        @Override
        public Entry<K, V> next() {
            check();
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            behind = ahead;
            part = next - 1;
            last = behind.next();
            return new Cell(part, last);
        }

        @SuppressWarnings("ReferenceEquality") // a change replaces the parts
        private void check() {
            if (walked != parts) {
                throw new ConcurrentModificationException("the map was cleared meanwhile");
            }
        }

        @Override
        public void remove() {
            check();
            beforeChange(part);
            behind.remove();
            size--;
            afterChange(Objects.requireNonNull(last).getKey(), true);
        }
    }

    private final class Cell implements Entry<K, V> {
        private final int part;
        private final Entry<K, V> entry;

        Cell(int part, Entry<K, V> entry) {
            this.part = part;
            this.entry = entry;
        }

        @Override
        public K getKey() {
            return entry.getKey();
        }

        @Override
        public V getValue() {
            return entry.getValue();
        }

        @Override
        public V setValue(V value) {
            beforeChange(part);
            afterChange(entry.getKey(), false);
            return entry.setValue(value);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return entry.equals(other);
        }

        @Override
        public int hashCode() {
            return entry.hashCode();
        }

        @Override
        public String toString() {
            return entry.toString();
        }
    }

    /**
     * An immutable view of the map as it was when {@code freeze} was called. Each partition of the map is copied once,
     * just before it is first modified or first read through this view. The view therefore never reads a partition
     * while it changes.
     */
    private static final class FrozenView<K extends @Nullable Object, V extends @Nullable Object>
            extends AbstractMap<K, V> {
        private final @Nullable Map<K, V>[] live;
        private final int size;
        /**
         * This view's copy of each partition of the map, as alternating keys and values; null for a partition that has
         * not been copied yet. Guarded by this view's monitor.
         */
        private final @Nullable Object[] @Nullable [] kept = new @Nullable Object[PARTS][];

        private int copied;

        FrozenView(@Nullable Map<K, V>[] live, int size) {
            this.live = live;
            this.size = size;
        }

        synchronized @Nullable Object[] keep(int part) {
            @Nullable Object[] known = kept[part];
            if (known == null) {
                known = copy(live[part]);
                kept[part] = known;
                copied++;
            }
            return known;
        }

        synchronized boolean isComplete() {
            return copied == PARTS;
        }

        void keepAll() {
            for (int part = 0; part < PARTS; part++) {
                keep(part);
            }
        }

        private static @Nullable Object[] copy(@Nullable Map<?, ?> part) {
            if (part == null) {
                return new @Nullable Object[0];
            }
            @Nullable Object[] copy = new @Nullable Object[2 * part.size()];
            int at = 0;
            for (Entry<?, ?> entry : part.entrySet()) {
                copy[at++] = entry.getKey();
                copy[at++] = entry.getValue();
            }
            return copy;
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public Set<Entry<K, V>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public int size() {
                    return size;
                }

                @Override
                public Iterator<Entry<K, V>> iterator() {
                    return new Reading<>(FrozenView.this);
                }
            };
        }
    }

    /** An iterator over the entries that the map held when it was captured for a snapshot. */
    private static final class Reading<K extends @Nullable Object, V extends @Nullable Object>
            implements Iterator<Entry<K, V>> {
        private final FrozenView<K, V> frozenView;
        private int next;
        private @Nullable Object[] part = new @Nullable Object[0];
        private int at;

        Reading(FrozenView<K, V> frozenView) {
            this.frozenView = frozenView;
        }

        @Override
        public boolean hasNext() {
            while (at == part.length && next < PARTS) {
                part = frozenView.keep(next++);
                at = 0;
            }
            return at < part.length;
        }

        @Override
        @SuppressWarnings({"unchecked", "NullAway"}) // they were copied from a map of these types, with its nulls
        public Entry<K, V> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Entry<K, V> entry = new SimpleImmutableEntry<>((K) part[at], (V) part[at + 1]);
            at += 2;
            return entry;
        }
    }
}
