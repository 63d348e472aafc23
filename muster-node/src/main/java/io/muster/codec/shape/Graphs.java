package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.OldLimits;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Containers;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a value that has a cycle, is nested too deeply for a tree, or has too many paths to its shared objects.
 *
 * <p>A <em>link</em> is a member whose type leads to a recursive class. A <em>node</em> is an instance of a class with
 * links, other than a record. Each node is written once. Its links follow the root, so the depth stays bounded, and a
 * node has its other members before it enters a set.
 *
 * <pre>
 *  graph = [extension 5, root, [int id, {str link: value, ...}, ...]]
 *  node  = [int id, {str member: value, ...}] at its first occurrence, and int id afterwards
 * </pre>
 */
public final class Graphs {
    /**
     * The depth at which to hash a part of a graph. At a negative depth, a node counts without its links, so the hash
     * ends.
     */
    static final int SHALLOW = -1_000;

    /** The content of the extension makes it unlikely that other data contains these bytes. */
    private static final byte[] HEADER = {(byte) 0x93, (byte) 0xc7, 5, 5, 'g', 'r', 'a', 'p', 'h'};

    private Graphs() {}

    /** Returns whether the values of a shape can contain nodes. */
    public static boolean canOccurIn(Shape<?> shape) {
        return ShapeWalk.isRecursive(shape)
                && ShapeWalk.all(shape).stream()
                        .anyMatch(part -> part instanceof NamedShape || Subclasses.extensible(part) != null);
    }

    /** Returns whether a shape contains a recursive type, which may consist of records only. */
    public static boolean isRecursive(Shape<?> shape) {
        return ShapeWalk.isRecursive(shape);
    }

    /** Writes a value as a tree if that is possible, and otherwise as a graph. */
    public static void write(Packer out, Shape<Object> shape, Object value, @Nullable Object initial) {
        Extensions outer = Extensions.of(out);
        Expansion.Mode mode = out.sorts() ? Expansion.Mode.LOGGED : Expansion.Mode.WHOLE;
        Expansion tree = new Expansion(mode);
        if ((out.exact() && isDeferred(shape, value))
                || (isTree(trial(tree, outer.named(), null, false), shape, value, initial) && !tree.isExcessive())) {
            Tracker.write(out, shape, value, initial);
            return;
        }
        int nodes = nodesIfUnshared(out, new Expansion(mode), shape, value, initial);
        SharedValues shared = null;
        if (nodes < 0) {
            Expansion repeats = new Expansion(Expansion.Mode.SHARED);
            try {
                nodes = explore(repeats, outer.named(), shape, value, initial, true)
                        .size();
                shared = new SharedValues(repeats::isRepeated);
            } catch (NotEncodableException e) {
                if (!e.isTooDeep() || OldLimits.apply()) {
                    throw e;
                }
                nodes = nodesBesideChains(outer.named(), shape, value, initial);
                shared = SharedValues.ofChains();
            }
        }
        GraphWriter writer = new GraphWriter();
        out.extend(new Extensions(outer.named(), writer, null, shared));
        out.raw(HEADER);
        Tracker.write(out, shape, value, initial);
        out.tuple(2 * nodes);
        writer.writeLinks(out);
        out.extend(outer);
        if (writer.size() != nodes) {
            throw new NotEncodableException("", "a value that changes while it is encoded", "Pass a copy");
        }
    }

    /**
     * Returns the number of nodes, or -1 if the graph needs {@link SharedValues}. Replicas may differ in which records
     * are shared, so that must decide neither the bytes of a result nor whether a write succeeds.
     */
    private static int nodesIfUnshared(
            Packer out, Expansion graph, Shape<Object> shape, Object value, @Nullable Object initial) {
        Tracker tracker = Tracker.of(out);
        boolean undoes = tracker != null && tracker.undoes();
        try {
            int nodes = explore(graph, Extensions.of(out).named(), shape, value, initial, undoes)
                    .size();
            return graph.isExcessive() && !out.sorts() ? -1 : nodes;
        } catch (NotEncodableException e) {
            if (out.sorts() || undoes) {
                throw e;
            }
            return -1;
        }
    }

