package io.muster.codec.shape;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lists the shapes that a shape consists of. */
final class ShapeWalk {
    private ShapeWalk() {}

    /** Returns a shape and those of its members, variants and elements, at any depth. */
    static Set<Shape<?>> all(Shape<?> root) {
        Set<Shape<?>> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        visit(root, seen);
        return seen;
    }

    /** Returns the members of a record or class, or null for any other shape. */
    static @Nullable Members members(Shape<?> shape) {
        return shape instanceof RecordShape record
                ? record.members()
                : shape instanceof ObjectShape object ? object.members() : null;
    }

    private static void visit(Shape<?> shape, Set<Shape<?>> seen) {
        if (!seen.add(shape)) {
            return;
        }
        switch (shape) {
            case SumShape sum -> sum.variants().values().forEach(variant -> visit(variant, seen));
            case OptionalShape<?> optional -> visit(optional.inner(), seen);
            case AtomicShape atomic -> visit(atomic.inner(), seen);
            case ArrayShape array -> visit(array.inner(), seen);
            case CollectionShape collection -> visit(collection.inner(), seen);
            case MapShape map -> {
                visit(map.key(), seen);
                visit(map.inner(), seen);
            }
            default -> {
                Members members = members(shape);
                for (int i = 0; members != null && i < members.count(); i++) {
                    visit(members.member(i).shape(), seen);
                }
            }
        }
    }
}
