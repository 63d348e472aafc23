package io.muster.codec.shape;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the shapes that a shape consists of. */
public final class ShapeWalk {
    private ShapeWalk() {}

    /** Returns a shape and those of its members, variants and elements, at any depth. */
    public static Set<Shape<?>> all(Shape<?> root) {
        Set<Shape<?>> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        visit(root, seen);
        return seen;
    }

    /**
     * Returns whether a shape admits values that a node below format 6 cannot hash: a
     * locale without a tag, a null key in an untyped map, and deep nesting. A subclass may hold any of them.
     */
    public static boolean exceedsOldDigests(Shape<?> shape) {
        return isRecursive(shape)
                || all(shape).stream()
                        .anyMatch(part -> part instanceof JsonLikeShape
                                || part instanceof PropertiesShape
                                || part instanceof JsonShape
                                || part instanceof GraphShape
                                || (part instanceof Scalar<?> && part.equals(TextScalars.TABLE.get(Locale.class)))
                                || Subclasses.extensible(part) != null);
    }

    /** Returns whether any part of a shape is stored as JSON. */
    public static boolean hasJson(Shape<?> shape) {
        return all(shape).stream().anyMatch(JsonShape.class::isInstance);
    }

    /** Returns the classes, other than records, with a field that can hold any object, also inside containers. */
    public static List<Class<?>> holdersOfAnyObject(Shape<?> root) {
        return all(root).stream()
                .filter(part -> parts(part).stream().anyMatch(ShapeWalk::isUntyped))
                .<Class<?>>flatMap(part -> Stream.ofNullable(Subclasses.extensible(part)))
                .sorted(Comparator.comparing(Class::getName))
                .toList();
    }

    private static boolean isUntyped(Shape<?> shape) {
        return shape instanceof JsonLikeShape
                || (Shape.isContainer(shape) && parts(shape).stream().anyMatch(ShapeWalk::isUntyped));
    }

    /** Returns the members of a record or class, or null for any other shape. */
    static @Nullable Members members(Shape<?> shape) {
        return shape instanceof RecordShape record
                ? record.members()
                : shape instanceof ObjectShape object ? object.members() : null;
    }

    /** Returns whether a shape contains a shape that contains itself. */
    static boolean isRecursive(Shape<?> shape) {
        return isRecursive(shape, new IdentityHashMap<>());
    }

    private static boolean isRecursive(Shape<?> shape, IdentityHashMap<Shape<?>, Boolean> onPath) {
        Boolean known = onPath.putIfAbsent(shape, true);
        if (known != null) {
            return known;
        }
        for (Shape<?> part : parts(shape)) {
            if (isRecursive(part, onPath)) {
                return true;
            }
        }
        onPath.put(shape, false);
        return false;
    }

    private static void visit(Shape<?> shape, Set<Shape<?>> seen) {
        if (seen.add(shape)) {
            for (Shape<?> part : parts(shape)) {
                visit(part, seen);
            }
        }
    }

    private static Collection<Shape<Object>> parts(Shape<?> shape) {
        return switch (shape) {
            case SumShape sum -> sum.variants().values();
            case NamedShape named -> List.of(named);
            case OptionalShape<?> optional -> List.of(optional.inner());
            case AtomicShape atomic -> List.of(atomic.inner());
            case ArrayShape array -> List.of(array.inner());
            case CollectionShape collection -> List.of(collection.inner());
            case MapShape map -> List.of(map.key(), map.inner());
            case RecordShape record -> parts(record.members());
            case ObjectShape object -> parts(object.members());
            case Scalar<?> _, EnumShape<?> _, JsonLikeShape _, PropertiesShape _, JsonShape _ -> List.of();
            case ValueCodecShape _, GraphShape _ -> List.of();
        };
    }

    private static Collection<Shape<Object>> parts(Members members) {
        return IntStream.range(0, members.count())
                .mapToObj(i -> members.member(i).shape())
                .toList();
    }
}
