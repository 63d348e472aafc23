package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the data-flow analysis knows about a run-time value. Immutable.
 *
 * @param objects the objects that it may refer to; empty for primitives and for objects of unknown origin
 * @param sources the non-deterministic inputs that it depends on
 * @param type the descriptor of its declared type, or empty if that is unknown
 */
public record Value(Set<HeapObject> objects, Set<Nondeterminism> sources, String type) {
    public static final Value NONE = new Value(Set.of(), Set.of());

    public Value(Set<HeapObject> objects, Set<Nondeterminism> sources) {
        this(objects, sources, "");
    }

    public static Value of(HeapObject object) {
        return new Value(Set.of(object), Set.of());
    }

    /** Returns this value with a declared type. */
    public Value as(String descriptor) {
        return new Value(objects, sources, descriptor);
    }

    /** Returns the declared class as {@code user} sees it; null if it is unknown or primitive. */
    @Nullable
    public Class<?> declaredClass(Class<?> user) {
        return Descriptor.isReference(type)
                ? Classes.load(type.startsWith("L") ? type.substring(1, type.length() - 1) : type, user)
                        .orElse(null)
                : null;
    }

    /** Returns the declared class as {@code user} sees it, and the classes of the new objects that this may be. */
    public Stream<Class<?>> classes(Class<?> user) {
        return Stream.concat(
                Stream.ofNullable(declaredClass(user)),
                objects.stream()
                        .<Class<?>>flatMap(each ->
                                Stream.ofNullable(each instanceof HeapObject.Local created ? created.type() : null)));
    }

    /** Returns whether this value may refer to an object of a kind. */
    public boolean has(Class<? extends HeapObject> kind) {
        // A stream would cost more than the test, which runs for most instructions.
        for (HeapObject object : objects) {
            if (kind.isInstance(object)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a value that may be this one or the other. */
    public Value or(Value other) {
        return new Value(
                union(objects, other.objects), union(sources, other.sources), type.equals(other.type) ? type : "");
    }

    /** Returns this value without the objects of a kind. */
    public Value without(Class<? extends HeapObject> kind) {
        Set<HeapObject> rest = new LinkedHashSet<>(objects);
        return rest.removeIf(kind::isInstance) ? new Value(rest, sources, type) : this;
    }

    /** Returns this value without the sources of some kinds. */
    Value without(Nondeterminism.Kind... kinds) {
        return sources.isEmpty() ? this : filter(source -> !List.of(kinds).contains(source.kind()));
    }

    /** Returns the sources of one kind, without the objects. */
    Value only(Nondeterminism.Kind kind) {
        return sources.isEmpty()
                ? NONE
                : filter(source -> source.kind() == kind).onlySources();
    }

    /** Returns this value with only the sources that pass a test. */
    Value filter(Predicate<Nondeterminism> kept) {
        Set<Nondeterminism> rest = new LinkedHashSet<>(sources);
        return rest.removeIf(kept.negate()) ? new Value(objects, rest, type) : this;
    }

    /** Returns this value with the sources of another added. */
    public Value dependingOn(Value other) {
        return other.sources.isEmpty() ? this : new Value(objects, union(sources, other.sources), type);
    }

    /** Returns the sources of this value, without its objects. */
    Value onlySources() {
        return NONE.dependingOn(this);
    }

    /** Keeps insertion order, so that messages are the same in every run. */
    private static <T> Set<T> union(Set<T> first, Set<T> second) {
        if (first.isEmpty()) {
            return second;
        }
        if (first.containsAll(second)) {
            return first;
        }
        Set<T> both = new LinkedHashSet<>(first);
        both.addAll(second);
        return both;
    }
}
