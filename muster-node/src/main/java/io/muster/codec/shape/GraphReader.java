package io.muster.codec.shape;

import io.muster.codec.msgpack.Format;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Containers;
import io.muster.codec.type.HashTables;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reads the nodes of one value in the format of {@link Graphs}. */
final class GraphReader {
    private final Map<Long, Node> nodes = new HashMap<>();
    private final List<Table> tables = new ArrayList<>();
    private @Nullable Object existing;
    private boolean overwrites;

    /**
     * A node whose links are still to be read.
     *
     * @param initial the new instance whose collections are refilled, or null
     * @param assigns whether the decoded members are assigned to the value
     * @param stored the members that are no links or have been read; null if missing ones need no attention
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Node(
            Object value,
            Members members,
            @Nullable Object initial,
            boolean assigns,
            boolean @Nullable [] stored,
            BiConsumer<Object, boolean[]> complete) {}

    /** A set or map, and what was put into it. */
    private record Table(Object container, Object content, int capacity) {}

    /** Returns the reader of the graph that an unpacker is in, or null. */
    static @Nullable GraphReader of(Unpacker in) {
        return Extensions.of(in).reader();
    }

    /** Returns the class that a shape declares if its values may be nodes, or else null. */
    static @Nullable Class<?> classOfNodes(Shape<?> shape) {
        return switch (shape) {
            case SumShape sum -> sum.type();
            case NamedShape _ -> Object.class;
            default -> Subclasses.extensible(shape);
        };
    }

    /** Reads a reference to an earlier node, or returns null if none is next. */
    @Nullable
    Object referred(Unpacker in, Shape<?> shape) {
        Class<?> declared = classOfNodes(shape);
        if (declared == null || in.peek(0) != Format.INTEGER) {
            return null;
        }
        Node node = nodes.get(in.integer());
        if (node == null || !declared.isInstance(node.value)) {
            throw in.malformed("a reference leads to no " + declared.getSimpleName()
                    + ". If a removed member holds that object, restore the member, and empty it before you remove it");
        }
        return node.value;
    }

    /**
     * Decodes a value. If it is a node, an existing object takes its place, so that all references lead to that object.
     *
     * @param overwrite whether the object gets the decoded members
     */
    @Nullable
    Object readAs(Unpacker in, Shape<Object> shape, @Nullable Object object, boolean overwrite) {
        existing = object;
        overwrites = overwrite;
        Object value = shape.take(in);
        existing = null;
        return value;
    }

    /**
     * Reads the first occurrence of a node into a new instance, and marks its members and all links in {@code stored}.
     *
     * @param complete gets the node later if links prove to be missing, with a mark for each other member
     */
    Object define(
            Unpacker in,
            Members members,
            Object made,
            @Nullable Object initial,
            boolean @Nullable [] stored,
            BiConsumer<Object, boolean[]> complete) {
        boolean[] seen = stored == null ? null : new boolean[stored.length];
        Node node = existing != null && existing.getClass() == made.getClass()
                ? new Node(existing, members, initial, overwrites, seen, complete)
                : new Node(made, members, initial, true, seen, complete);
        existing = null;
        in.tuple(2);
        if (nodes.put(in.integer(), node) != null) {
            throw in.malformed("two objects have one id");
        }
        @Nullable Object[] values = members.read(in, initial, stored);
        for (int i = 0; stored != null && seen != null && i < stored.length; i++) {
            seen[i] = stored[i] || !members.isLink(i);
            stored[i] |= members.isLink(i);
        }
        return node.assigns ? members.set(node.value, values) : node.value;
    }

    /** Adds decoded content to an empty set or map as far as that is possible yet, and has it verified later. */
    @SuppressWarnings("unchecked") // the content was decoded for this container
    void fill(Object container, Object content) {
        verifyLater(container, content, 0);
        try {
            if (container instanceof Map<?, ?> map) {
                HashTables.fill((Map<Object, Object>) map, (Map<Object, Object>) content, 0);
            } else {
                HashTables.fill((Collection<Object>) container, (Collection<Object>) content, 0);
            }
        } catch (RuntimeException incompleteKey) {
            // A key cannot be hashed or compared without its links. The verification adds it, or fails.
        }
    }

    /** Has a set or map filled again at the end if the hash code or the order of a key depends on later links. */
    void verifyLater(Object container, Object content, int capacity) {
        if (container instanceof Set
                || container instanceof Map
                || keys(container).size() != keys(content).size()) {
            tables.add(new Table(container, content, capacity));
        }
    }

    void readLinks(Unpacker in) {
        int count = in.array();
        in.end();
        for (int i = 0; i < count; i += 2) {
            Node node = nodes.get(in.integer());
            if (node == null) {
                // The node was in a member that this build has removed.
                in.skip();
            } else {
                readLinks(in, node);
            }
        }
        for (Table table : tables.reversed()) {
            Collection<?> keys = keys(table.content);
            Collection<?> present = keys(table.container);
            boolean intact = present.size() == keys.size() && present.containsAll(keys);
            if (!intact && !ContainerForms.replaceContent(table.container, table.content, table.capacity)) {
                throw in.malformed("a collection in a cycle cannot be filled");
            }
            in.noteSize(keys.size(), Containers.size(table.container));
        }
    }

    private static void readLinks(Unpacker in, Node node) {
        boolean[] stored = new boolean[node.members.count()];
        @Nullable Object[] values = node.members.read(in, node.initial, stored);
        for (int i = 0; node.assigns && i < stored.length; i++) {
            if (stored[i]) {
                Objects.requireNonNull(node.members.member(i).setter()).set(node.value, values[i]);
            }
            stored[i] |= node.stored == null || node.stored[i];
        }
        if (node.assigns && !ConstructorRestore.all(stored)) {
            node.complete.accept(node.value, stored);
        }
    }

    private static Collection<?> keys(Object container) {
        return container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
    }
}
