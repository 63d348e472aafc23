package io.muster.codec.state;

import io.muster.LargeMap;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.ContainerForms;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.NoteReader;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.SharedValues;
import io.muster.codec.shape.Tracker;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A frozen view of a map with immutable keys and values, and the changes that the map has had since. A {@link LargeMap}
 * records them in a journal. Any other map is compared with its view, by the identity of keys and values.
 *
 * <pre>
 * patch = [int size afterwards, [removed key, ...], {key: value, ...}]
 * </pre>
 *
 * <p>A key that has moved is removed and put again, so a patch keeps the order of insertion. Confined to the thread
 * that modifies the map, except for {@link #frozen}.
 */
@SuppressWarnings("ReferenceEquality") // an identical immutable value is an unchanged one
final class MapChanges {
    private static final VarHandle JOURNAL = journalHandle();
    private static final byte[] PATCH = {(byte) 0x93};
    private static final Set<Class<?>> COMPARED = Set.of(
            HashMap.class, LinkedHashMap.class, TreeMap.class, ConcurrentHashMap.class, ConcurrentSkipListMap.class);

    private final MapShape shape;
    private final Map<Object, Object> live;
    private final Map<Object, Object> frozen;
    private final Map<Object, Boolean> journal = new LinkedHashMap<>();

    private MapChanges(MapShape shape, Map<Object, Object> live) {
        this.shape = shape;
        this.live = live;
        this.frozen = MapShape.freeze(live);
        if (live instanceof LargeMap<?, ?> large) {
            JOURNAL.set(large, journal);
        }
    }

    /** Returns a handle for the field {@code LargeMap.journal}, which is not public because it is not API. */
    private static VarHandle journalHandle() {
        try {
            return MethodHandles.privateLookupIn(LargeMap.class, MethodHandles.lookup())
                    .findVarHandle(LargeMap.class, "journal", Map.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("LargeMap has no journal", e);
        }
    }

    /**
     * Starts tracking the changes of a map that {@link #isPatchable}. Returns null unless the map has many entries, all
     * immutable.
     */
    @SuppressWarnings("unchecked") // the value has the type of the shape
    static @Nullable MapChanges follow(Shape<?> shape, Map<?, ?> value) {
        return shape instanceof MapShape map
                        && map.key().isPlain()
                        && map.inner().isPlain()
                        && value.size() >= Packer.DEFERRED_MIN
                ? new MapChanges(map, (Map<Object, Object>) value)
                : null;
    }

    /** Returns whether a value is a map in which a put changes no other entry, and moves no key. */
    static boolean isPatchable(@Nullable Object value) {
        return value instanceof LargeMap<?, ?>
                || (value != null && COMPARED.contains(value.getClass()) && !ContainerForms.isAccessOrdered(value));
    }

    /** Returns the content that the map had at the beginning. One other thread may read it. */
    Map<Object, Object> frozen() {
        return frozen;
    }

    /** Returns whether {@code value} is the tracked map, and all its changes are known. */
    boolean leadTo(@Nullable Object value) {
        return value == live && (!(live instanceof LargeMap<?, ?> large) || (Map<?, ?>) JOURNAL.get(large) == journal);
    }

    /** Ends the recording. */
    void close() {
        if (live instanceof LargeMap<?, ?> large) {
            JOURNAL.compareAndSet(large, journal, (Map<?, ?>) null);
        }
    }

    void writePatch(Packer out) {
        List<Object> removed = new ArrayList<>();
        List<Object> put = new ArrayList<>();
        if (live instanceof LargeMap<?, ?>) {
            readJournal(removed, put);
        } else {
            compare(removed, put);
        }
        out.raw(PATCH);
        out.integer(live.size());
        out.array(removed.size());
        removed.forEach(key -> shape.key().put(out, key));
        out.end();
        out.map(put.size() / 2);
        SharedValues.writing(out, shape, false, to -> {
            for (int i = 0; i < put.size(); i += 2) {
                Tracker.write(to, shape.key(), put.get(i), null);
                Tracker.write(to, shape.inner(), put.get(i + 1), null);
            }
        });
        out.end();
    }

    @SuppressWarnings("NullAway") // a value may be null
    private void readJournal(List<Object> removed, List<Object> put) {
        journal.forEach((key, moved) -> {
            if (moved) {
                removed.add(key);
            }
            if (live.containsKey(key)) {
                Collections.addAll(put, key, live.get(key));
            }
        });
    }

    /** Finds the changes by iterating both maps together. Unmatched old entries count as removed, new ones as put. */
    private void compare(List<Object> removed, List<Object> put) {
        Iterator<Map.Entry<Object, Object>> before = frozen.entrySet().iterator();
        Map.Entry<Object, Object> old = before.hasNext() ? before.next() : null;
        Set<Object> passed = new HashSet<>();
        // In an insertion-ordered map, a skipped old entry was removed or has moved to the end.
        boolean appends = live instanceof LinkedHashMap<?, ?>;
        for (Map.Entry<Object, Object> now : live.entrySet()) {
            while (old != null
                    && old.getKey() != now.getKey()
                    && (appends || passed.contains(old.getKey()) || !live.containsKey(old.getKey()))) {
                removed.add(old.getKey());
                old = before.hasNext() ? before.next() : null;
            }
            if (old == null || old.getKey() != now.getKey()) {
                passed.add(now.getKey());
                Collections.addAll(put, now.getKey(), now.getValue());
                continue;
            }
            if (old.getValue() != now.getValue()) {
                Collections.addAll(put, now.getKey(), now.getValue());
            }
            old = before.hasNext() ? before.next() : null;
        }
        for (; old != null; old = before.hasNext() ? before.next() : null) {
            removed.add(old.getKey());
        }
    }

    /**
     * Applies a patch to a map, if one is next. Returns false, and consumes nothing, if a whole map is next.
     *
     * @throws MalformedValueException if the map is not the one that the patch is for
     */
    @SuppressWarnings({"unchecked", "NullAway"}) // the map has the type of the shape, with its nulls
    static boolean patch(Unpacker in, Shape<?> declared, @Nullable Object value) {
        if (!in.skips(PATCH)) {
            return false;
        }
        if (!(declared instanceof MapShape shape) || !(value instanceof Map)) {
            throw in.malformed("only a map can take the changes to a copy");
        }
        Map<Object, Object> map = (Map<Object, Object>) value;
        long size = in.integer();
        for (int left = in.array(); left > 0; left--) {
            map.remove(shape.key().take(in));
        }
        in.end();
        SharedValues.reading(in, () -> {
            for (int left = in.map(); left > 0; left--) {
                map.put(NoteReader.next(in, shape.key(), null), NoteReader.next(in, shape.inner(), null));
            }
            return map;
        });
        in.end();
        if (map.size() != size) {
            throw in.malformed("the copy of a map has " + map.size() + " entries after its changes, not " + size);
        }
        return true;
    }
}
