package io.muster.codec.shape;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds decoded map entries until the real map is created. It never compares keys, because a sorted map may hold
 * several keys that are equal according to {@code equals}.
 */
final class DecodedEntries extends AbstractMap<Object, Object> {
    private final List<Map.Entry<Object, Object>> entries = new ArrayList<>();

    /** Appends an entry. */
    @Override
    public @Nullable Object put(Object key, Object value) {
        entries.add(new SimpleImmutableEntry<>(key, value));
        return null;
    }

    @Override
    public Set<Map.Entry<Object, Object>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return entries.size();
            }

            @Override
            public Iterator<Map.Entry<Object, Object>> iterator() {
                return entries.iterator();
            }
        };
    }
}
