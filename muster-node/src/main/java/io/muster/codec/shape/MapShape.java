package io.muster.codec.shape;

import io.muster.LargeMap;
import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Containers;
import io.muster.codec.type.Pairs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes a map as a MessagePack map, with keys of any type. */
public record MapShape(
        Class<?> declared, Containers.Kind<Map<Object, Object>> kind, Shape<Object> key, Shape<Object> inner)
        implements Shape<Map<Object, Object>> {

    @Override
    public void write(Packer out, Map<Object, Object> value) {
        write(out, value, null);
    }

    @Override
    public void put(Packer out, @Nullable Map<Object, Object> value, @Nullable Object initial) {
        if (value == null) {
            out.nil();
        } else {
            write(out, value, initial);
        }
    }

    private void write(Packer out, Map<Object, Object> value, @Nullable Object initial) {
        CollectionForms.begin(out, value, initial, declared, kind);
        Class<?> type = value.getClass();
        int count = value.size();
        out.map(count);
        if (Tracker.canWait(out, count) && key.isPlain() && inner.isPlain()) {
            Map<Object, Object> held = freeze(value);
            out.later(SharedValues.ofField(out, this, value, rest -> write(rest, held, count, type)));
        } else if (count >= Packer.DEFERRED_MIN && out.exact() && Graphs.isDeferred(this, value)) {
            SharedValues.ofField(out, this, value, to -> write(to, value, count, type))
                    .accept(out);
        } else if (count > 0) {
            if (out.readsBack()) {
                ReadBack.keys(out, key, value, value.keySet());
            }
            write(out, inOrderOfGraph(out, shadowedFirst(out, value)), count, type);
        }
        out.end();
    }

    /**
     * Moves the entries that an equal key hides to the front. A key that was changed and put again is in a hash table
     * twice, and decoding keeps the later entry, which must be the one that a lookup finds.
     */
    @SuppressWarnings("ReferenceEquality") // the value of this very entry
    private Map<Object, Object> shadowedFirst(Packer out, Map<Object, Object> value) {
        if (!(out.exact() || out.readsBack())
                || key.isPlain()
                || !Containers.hasNoOrder(value)
                || Graphs.isWritten(out)) {
            return value;
        }
        Predicate<Map.Entry<Object, Object>> shadowed =
                entry -> value.getOrDefault(entry.getKey(), entry.getValue()) != entry.getValue();
        try {
            if (value.entrySet().stream().noneMatch(shadowed)) {
                return value;
            }
            Map<Object, Object> ordered = new DecodedEntries();
            Stream.concat(
                            value.entrySet().stream().filter(shadowed),
                            value.entrySet().stream().filter(shadowed.negate()))
                    .forEach(entry -> ordered.put(entry.getKey(), entry.getValue()));
            return ordered;
        } catch (RuntimeException | StackOverflowError unhashable) {
            // ReadBack refuses such a key.
            return value;
        }
    }

    private Map<Object, Object> inOrderOfGraph(Packer out, Map<Object, Object> value) {
        GraphWriter graph = Extensions.of(out).writer();
        if (graph != null && !key.isPlain()) {
            GraphWriter.checkKeys(out, value, value.keySet());
        }
        if (graph == null || !out.sorts() || !Containers.hasNoOrder(value)) {
            return value;
        }
        Map<Object, Object> ordered = new DecodedEntries();
        graph.ordered(value.entrySet(), key, Map.Entry::getKey)
                .forEach(entry -> ordered.put(entry.getKey(), entry.getValue()));
        return ordered;
    }

    /** Returns a view of the entries that a map has now, which another thread may iterate. */
    public static Map<Object, Object> freeze(Map<Object, Object> map) {
        return map instanceof LargeMap<Object, Object> large ? large.freeze() : Pairs.of(map);
    }

    /** Writes a map without its class. */
    public void writeEntries(Packer out, Map<Object, Object> value) {
        out.map(value.size());
        SharedValues.writing(out, this, false, to -> write(to, value, value.size(), value.getClass()));
        out.end();
    }

    private void write(Packer out, Map<Object, Object> value, int count, Class<?> type) {
        int written = 0;
        ElementPrefetcher elements =
                new ElementPrefetcher(2L * count, out.sorts() && Containers.hasNoOrder(value) ? count : 0);
        for (Map.Entry<Object, Object> entry : value.entrySet()) {
            elements.add(entry.getKey());
            if (elements.add(entry.getValue())) {
                written += write(out, elements, type);
            }
        }
        written += write(out, elements, type);
        if (written != count) {
            throw new NotEncodableException("", "a map that changes while it is encoded", "Pass a copy");
        }
        elements.sort(out);
    }

    private int write(Packer out, ElementPrefetcher elements, Class<?> type) {
        int count = elements.fetch(out);
        for (int i = 0; i < count; i += 2) {
            Object entryKey = elements.at(i);
            Object entryValue = elements.at(i + 1);
            if ((!kind.nullKeys() && entryKey == null) || (!kind.nullValues() && entryValue == null)) {
                Containers.checkNull(out, type);
            }
            elements.begin(out);
            Tracker.write(out, key, entryKey, null);
            Tracker.write(out, inner, entryValue, null);
        }
        return count / 2;
    }

    @Override
    public Map<Object, Object> read(Unpacker in) {
        Map<Object, Object> asked = CollectionForms.map(in, declared, key);
        return fill(
                in,
                NoteReader.wantsContent(in)
                        ? new DecodedEntries()
                        : asked == null ? kind.make().apply(null) : asked);
    }

    @Override
    @SuppressWarnings("unchecked") // the field is declared as a map of such keys and values
    public @Nullable Map<Object, Object> refill(Unpacker in, @Nullable Object initial) {
        if (in.nil()) {
            return null;
        }
        Map<Object, Object> asked = CollectionForms.map(in, declared, key);
        if (asked != null) {
            return fill(in, asked);
        }
        if (initial instanceof Map<?, ?> there && Containers.tryClear(there, there::clear)) {
            return fill(in, (Map<Object, Object>) there);
        }
        return fill(in, kind.make().apply(Containers.comparator(initial)));
    }

    /** Returns true even if {@code kept} is unmodifiable, because it is then a constant or a view of another field. */
    @Override
    public boolean move(Map<Object, Object> value, Map<Object, Object> kept) {
        ContainerForms.replaceContent(kept, value, 0);
        return true;
    }

    @SuppressWarnings("NullAway") // the target was made for keys and values of these types
    private Map<Object, Object> fill(Unpacker in, Map<Object, Object> target) {
        GraphReader graph = GraphReader.of(in);
        if (graph != null && !key.isPlain() && !(target instanceof DecodedEntries)) {
            Map<Object, Object> content = fill(in, new DecodedEntries());
            graph.fill(target, content);
            if (in.watchesOrder()
                    && kind.sorted()
                    && !SortOrders.sameSequence(new ArrayList<>(content.keySet()), target.keySet())) {
                in.noteReordered();
            }
            return target;
        }
        int count = in.map();
        long start = in.position();
        boolean hasClassKeys = Singletons.canOccurIn(key);
        List<@Nullable Object> read = in.watchesOrder() && kind.sorted() ? new ArrayList<>() : null;
        for (int i = 0; i < count; i++) {
            Object entryKey = NoteReader.next(in, key, null);
            target.put(
                    hasClassKeys ? Singletons.distinctKey(entryKey, target.keySet()) : entryKey,
                    NoteReader.next(in, inner, null));
            if (read != null) {
                read.add(entryKey);
            }
        }
        if (read != null && !SortOrders.sameSequence(read, target.keySet())) {
            in.noteReordered();
        }
        count = target.size() < count ? in.distinctKeys(start, count, true) : count;
        in.noteSize(count, target.size());
        in.end();
        return target;
    }

    @Override
    public long digest(Map<Object, Object> value, int depth) {
        int size = value.size();
        return size < DigestMemo.LARGE
                ? hash(value, depth)
                : DigestMemo.of(this, value, depth, size, () -> hash(value, depth));
    }

    private long hash(Map<Object, Object> value, int depth) {
        int below = Digests.below(depth);
        long sum = value.size();
        if (sum == 0) {
            return Digests.mix(0);
        }
        for (Map.Entry<Object, Object> entry : value.entrySet()) {
            long digest = Digests.then(key.fold(entry.getKey(), below), inner.fold(entry.getValue(), below));
            sum = kind.ordered() ? Digests.then(sum, digest) : sum + Digests.mix(digest);
        }
        return Digests.mix(sum);
    }

    @Override
    public Map<Object, Object> missing() {
        return kind.make().apply(null);
    }
}
