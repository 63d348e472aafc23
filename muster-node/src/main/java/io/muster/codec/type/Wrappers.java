package io.muster.codec.type;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Removes and restores the unmodifiable and synchronized wrappers of {@link Collections}. An instance is confined to
 * one thread.
 */
public final class Wrappers {
    private static final Map<String, UnaryOperator<Object>> WRAP = table();
    private static final ClassValue<String> NAMES = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            String name = type.getSimpleName().replace("RandomAccess", "");
            return type.getNestHost() == Collections.class && WRAP.containsKey(name) ? name : "";
        }
    };

    private final Set<Object> met = Collections.newSetFromMap(new IdentityHashMap<>(0));
    private @Nullable FirstField stream;

    /**
     * An object without its wrappers.
     *
     * @param names the wrappers, outermost first
     */
    public record Unwrapped(Object target, List<String> names) {
        /** Returns whether one of the wrappers is unmodifiable. */
        public boolean readOnly() {
            return areReadOnly(names);
        }
    }

    /** Returns whether any of the named wrappers is unmodifiable. */
    public static boolean areReadOnly(List<String> names) {
        return !names.isEmpty() && names.stream().anyMatch(name -> name.startsWith("Unmodifiable"));
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // a wrapper has the element type of its target
    private static Map<String, UnaryOperator<Object>> table() {
        Map<String, UnaryOperator<Object>> all = new HashMap<>();
        add(all, "Unmodifiable", Collection.class, Collections::unmodifiableCollection);
        add(all, "Unmodifiable", SequencedCollection.class, Collections::unmodifiableSequencedCollection);
        add(all, "Unmodifiable", List.class, Collections::unmodifiableList);
        add(all, "Unmodifiable", Set.class, Collections::unmodifiableSet);
        add(all, "Unmodifiable", SequencedSet.class, Collections::unmodifiableSequencedSet);
        add(all, "Unmodifiable", SortedSet.class, Collections::unmodifiableSortedSet);
        add(all, "Unmodifiable", NavigableSet.class, Collections::unmodifiableNavigableSet);
        add(all, "Unmodifiable", Map.class, Collections::unmodifiableMap);
        add(all, "Unmodifiable", SequencedMap.class, Collections::unmodifiableSequencedMap);
        add(all, "Unmodifiable", SortedMap.class, Collections::unmodifiableSortedMap);
        add(all, "Unmodifiable", NavigableMap.class, Collections::unmodifiableNavigableMap);
        add(all, "Synchronized", Collection.class, Collections::synchronizedCollection);
        add(all, "Synchronized", List.class, Collections::synchronizedList);
        add(all, "Synchronized", Set.class, Collections::synchronizedSet);
        add(all, "Synchronized", SortedSet.class, Collections::synchronizedSortedSet);
        add(all, "Synchronized", NavigableSet.class, Collections::synchronizedNavigableSet);
        add(all, "Synchronized", Map.class, Collections::synchronizedMap);
        add(all, "Synchronized", SortedMap.class, Collections::synchronizedSortedMap);
        add(all, "Synchronized", NavigableMap.class, Collections::synchronizedNavigableMap);
        return Map.copyOf(all);
    }

    private static <T> void add(
            Map<String, UnaryOperator<Object>> all, String kind, Class<T> type, Function<T, Object> wrap) {
        all.put(
                kind + type.getSimpleName(),
                target -> type.isInstance(target) ? wrap.apply(type.cast(target)) : target);
    }

    /**
     * Wraps an object in the named wrappers, which are listed outermost first. Skips any that does not fit its type.
     */
    public static Object wrap(Object target, List<String> names) {
        Object wrapped = target;
        for (String name : names.reversed()) {
            wrapped = WRAP.getOrDefault(name, UnaryOperator.identity()).apply(wrapped);
        }
        return wrapped;
    }

    /** Returns the name of a wrapper, or an empty string for any other object. */
    public static String nameOf(Object wrapper) {
        return NAMES.get(wrapper.getClass());
    }

    /** Returns whether a value is an unmodifiable or synchronized wrapper. */
    public static boolean isWrapper(Object value) {
        return !NAMES.get(value.getClass()).isEmpty();
    }

    /**
     * Removes the wrappers of an object. A wrapper stays if the object that it wraps is serialized through a proxy, as
     * immutable collections and {@code EnumSet} are.
     */
    public Unwrapped unwrap(Object value) {
        if (!isWrapper(value)) {
            return new Unwrapped(value, List.of());
        }
        List<String> names = new ArrayList<>();
        Object target = value;
        while (isWrapper(target)) {
            Object inner = firstField(target);
            if (!(inner instanceof Collection || inner instanceof Map)) {
                break;
            }
            names.add(NAMES.get(target.getClass()));
            target = inner;
        }
        return new Unwrapped(target, List.copyOf(names));
    }

    /** Returns whether a wrapper that {@link #unwrap} has left in place wraps an immutable collection. */
    public boolean wrapsImmutable(Object wrapper) {
        Object proxy = firstField(wrapper);
        return proxy != null && proxy.getClass().getName().equals("java.util.CollSer");
    }

    /** Returns whether a value is a wrapper that is equal only to itself, and was passed to this method before. */
    public boolean repeatsIdentity(Object value) {
        return value instanceof Collection && nameOf(value).endsWith("Collection") && !met.add(value);
    }

    private @Nullable Object firstField(Object wrapper) {
        try {
            if (stream == null) {
                stream = new FirstField();
            }
            return stream.of(wrapper);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Finds the target of a wrapper. The serial form is the only public way to it: the target is its first field. The
     * stream replaces every field by null, so no content is serialized.
     */
    private static final class FirstField extends ObjectOutputStream {
        private int seen;
        private @Nullable Object found;

        FirstField() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        @Nullable
        Object of(Object wrapper) throws IOException {
            seen = 0;
            found = null;
            writeObject(wrapper);
            reset();
            return found;
        }

        @Override
        protected @Nullable Object replaceObject(Object object) {
            seen++;
            if (seen == 2) {
                found = object;
            }
            return seen == 1 ? object : null;
        }
    }
}
