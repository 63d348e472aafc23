package io.muster.codec.type;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A cheap point-in-time copy of a map's keys and values that supports only iteration. */
public final class Pairs extends AbstractMap<Object, Object> {
    /** The entries of the copied map, with each key followed by its value. */
    private final @Nullable Object[] content;

    private Pairs(@Nullable Object[] content) {
        this.content = content;
    }

    /** Copies the references to a map's keys and values. */
    public static Pairs of(Map<Object, Object> map) {
        @Nullable Object[] content = new @Nullable Object[Math.multiplyExact(2, map.size())];
        int at = 0;
        for (Entry<Object, Object> entry : map.entrySet()) {
            content[at] = entry.getKey();
            content[at + 1] = entry.getValue();
            at += 2;
        }
        return new Pairs(content);
    }

    @Override
    public Set<Entry<Object, Object>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return content.length / 2;
            }

            @Override
            public Iterator<Entry<Object, Object>> iterator() {
                return new Walk();
            }
        };
    }

    private final class Walk implements Iterator<Entry<Object, Object>> {
        private int at;

        @Override
        public boolean hasNext() {
            return at < content.length;
        }

        @Override
        @SuppressWarnings("NullAway") // null is an element like any other here
        public Entry<Object, Object> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            at += 2;
            return new SimpleImmutableEntry<>(content[at - 2], content[at - 1]);
        }
    }
}
