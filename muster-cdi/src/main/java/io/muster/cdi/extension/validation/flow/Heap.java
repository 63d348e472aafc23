package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The contents of the objects in one data-flow analysis. A slot holds every value that was ever stored in it. */
public final class Heap {
    /** The slot for the elements of an array or container, and for the values of a map. */
    public static final String ELEMENTS = "[elements]";

    /** The slot for the keys of a map. */
    public static final String KEYS = "[keys]";

    /** The prefix of slots for transient fields, which are part of neither state nor result. */
    public static final String TRANSIENT = "transient ";

    /** The slot for the objects that the result of an unknown method may contain. */
    public static final String PARTS = "[parts]";

    private static final int PATH_MAX = 6;

    private final Map<HeapObject, Map<String, Value>> slots = new HashMap<>();
    /** The values that were stored in the state. */
    private Value kept = Value.NONE;

    /** The containers that sort or hash their elements, and so forget the order in which they were filled. */
    private final Set<HeapObject> reordered = new HashSet<>();

    /** The objects whose slots were read. It is null unless only their changes count for the version. */
    private @Nullable Set<HeapObject> read;

    private int version;

    Heap copy() {
        Heap copy = new Heap();
        slots.forEach((object, own) -> copy.slots.put(object, new LinkedHashMap<>(own)));
        copy.kept = kept;
        return copy;
    }

    /** Returns a number that changes whenever a slot gains a value. */
    int version() {
        return version;
    }

    /** Keeps the version when an object changes that was not read yet. Only the objects then reach a fixed point. */
    public void ignoreUnread() {
        read = new HashSet<>();
    }

    private Map<String, Value> slotsOf(HeapObject object) {
        if (read != null) {
            read.add(object);
        }
        return slots.getOrDefault(object, Map.of());
    }

    /** Returns what a slot of the holder may contain. */
    public Value load(Value holder, String slot) {
        Value loaded = holder.onlySources();
        for (HeapObject object : holder.objects()) {
            Value content = stored(object, slot);
            loaded = loaded.or(
                    switch (object) {
                        case HeapObject.State state -> slot.startsWith(TRANSIENT) ? Value.NONE : Value.of(state);
                        case HeapObject.Held held ->
                            content.has(HeapObject.Service.class)
                                    ? Value.of(held).or(Value.of(new HeapObject.Service()))
                                    : Value.of(held);
                        case HeapObject.Given given -> part(given, slot, content);
                        // An injected Instance or collection is modeled as the same object as its elements.
                        case HeapObject.Shared shared -> slot.equals(ELEMENTS) ? Value.of(shared) : content;
                        case HeapObject.Scoped scoped -> slot.equals(ELEMENTS) ? Value.of(scoped) : Value.NONE;
                        case HeapObject.Lambda lambda ->
                            slot.equals(ELEMENTS) && holder.has(HeapObject.Held.class) ? Value.of(lambda) : content;
                        default ->
                            withoutReplacedState(reordered.contains(object) ? content.without(Kind.PERMUTED) : content);
                    });
        }
        return loaded;
    }

    /** Returns what a slot of a given object holds. A recursive structure is folded, so that the analysis ends. */
    private Value part(HeapObject.Given holder, String slot, Value content) {
        List<String> path = new ArrayList<>(holder.path());
        if (path.size() < PATH_MAX && Collections.frequency(path, slot) < (slot.equals(ELEMENTS) ? 2 : 1)) {
            path.add(slot);
        }
        Value all = content.or(Value.of(new HeapObject.Given(holder.origin(), path)));
        slots.computeIfAbsent(holder, _ -> new LinkedHashMap<>()).put(slot, all);
        return all;
    }

    /** Returns what is reached from a value through a sequence of slots. */
    public Value follow(Value from, List<String> path) {
        Value reached = from;
        for (String slot : path) {
            reached = load(reached, slot);
        }
        return reached;
    }

    /** Returns only what the analyzed code has stored in a slot. */
    public Value stored(HeapObject holder, String slot) {
        return slotsOf(holder).getOrDefault(slot, Value.NONE);
    }

    /** Records that a container forgets the order in which it was filled. */
    void reorder(Value container) {
        if (reordered.addAll(container.without(HeapObject.State.class).objects())) {
            version++;
        }
    }

    /** Records that a value becomes a part of the state. */
    void keep(Value value) {
        kept = kept.or(value);
    }

    /** Returns whether a value may refer to a part of the state when the analyzed call has ended. */
    public boolean isKept(Value value) {
        return isKept(value, _ -> true);
    }

