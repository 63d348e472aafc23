package io.muster.codec.shape;

import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Resolved;
import io.muster.scope.ReplayScope;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the values of a snapshot that application code rebuilds, while they are written. A snapshot that could not be
 * loaded thus fails before it replaces the log. Each copy is dropped at once, so the state is never in memory twice.
 */
public final class ReadBack {
    // Copies of values that share a large object are limited to this multiple of the snapshot, and these further bytes.
    private static final int RATIO = 16;
    private static final long EXTRA_BYTES = 64L << 20;

    private ReadBack() {}

    /** Returns whether a change inside a value can make its own build reject it, or lose some of its elements. */
    public static boolean mayChange(Shape<?> root) {
        return ShapeWalk.all(root).stream().anyMatch(part -> switch (part) {
            case CollectionShape set ->
                Set.class.isAssignableFrom(set.declared()) && !set.inner().isPlain();
            case MapShape map -> !map.key().isPlain();
            case RecordShape record -> !record.isPlain() && record.mayReject();
            default -> false;
        });
    }

    /** Returns whether a serializer, a JSON library or a codec of the application stores any part of a type. */
    public static boolean hasForeignParts(Shape<?> root) {
        return ShapeWalk.all(root).stream()
                .anyMatch(part ->
                        part instanceof GraphShape || part instanceof JsonShape || part instanceof ValueCodecShape);
    }

    /**
     * Returns the records in a type whose constructors may reject a value later, because of the system clock.
     *
     * @param certain whether to return those that certainly do, or the others
     */
    public static List<String> expiringRecords(Shape<?> root, boolean certain) {
        return ShapeWalk.all(root).stream()
                .flatMap(part -> part instanceof RecordShape made ? Stream.of(made) : Stream.empty())
                .filter(made -> made.type().isRecord() && RecordCode.comparesSystemClock(made.type()))
                .filter(made -> RecordCode.expires(made.type()) == certain)
                .map(made -> made.type().getSimpleName())
                .sorted()
                .toList();
    }

    /**
     * Returns the result of a decoder.
     *
     * @throws NotEncodableException if it fails; the text quotes no value
     */
    public static <T extends @Nullable Object> T require(Type type, Supplier<T> decoder) {
        // Only this replica decodes the value, so it must not draw from the sequence of an entry.
        ReplayScope outer = ReplayScope.swap(null);
        try {
            return decoder.get();
        } catch (RuntimeException | StackOverflowError e) {
            String cause =
                    Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName();
            throw new NotEncodableException(
                    "",
                    "a " + Resolved.print(type) + " that cannot be read back (" + cause + ")",
                    "Replace the value, or let its constructor, hashCode, codec or JSON library accept what is stored");
        } finally {
            ReplayScope.swap(outer);
        }
    }

    /** Checks that the keys of a set or map can enter it again. */
    static void keys(Packer out, Shape<Object> shape, Object container, Collection<Object> keys) {
        // A comparator may consult other state, which knows nothing of a copy.
        if (!shape.isPlain() && SortOrders.comparator(container) == null) {
            boolean sorted = SortOrders.isSorted(container);

            for (Object key : keys) {
                if (key != null) {
                    key(out, shape, key.getClass(), to -> shape.write(to, key), sorted);
                }
            }
        }
    }

    /** Checks that the key which {@code encoder} writes can enter a set or map again. */
    public static void key(Packer out, Shape<Object> shape, Class<?> type, Consumer<Packer> encoder, boolean sorted) {
        if (sorted || !RecordShape.hasIdentity(type)) {
            copy(out, shape, type, encoder, copy -> (sorted ? new TreeSet<>() : new HashSet<>()).add(copy));
        }
    }

    /** Decodes a copy of a value, and passes it to {@code use}. Returns false if the value cannot be copied alone. */
    static boolean copy(Packer out, Shape<Object> shape, Object value, Consumer<Object> use) {
        return copy(out, shape, value.getClass(), to -> shape.write(to, value), use);
    }

    /** Does the same for the value that {@code encoder} writes. */
    public static boolean copy(
            Packer out, Shape<Object> shape, Class<?> type, Consumer<Packer> encoder, Consumer<Object> use) {
        if (out.addReadBack(0) > EXTRA_BYTES + RATIO * out.position()
                || (Graphs.isWritten(out) && ShapeWalk.isRecursive(shape))) {
            // A part of a graph may reach all of it. LinkReads and GraphWriter have the rules for those.
            return false;
        }
        Packer alone = new Packer();
        alone.beExact();
        alone.extend(new Extensions(null, null, null, new SharedValues(_ -> true)));
        try {
            encoder.accept(alone);
        } catch (NotEncodableException needsNotes) {
            return false;
        } finally {
            out.addReadBack(alone.size());
        }
        Unpacker in = new Unpacker(alone.toByteArray());
        in.beExact();
        in.extend(new Extensions(null, null, null, new SharedValues(_ -> true)));
        return require(type, () -> {
            use.accept(shape.read(in));
            return true;
        });
    }
}
