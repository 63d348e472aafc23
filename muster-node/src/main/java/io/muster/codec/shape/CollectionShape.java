package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Containers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes a collection as an array of its elements. */
public record CollectionShape(Class<?> declared, Containers.Kind<Collection<Object>> kind, Shape<Object> inner)
        implements Shape<Collection<Object>> {

    @Override
    public void write(Packer out, Collection<Object> value) {
        write(out, value, null);
    }

    @Override
    public void put(Packer out, @Nullable Collection<Object> value, @Nullable Object initial) {
        if (value == null) {
            out.nil();
        } else {
            write(out, value, initial);
        }
    }

    private void write(Packer out, Collection<Object> value, @Nullable Object initial) {
        CollectionForms.begin(out, value, initial, declared, kind);
        Class<?> type = value.getClass();
        int count = value.size();
        out.array(count);
        if (Tracker.canWait(out, count) && inner.isPlain()) {
            Collection<Object> held = Arrays.asList(value.toArray());
            out.later(SharedValues.ofField(out, this, value, rest -> write(rest, held, count, type)));
        } else if (count >= Packer.DEFERRED_MIN && out.exact() && Graphs.isDeferred(this, value)) {
            SharedValues.ofField(out, this, value, to -> write(to, value, count, type))
                    .accept(out);
        } else if (count > 0) {
            GraphWriter graph = Extensions.of(out).writer();
            if (graph != null && !inner.isPlain() && value instanceof Set) {
                GraphWriter.checkKeys(out, value, value);
            }
            if (out.readsBack() && (value instanceof Set || kind.sorted())) {
                ReadBack.keys(out, inner, value, value);
            }
            write(
                    out,
                    graph != null && out.sorts() && Containers.hasNoOrder(value)
                            ? graph.ordered(value, inner, element -> element)
                            : value,
                    count,
                    type);
        }
        out.end();
    }

    private void write(Packer out, Collection<Object> value, int count, Class<?> type) {
        int written = 0;
        ElementPrefetcher elements =
                new ElementPrefetcher(count, out.sorts() && Containers.hasNoOrder(value) ? count : 0);
        for (Object element : value) {
            if (elements.add(element)) {
                written += write(out, elements, type);
            }
        }
        written += write(out, elements, type);
        if (written != count) {
            throw new NotEncodableException("", "a collection that changes while it is encoded", "Pass a copy");
        }
        elements.sort(out);
    }

    private int write(Packer out, ElementPrefetcher elements, Class<?> type) {
        int count = elements.fetch(out);
        for (int i = 0; i < count; i++) {
            Object element = elements.at(i);
            if (element == null && !kind.nullKeys()) {
                Containers.checkNull(out, type);
            }
            elements.begin(out);
            Tracker.write(out, inner, element, null);
        }
        return count;
    }

    @Override
    public Collection<Object> read(Unpacker in) {
        Collection<Object> asked = CollectionForms.collection(in, declared, inner);
        return fill(
                in,
                NoteReader.wantsContent(in)
                        ? new ArrayList<>()
                        : asked == null ? kind.make().apply(null) : asked);
    }

    @Override
    @SuppressWarnings("unchecked") // the field is declared as a collection of such elements
    public @Nullable Collection<Object> refill(Unpacker in, @Nullable Object initial) {
        if (in.nil()) {
            return null;
        }
        Collection<Object> asked = CollectionForms.collection(in, declared, inner);
        if (asked != null) {
            return fill(in, asked);
        }
        if (initial instanceof Collection<?> view && ContainerForms.isView(view)) {
            // The field is a view of a map, and that map is restored as another field.
            if (GraphReader.of(in) == null) {
                in.skip();
            } else {
                fill(in, new ArrayList<>());
            }
            return (Collection<Object>) view;
        }
        if (initial instanceof Collection<?> there && Containers.tryClear(there, there::clear)) {
            return fill(in, (Collection<Object>) there);
        }
        return fill(in, kind.make().apply(Containers.comparator(initial)));
    }

    /** Returns true even if {@code kept} is unmodifiable, because it is then a constant or a view of another field. */
    @Override
    public boolean move(Collection<Object> value, Collection<Object> kept) {
        ContainerForms.replaceContent(kept, value, 0);
        return true;
    }

    @SuppressWarnings("NullAway") // the target was made for elements of this type, null among them if it allows null
    private Collection<Object> fill(Unpacker in, Collection<Object> target) {
        GraphReader graph = GraphReader.of(in);
        if (graph != null && !inner.isPlain() && target instanceof Set) {
            List<Object> content = new ArrayList<>();
            graph.fill(target, fill(in, content));
            if (in.watchesOrder() && kind.sorted() && !SortOrders.sameSequence(content, target)) {
                in.noteReordered();
            }
            return target;
        }
        int count = in.array();
        long start = in.position();
        boolean hasClassKeys = target instanceof Set && Singletons.canOccurIn(inner);
        List<@Nullable Object> read = in.watchesOrder() && kind.sorted() ? new ArrayList<>() : null;
        for (int i = 0; i < count; i++) {
            Object element = NoteReader.next(in, inner, null);
            target.add(hasClassKeys ? Singletons.distinctKey(element, (Set<Object>) target) : element);
            if (read != null) {
                read.add(element);
            }
        }
        if (read != null && !SortOrders.sameSequence(read, target)) {
            in.noteReordered();
        }
        count = target instanceof Set && target.size() < count ? in.distinctKeys(start, count, false) : count;
        in.noteSize(count, target.size());
        in.end();
        return target;
    }

    @Override
    public long digest(Collection<Object> value, int depth) {
        int size = value.size();
        return size < DigestMemo.LARGE
                ? hash(value, depth)
                : DigestMemo.of(this, value, depth, size, () -> hash(value, depth));
    }

    private long hash(Collection<Object> value, int depth) {
        int below = Digests.below(depth);
        long sum = value.size();
        for (Object element : value) {
            long digest = inner.fold(element, below);
            sum = kind.ordered() ? Digests.then(sum, digest) : sum + Digests.mix(digest);
        }
        return Digests.mix(sum);
    }

    @Override
    public Collection<Object> missing() {
        return kind.make().apply(null);
    }
}