    public boolean isKept(Value value, Predicate<String> through) {
        return value.has(HeapObject.State.class) || !Collections.disjoint(reachable(kept, through), value.objects());
    }

    /** Returns the objects of a value and all that they contain. */
    public Set<HeapObject> reachable(Value value) {
        return reachable(value, _ -> true);
    }

    /** Returns the objects of a value and those that it contains through the given slots. */
    public Set<HeapObject> reachable(Value value, Predicate<String> through) {
        Set<HeapObject> seen = new HashSet<>();
        Deque<HeapObject> open = new ArrayDeque<>(value.objects());
        while (!open.isEmpty()) {
            HeapObject object = open.remove();
            if (seen.add(object)) {
                slotsOf(object).forEach((slot, content) -> {
                    if (through.test(slot)) {
                        open.addAll(content.objects());
                    }
                });
            }
        }
        return seen;
    }

    /**
     * A deep copy often starts as a shallow copy whose parts are then replaced. Slots do not record the order of
     * stores, so a slot that has held both state and a local object is assumed to hold the local object.
     */
    private static Value withoutReplacedState(Value content) {
        if (!content.has(HeapObject.Local.class)) {
            return content;
        }
        Set<HeapObject> kept = content.objects().stream()
                .filter(object -> !(object instanceof HeapObject.State || object instanceof HeapObject.Held))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        return new Value(kept, content.sources());
    }

    /** Adds a value to a slot of the holder. State has no slots: all its parts are the same {@link HeapObject}. */
    public void store(Value holder, String slot, Value value) {
        for (HeapObject object : holder.objects()) {
            if (object instanceof HeapObject.State) {
                keep(value);
            } else if (!(object instanceof HeapObject.Blank
                    || object instanceof HeapObject.Literal
                    || object instanceof HeapObject.Service)) {
                Map<String, Value> own = slots.computeIfAbsent(object, _ -> new LinkedHashMap<>());
                Value before = own.getOrDefault(slot, Value.NONE);
                Value after = before.or(value);
                if (!after.equals(before)) {
                    own.put(slot, after);
                    if (read == null || read.contains(object)) {
                        version++;
                    }
                }
            }
        }
    }

    /** Returns the sources of the values and of all local objects that they contain. */
    public Value deepSources(Iterable<Value> values) {
        Value all = deepSources(values, Set.of());
        return reordered.isEmpty() ? all : all.without(Kind.PERMUTED).dependingOn(deepSources(values, reordered));
    }

    private Value deepSources(Iterable<Value> values, Set<HeapObject> skipped) {
        Value found = Value.NONE;
        Set<HeapObject> seen = new HashSet<>(skipped);
        Deque<Value> open = new ArrayDeque<>();
        values.forEach(open::add);
        while (!open.isEmpty()) {
            Value value = open.remove();
            found = found.dependingOn(value);
            for (HeapObject object : value.objects()) {
                if ((object instanceof HeapObject.Local || object instanceof HeapObject.Given) && seen.add(object)) {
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
    public sealed interface HeapObject {
        /** The instance of a replicated bean. */
        record Bean(Class<?> type) implements HeapObject {}

        /**
         * An object of the application that outlives the call and is not replicated.
         *
         * @param managed whether the container creates and injects it
         */
        record Shared(Class<?> type, boolean managed) implements HeapObject {}

        /**
         * The client proxy of a bean whose scope is narrower than the application. It accompanies the bean in a value.
         *
         * @param ofRequest whether the scope certainly belongs to the caller
         */
        record Scoped(String name, boolean ofRequest) implements HeapObject {
            /** Marks a value that a producer takes from the request, at each lookup. */
            static final Scoped PRODUCED = new Scoped("request, through the producer behind", true);
        }

        /**
         * A replicated collection. It accompanies a value that has had such a declared type, and remains when the value
         * gets a type of the JDK. It has no slots, because the elements of the collection are copies.
         */
        record Service() implements HeapObject {}

        /** Every object that is reachable from one unreplicated field. */
        record Held(Field field) implements HeapObject {}

        /**
         * An object that the analyzed code did not create: an argument, or the result of a replicated bean.
         *
         * @param origin the parameter or the call that supplies it
         * @param path the slots that lead to it from that argument or result
         */
        record Given(CallChain.Site origin, List<String> path) implements HeapObject {}

        /** The constants null and zero, which mark a field as not yet filled in. */
        record Blank() implements HeapObject {}

        /** A string literal. */
        record Literal() implements HeapObject {}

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
