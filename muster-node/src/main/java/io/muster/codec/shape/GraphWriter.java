package io.muster.codec.shape;

import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes the nodes of one value in the format of {@link Graphs}. */
final class GraphWriter {
    /** How many nodes may be written inside each other. The hash code of a child often includes its parent. */
    private static final int NESTED_MAX = 8;

    private final IdentityHashMap<Object, Integer> ids = new IdentityHashMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private int nested;

    private record Node(
            Object value, Members members, @Nullable Object initial, BitSet later) {}

    private record Ranked<T>(T item, long digest, int id) {}

    int size() {
        return nodes.size();
    }

    /** Writes the id of a node that has occurred before, or returns false. */
    boolean refers(Packer out, Shape<?> shape, Object value) {
        Integer id = GraphReader.classOfNodes(shape) == null ? null : ids.get(value);
        if (id != null) {
            out.integer(id);
        }
        return id != null;
    }

    /** Writes the first occurrence of a node. */
    void define(Packer out, Members members, Object value, @Nullable Object initial) {
        BitSet now = new BitSet();
        BitSet later = new BitSet();
        for (int i = 0; i < members.count(); i++) {
            boolean direct = nested < NESTED_MAX
                    && Subclasses.extensible(members.member(i).shape()) != null;
            (members.isLink(i) && !direct ? later : now).set(i);
        }
        out.tuple(2);
        out.integer(nodes.size());
        ids.put(value, nodes.size());
        nodes.add(new Node(value, members, initial, later));
        nested++;
        members.write(out, value, initial, now);
        nested--;
    }

    /** Writes the remaining links of all nodes, including the nodes that these links lead to. */
    void writeLinks(Packer out) {
        Tracker tracker = Tracker.of(out);
        if (tracker != null) {
            tracker.beginLinks();
        }
        for (int id = 0; id < nodes.size(); id++) {
            Node node = nodes.get(id);
            out.integer(id);
            node.members.write(out, node.value, node.initial, node.later);
        }
    }

    /** Refuses a set or map that a reader might be unable to fill. */
    static void checkKeys(Packer out, Object container, Collection<Object> keys) {
        boolean filledOnce = out.exact() && ContainerForms.isFixed(container) && keys.size() > 1;
        for (Object key : keys) {
            if (filledOnce && !RecordShape.hasIdentity(key.getClass()) && !(key instanceof Enum)) {
                throw new NotEncodableException(
                        "",
                        "an immutable set or map with mutable keys in a cycle",
                        "Use a LinkedHashSet or a LinkedHashMap");
            }
            try {
                var _ = keys.contains(key);
            } catch (StackOverflowError e) {
                throw new NotEncodableException(
                        "",
                        "a key whose hashCode follows a long chain or a cycle",
                        "Leave the other side out of hashCode and equals");
            }
        }
    }

    long digest() {
        return DigestMemo.of(
                this,
                nodes,
                Graphs.SHALLOW,
                nodes.size(),
                () -> nodes.stream()
                        .mapToLong(node -> node.members.digest(node.value, Graphs.SHALLOW))
                        .sum());
    }

    /**
     * Returns the items of a hash table in an order that depends on their content. Their bytes cannot be sorted
     * afterwards, because a node must precede the references to it.
     */
    <T> List<T> ordered(Collection<T> items, Shape<Object> keys, Function<T, Object> keyOf) {
        return items.stream()
                .map(item -> new Ranked<>(item, rank(keys, keyOf.apply(item)), ids.getOrDefault(keyOf.apply(item), -1)))
                .sorted(Comparator.<Ranked<T>>comparingLong(Ranked::digest).thenComparingInt(Ranked::id))
                .map(Ranked::item)
                .toList();
    }

    private static long rank(Shape<Object> shape, @Nullable Object key) {
        Members members = key == null ? null : ShapeWalk.members(Subclasses.actual(shape, key));
        return key == null || members == null ? shape.fold(key, Graphs.SHALLOW) : members.digest(key, Graphs.SHALLOW);
    }
}
