package io.muster.serializer.eclipse;

import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Unmodifiable collections that replace those of {@link List#of}, {@link Set#of} and {@link Map#of} in a loaded graph.
 * A member of a cycle must exist before its elements, which the JDK's classes do not allow.
 */
final class LoadedImmutables {
    private LoadedImmutables() {}

    static final class OfList extends AbstractList<Object> implements RandomAccess {
        final List<Object> content = new ArrayList<>();

        @Override
        public Object get(int index) {
            return content.get(index);
        }

        @Override
        public int size() {
            return content.size();
        }
    }

    static final class OfSet extends AbstractSet<Object> {
        final Set<Object> content = new LinkedHashSet<>();

        @Override
        public Iterator<Object> iterator() {
            return Collections.unmodifiableSet(content).iterator();
        }

        @Override
        public boolean contains(@Nullable Object element) {
            return content.contains(element);
        }

        @Override
        public int size() {
            return content.size();
        }
    }

    static final class OfMap extends AbstractMap<Object, Object> {
        final Map<Object, Object> content = new LinkedHashMap<>();

        @Override
        public Set<Map.Entry<Object, Object>> entrySet() {
            return Collections.unmodifiableMap(content).entrySet();
        }

        @Override
        public @Nullable Object get(@Nullable Object key) {
            return content.get(key);
        }

        @Override
        public boolean containsKey(@Nullable Object key) {
            return content.containsKey(key);
        }
    }
}
