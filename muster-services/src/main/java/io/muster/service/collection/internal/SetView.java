package io.muster.service.collection.internal;

import io.muster.service.collection.Change;
import io.muster.service.collection.ReplicatedSet;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Implements {@link ReplicatedSet} as a map whose values are all true. */
final class SetView<E> extends KeyView<E> implements ReplicatedSet<E>, View<ReplicatedSet<E>> {
    private final MapView<E, Boolean> entries;

    SetView(MapView<E, Boolean> entries) {
        super(entries);
        this.entries = entries;
    }

    @Override
    public DataAccess access() {
        return entries.access();
    }

    @Override
    public ReplicatedSet<E> with(DataAccess other) {
        return new SetView<>(entries.with(other));
    }

    @Override
    public boolean add(E element) {
        return entries.put(element, true) == null;
    }

    @Override
    public boolean add(E element, Duration ttl) {
        return entries.put(element, true, ttl) == null;
    }

    @Override
    public boolean addAll(Collection<? extends E> elements) {
        Map<E, Boolean> all = new LinkedHashMap<>();
        elements.forEach(element -> all.put(element, true));
        return entries.addAll(all) > 0;
    }

    @Override
    public AutoCloseable watch(Consumer<Change<E, Boolean>> watcher) {
        return entries.watch(watcher);
    }
}
