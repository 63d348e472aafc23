package io.muster.service.collection.internal;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** The keys of a map as a set. */
class KeyView<K> extends AbstractSet<K> {
    private final MapView<K, ?> map;

    KeyView(MapView<K, ?> map) {
        this.map = map;
    }

    @Override
    public Iterator<K> iterator() {
        return map.keyIterator();
    }

    @Override
    public Spliterator<K> spliterator() {
        return PageIterator.unsized(iterator(), Spliterator.DISTINCT);
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean contains(@Nullable Object key) {
        return map.containsKey(key);
    }

    @Override
    public boolean remove(@Nullable Object key) {
        return map.discard(key);
    }

    @Override
    public boolean removeAll(Collection<?> keys) {
        map.access().refuseKey("removeAll");
        return super.removeAll(keys);
    }

    @Override
    public void clear() {
        map.clear();
    }
}
