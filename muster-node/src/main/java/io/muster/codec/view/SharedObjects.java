package io.muster.codec.view;

import io.muster.codec.shape.ContainerForms;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.shape.Tracker;
import io.muster.codec.shape.ValueWalk;
import io.muster.codec.type.Wrappers;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The mutable objects to which a state has several references. JSON repeats such an object. */
public final class SharedObjects {
    /** The shared objects of a value that has just been decoded. */
    static final SharedObjects NONE = new SharedObjects();

    private final Set<Object> shared = Collections.newSetFromMap(new IdentityHashMap<>());

    private record Part(Shape<?> shape, Object value) {}

    private SharedObjects() {}

    /** Searches the beans of one group, which must not change meanwhile. */
    public static SharedObjects of(List<StateObject> beans) {
        SharedObjects found = new SharedObjects();
        Search search = found.new Search();
        beans.forEach(bean -> bean.fields().forEach((_, field) -> search.from(field, bean.holdsInitial(field))));
        return found;
    }

    /** Returns whether an object, or the container behind a wrapper, is shared. */
    boolean contains(Object value) {
        return !shared.isEmpty() && shared.contains(target(value));
    }

    private static Object target(Object value) {
        return Wrappers.isWrapper(value) ? new Wrappers().unwrap(value).target() : value;
    }

    /** Uses a stack of its own, because objects may form a chain of any length. */
    private final class Search extends ValueWalk<Boolean, RuntimeException> {
        private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        private final Set<Object> revisited = Collections.newSetFromMap(new IdentityHashMap<>());
        private final Set<Object> constructed = Collections.newSetFromMap(new IdentityHashMap<>());
        private final IdentityHashMap<Shape<?>, Boolean> immutable = new IdentityHashMap<>();
        private final ArrayDeque<Part> open = new ArrayDeque<>();

        void from(FieldView field, boolean isInitial) {
            Object value = field.value();
            // The constructor restores what it has shared, such as a map and its unmodifiable view.
            if (value == null || (isInitial && !constructed.add(target(value)))) {
                return;
            }
            value(field.shape(), value);
            while (!open.isEmpty()) {
                Part next = open.pop();
                visit(next.shape, next.value);
            }
        }

        @Override
        protected Boolean value(Shape<?> shape, @Nullable Object value) {
            if (value == null || shape.isPlain() || value instanceof String || value instanceof Boolean) {
                return true;
            }
            boolean mutable = isMutable(shape, value);
            if (mutable && !seen.add(target(value))) {
                shared.add(target(value));
            } else if (mutable || seen.add(value) || revisited.add(value)) {
                // The second visit of an immutable object finds its mutable parts, and a third would find no more.
                open.push(new Part(shape, value));
            }
            return true;
        }

        private boolean isMutable(Shape<?> shape, Object value) {
            boolean container = value instanceof Map || value instanceof Collection;
            return Tracker.isOccurrence(shape, value)
                    && !(value instanceof Record)
                    && (container ? !ContainerForms.isImmutable(target(value)) : !isImmutable(shape));
        }

        private boolean isImmutable(Shape<?> shape) {
            return immutable.computeIfAbsent(shape, _ -> shape.immutable(new HashSet<>()));
        }

        @Override
        protected Boolean object(Shape<?> shape, Members declared, Object value) {
            Members members = Subclasses.shownMembers(shape, value);
            for (int i = 0; i < members.count(); i++) {
                value(members.member(i).shape(), members.member(i).getter().get(value));
            }
            return true;
        }

        @Override
        protected Boolean variant(Class<?> type, @Nullable Shape<?> shape, Object value) {
            return shape == null || visit(shape, value);
        }

        @Override
        protected Boolean elements(Shape<?> inner, Collection<?> values) {
            if (!inner.isPlain()) {
                values.forEach(element -> value(inner, element));
            }
            return true;
        }

        @Override
        protected Boolean entries(Shape<?> key, Shape<?> inner, Map<?, ?> map) {
            return elements(key, map.keySet()) && elements(inner, map.values());
        }

        @Override
        protected Boolean scalar(Object value) {
            return true;
        }

        @Override
        protected Boolean json(JsonShape shape, Object value) {
            return true;
        }

        @Override
        protected Boolean opaque(Supplier<byte[]> bytes) {
            return true;
        }
    }
}
