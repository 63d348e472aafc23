package io.muster.cdi.extension.validation;

import io.muster.cdi.extension.validation.Heap.HeapObject;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * What the data-flow analysis knows about a run-time value. Immutable.
 *
 * @param objects the objects that it may refer to; empty for primitives and for objects of unknown origin
 * @param sources the non-deterministic inputs that it depends on
 */
record Value(Set<HeapObject> objects, Set<Nondeterminism> sources) {
    static final Value NONE = new Value(Set.of(), Set.of());

    static Value of(HeapObject object) {
        return new Value(Set.of(object), Set.of());
    }

    /** Returns a value that may be this one or the other. */
    Value or(Value other) {
        return new Value(union(objects, other.objects), union(sources, other.sources));
    }

    /** Returns this value with the sources of another added. */
    Value dependingOn(Value other) {
        return other.sources.isEmpty() ? this : new Value(objects, union(sources, other.sources));
    }

    /** Returns the sources of this value, without its objects. */
    Value onlySources() {
        return NONE.dependingOn(this);
    }

    /** Keeps insertion order, so that messages are the same in every run. */
    private static <T> Set<T> union(Set<T> first, Set<T> second) {
        if (first.containsAll(second)) {
            return first;
        }
        Set<T> both = new LinkedHashSet<>(first);
        both.addAll(second);
        return both;
    }
}
