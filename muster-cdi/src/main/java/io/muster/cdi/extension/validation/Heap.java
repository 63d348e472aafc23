package io.muster.cdi.extension.validation;

import io.muster.bytecode.ClassFile;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The contents of the objects in one data-flow analysis. A slot holds every value that was ever stored in it. */
final class Heap {
    /** The slot for the elements of an array or container, and for the values of a map. */
    static final String ELEMENTS = "[elements]";

    /** The slot for the keys of a map. */
    static final String KEYS = "[keys]";

    /** The prefix of slots for transient fields, which are part of neither state nor result. */
    static final String TRANSIENT = "transient ";

    private final Map<HeapObject, Map<String, Value>> slots = new HashMap<>();
    private int version;

    /** Returns a number that changes whenever a slot gains a value. */
    int version() {
        return version;
    }

    /** Returns what a slot of the holder may contain. */
    Value load(Value holder, String slot) {
        Value loaded = holder.onlySources();
        for (HeapObject object : holder.objects()) {
            Value content = slots.getOrDefault(object, Map.of()).getOrDefault(slot, Value.NONE);
            loaded = loaded.or(
                    switch (object) {
                        case HeapObject.State state -> slot.startsWith(TRANSIENT) ? Value.NONE : Value.of(state);
                        case HeapObject.Held held -> Value.of(held);
                        // An injected Instance or collection is modeled as the same object as its elements.
                        case HeapObject.Shared shared -> slot.equals(ELEMENTS) ? Value.of(shared) : content;
                        case HeapObject.Lambda lambda -> content;
                        default -> withoutReplacedState(content);
                    });
        }
        return loaded;
    }

    /**
     * A deep copy often starts as a shallow copy whose parts are then replaced. Slots do not record the order of
     * stores, so a slot that has held both state and a local object is assumed to hold the local object.
     */
    private static Value withoutReplacedState(Value content) {
        if (content.objects().stream().noneMatch(HeapObject.Local.class::isInstance)) {
            return content;
        }
        Set<HeapObject> kept = content.objects().stream()
                .filter(object -> !(object instanceof HeapObject.State || object instanceof HeapObject.Held))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        return new Value(kept, content.sources());
    }

    /** Adds a value to a slot of the holder. State has no slots: all its parts are the same {@link HeapObject}. */
    void store(Value holder, String slot, Value value) {
        for (HeapObject object : holder.objects()) {
            if (!(object instanceof HeapObject.State)) {
                Map<String, Value> own = slots.computeIfAbsent(object, key -> new LinkedHashMap<>());
                Value before = own.getOrDefault(slot, Value.NONE);
                Value after = before.or(value);
                if (!after.equals(before)) {
                    own.put(slot, after);
                    version++;
                }
            }
        }
    }

    /** Returns the sources of the values and of all local objects that they contain. */
    Value deepSources(Iterable<Value> values) {
        Value found = Value.NONE;
        Set<HeapObject> seen = new HashSet<>();
        Deque<Value> open = new ArrayDeque<>();
        values.forEach(open::add);
        while (!open.isEmpty()) {
            Value value = open.remove();
            found = found.dependingOn(value);
            for (HeapObject object : value.objects()) {
                if (object instanceof HeapObject.Local && seen.add(object)) {
                    slots.getOrDefault(object, Map.of()).forEach((slot, content) -> {
                        if (!slot.startsWith(TRANSIENT)) {
                            open.add(content);
                        }
                    });
                }
            }
        }
        return found;
    }

    /** An object in the data-flow analysis. One instance stands for many run-time objects. */
    sealed interface HeapObject {
        /** The instance of a replicated bean. */
        record Bean(Class<?> type) implements HeapObject {}

        /**
         * An object of the application that outlives the call and is not replicated.
         *
         * @param managed whether the container creates and injects it
         */
        record Shared(Class<?> type, boolean managed) implements HeapObject {}

        /** Every object that is reachable from one unreplicated field. */
        record Held(Field field) implements HeapObject {}

        /** Every object that is reachable from one state field. */
        record State(String field) implements HeapObject {}

        /**
         * The objects that one instruction creates during the analyzed call.
         *
         * @param type their class, if the instruction names it
         */
        record Local(CallChain.Site site, @Nullable Class<?> type) implements HeapObject {}

        /**
         * A lambda or method reference.
         *
         * @param method the name of the interface method that it implements
         * @param target the method that it calls
         * @param captures the number of captured values, which precede the arguments
         */
        record Lambda(CallChain.Site site, String method, ClassFile.Use target, int captures) implements HeapObject {}
    }
}