    private static int nodesBesideChains(
            @Nullable NamedShape named, Shape<Object> shape, Object value, @Nullable Object initial) {
        GraphWriter writer = new GraphWriter();
        Tracker subclasses =
                (to, part, held, own) -> Subclasses.actual(part, held).put(to, held, own);
        Packer out = Packer.exploring(subclasses, true);
        out.extend(new Extensions(named, writer, null, SharedValues.ofChains()));
        Tracker.write(out, shape, value, initial);
        writer.writeLinks(out);
        return writer.size();
    }

    /** Returns whether a state field is so large and immutable that only {@link SharedValues#writing} examines it. */
    public static boolean isDeferred(Shape<?> shape, @Nullable Object value) {
        return Containers.size(value) >= Packer.DEFERRED_MIN
                && (shape instanceof MapShape map
                        ? map.key().isPlain() && map.inner().isPlain()
                        : shape instanceof CollectionShape all && all.inner().isPlain());
    }

    /** Reads what {@link #write} has written. {@code root} reads a value of the declared type. */
    public static @Nullable Object read(Unpacker in, Supplier<@Nullable Object> root) {
        Extensions outer = Extensions.of(in);
        GraphReader reader = new GraphReader();
        in.extend(new Extensions(outer.named(), null, reader, new SharedValues(_ -> true)));
        Object value = root.get();
        reader.readLinks(in);
        in.extend(outer);
        return value;
    }

    /** Skips the header of a graph, and returns whether one was next. The caller must then call {@link #read}. */
    public static boolean begins(Unpacker in) {
        return in.skips(HEADER);
    }

    /** Returns whether a packer is writing a graph. */
    public static boolean isWritten(Packer out) {
        return Extensions.of(out).writer() != null;
    }

    /** Returns whether an unpacker is reading a graph. */
    public static boolean isRead(Unpacker in) {
        return GraphReader.of(in) != null;
    }

    /** Decodes a value. Within a graph, {@code object} takes its place as in {@link GraphReader#readAs}. */
    public static @Nullable Object readAs(
            Unpacker in, Shape<Object> shape, @Nullable Object object, boolean overwrite) {
        GraphReader graph = GraphReader.of(in);
        return graph == null ? shape.take(in) : graph.readAs(in, shape, object, overwrite);
    }

    /** Calls {@link GraphReader#verifyLater} for the graph that is being read. */
    public static void verifyLater(Unpacker in, Object container, Object content, int capacity) {
        Objects.requireNonNull(GraphReader.of(in)).verifyLater(container, content, capacity);
    }

    /** Returns the digest of a value. That of a graph covers each node, and its neighbours without their links. */
    public static long digest(Shape<Object> shape, Object value) {
        try {
            // A value that is too deep for an argument is hashed as a graph, in all versions.
            return shape.fold(value, Digests.VALUE_ROOT);
        } catch (NotEncodableException e) {
            if (isTree(trial(new Expansion(Expansion.Mode.WHOLE), null, null, false), shape, value, null)) {
                throw e;
            }
            long ofNodes = explore(new Expansion(Expansion.Mode.WHOLE), null, shape, value, null, true)
                    .digest();
            return Digests.then(ofNodes, shape.fold(value, SHALLOW));
        }
    }

    private static Packer trial(
            Expansion tracker, @Nullable NamedShape named, @Nullable GraphWriter writer, boolean deep) {
        Packer out = Packer.exploring(tracker, deep);
        out.extend(new Extensions(named, writer, null, null));
        return out;
    }

    private static boolean isTree(Packer trial, Shape<Object> shape, Object value, @Nullable Object initial) {
        try {
            Tracker.write(trial, shape, value, initial);
            return true;
        } catch (NotEncodableException e) {
            // The real run reports any other failure.
            return !e.isTooDeep();
        }
    }

    private static GraphWriter explore(
            Expansion tracker,
            @Nullable NamedShape named,
            Shape<Object> shape,
            Object value,
            @Nullable Object initial,
            boolean deep) {
        GraphWriter writer = new GraphWriter();
        Packer out = trial(tracker, named, writer, deep);
        Tracker.write(out, shape, value, initial);
        writer.writeLinks(out);
        return writer;
    }
}
