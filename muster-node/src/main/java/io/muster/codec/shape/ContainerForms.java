package io.muster.codec.shape;

import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Containers;
import io.muster.codec.type.HashTables;
import io.muster.codec.type.UnsupportedTypes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Names and rebuilds the kinds of collections and maps that a snapshot records in its notes. Such a name, for example
 * {@code List.of}, is a <em>form</em>. The forms include those of {@link CollectionForms}, and others that versions
 * without notes cannot read as a tag.
 */
public final class ContainerForms {
    /**
     * The form of a key or value view of a map, which a constructor has put into a field. Its content is not restored.
     */
    public static final String VIEW = "view";

    private static final String ACCESS_ORDERED = "LinkedHashMap-access";
    private static final String KEY_SET = "newKeySet";

    /** The factories of fixed-size collections, by form. */
    private static final Map<String, Function<Collection<Object>, Object>> FIXED_COLLECTIONS = Map.of(
            "List.of", List::copyOf,
            "Set.of", Set::copyOf,
            "Stream.toList", content -> content.stream().toList(),
            "Arrays.asList", content -> Arrays.asList(content.toArray()),
            "EmptyList", _ -> Collections.emptyList(),
            "EmptySet", _ -> Collections.emptySet(),
            "SingletonList",
                    content -> Collections.singletonList(content.iterator().next()),
            "SingletonSet", content -> Collections.singleton(content.iterator().next()),
            "CopiesList",
                    content -> Collections.nCopies(
                            content.size(),
                            content.isEmpty() ? "" : content.iterator().next()));

    /** The factories of fixed-size maps, by form. */
    private static final Map<String, Function<Map<Object, Object>, Object>> FIXED_MAPS = Map.of(
            "Map.of", Map::copyOf,
            "EmptyMap", _ -> Collections.emptyMap(),
            "SingletonMap", ContainerForms::singleton);

    private static final ClassValue<String> FIXED = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            Class<?> home = type.getNestHost();
            if (home.getName().equals("java.util.ImmutableCollections")) {
                return List.class.isAssignableFrom(type)
                        ? "List.of"
                        : Map.class.isAssignableFrom(type) ? "Map.of" : "Set.of";
            }
            String name =
                    home == Arrays.class ? "Arrays.asList" : home == Collections.class ? type.getSimpleName() : "";
            return FIXED_COLLECTIONS.containsKey(name) || FIXED_MAPS.containsKey(name) ? name : "";
        }
    };

    private ContainerForms() {}

    private static Object singleton(Map<Object, Object> content) {
        Map.Entry<Object, Object> only = content.entrySet().iterator().next();
        return Collections.singletonMap(only.getKey(), only.getValue());
    }

    /** Returns whether the size of a container cannot change. */
    public static boolean isFixed(Object container) {
        return !FIXED.get(container.getClass()).isEmpty();
    }

    /** Returns whether a form names a container whose size cannot change. */
    public static boolean isFixedForm(String form) {
        return FIXED_COLLECTIONS.containsKey(form) || FIXED_MAPS.containsKey(form);
    }

    /** Returns whether the content of a container cannot change. */
    public static boolean isImmutable(Object container) {
        return isFixed(container) && container.getClass().getNestHost() != Arrays.class;
    }

    /** Returns whether a collection is the keys, values or entries of a map, to which nothing can be added. */
    public static boolean isView(Object container) {
        if (container instanceof ConcurrentHashMap.KeySetView<?, ?> keys) {
            return keys.getMappedValue() == null;
        }
        Class<?> home = container.getClass().getNestHost();
        return container instanceof Collection
                && Map.class.isAssignableFrom(home)
                && (UnsupportedTypes.isPlatform(home) || Containers.MAPS.containsKey(home));
    }

    /** Returns whether a container is a {@code LinkedHashMap} that moves an entry when it is read. */
    @SuppressWarnings("unchecked") // the copy is emptied first
    public static boolean isAccessOrdered(Object container) {
        if (container.getClass() != LinkedHashMap.class) {
            return false;
        }
        LinkedHashMap<Object, Object> probe;
        try {
            probe = (LinkedHashMap<Object, Object>) ((LinkedHashMap<?, ?>) container).clone();
        } catch (RuntimeException | StackOverflowError e) {
            // A key can no longer be hashed. StateSurvey reports that.
            return false;
        }
        probe.clear();
        probe.put(0, 0);
        probe.put(1, 1);
        probe.put(0, 0);
        return probe.firstEntry().getKey().equals(1);
    }

    /** Returns the form of an already unwrapped collection or map, or null if no form describes it. */
    public static @Nullable String of(Object container) {
        String fixed = FIXED.get(container.getClass());
        if (!fixed.isEmpty()) {
            return fixed.equals("List.of") && acceptsNull((List<?>) container) ? "Stream.toList" : fixed;
        }
        if (container instanceof ConcurrentHashMap.KeySetView) {
            return isView(container) ? null : KEY_SET;
        }
        if (container.getClass() == Stack.class) {
            return "Stack";
        }
        return isAccessOrdered(container) ? ACCESS_ORDERED : CollectionForms.name(container);
    }

    @SuppressWarnings("ReferenceEquality") // copyOf returns a list itself if it rejects null
    private static boolean acceptsNull(List<?> immutable) {
        try {
            return List.copyOf(immutable) != immutable;
        } catch (NullPointerException holdsNull) {
            return true;
        }
    }

    /** Returns a collection of a note's form with the given content, or null if the form does not fit the elements. */
    @SuppressWarnings("JdkObsolete") // users may store a Stack
    public static @Nullable Object collection(
            Unpacker in, String form, int capacity, Collection<Object> content, Shape<Object> elements) {
        Function<Collection<Object>, Object> fixed = FIXED_COLLECTIONS.get(form);
        if (fixed != null) {
            return fixed.apply(content);
        }
        Collection<Object> made = switch (form) {
            case "Stack" -> new Stack<>();
            case "HashSet" -> capacity > 0 ? new HashSet<>(capacity) : new HashSet<>();
            case KEY_SET -> capacity > 0 ? ConcurrentHashMap.newKeySet(capacity / 2) : ConcurrentHashMap.newKeySet();
            default -> CollectionForms.collection(in, form, elements);
        };
        if (made != null) {
            HashTables.fill(made, content, capacity);
        }
        return made;
    }

    /** Returns a map of a note's form with the given content, or null if the form does not fit the keys. */
    @SuppressWarnings("JdkObsolete") // users may store a Hashtable
    public static @Nullable Object map(
            Unpacker in, String form, int capacity, Map<Object, Object> content, Shape<Object> keys) {
        Function<Map<Object, Object>, Object> fixed = FIXED_MAPS.get(form);
        if (fixed != null) {
            return fixed.apply(content);
        }
        Map<Object, Object> made = switch (form) {
            case ACCESS_ORDERED -> new LinkedHashMap<>(16, 0.75f, true);
            case "HashMap" -> capacity > 0 ? new HashMap<>(capacity) : new HashMap<>();
            case "Hashtable" -> capacity > 0 ? new Hashtable<>(capacity) : new Hashtable<>();
            case "ConcurrentHashMap" ->
                capacity > 0 ? new ConcurrentHashMap<>(capacity / 2) : new ConcurrentHashMap<>();
            default -> CollectionForms.map(in, form, keys);
        };
        if (made != null) {
            HashTables.fill(made, content, capacity);
        }
        return made;
    }

    /**
     * Replaces the content of {@code target}. Returns false if it is unmodifiable, or if only one of the two is a map.
     */
    @SuppressWarnings("unchecked") // both hold the values of one field
    public static boolean replaceContent(Object target, Object content, int capacity) {
        if (target instanceof Map<?, ?> map && content instanceof Map<?, ?> && Containers.tryClear(map, map::clear)) {
            HashTables.fill((Map<Object, Object>) map, (Map<Object, Object>) content, capacity);
            return true;
        }
        if (!(target instanceof Collection<?> collection) || !(content instanceof Collection<?> elements)) {
            return false;
        }
        if (isFixed(target) && !isImmutable(target) && collection.size() == elements.size()) {
            Collections.copy((List<Object>) target, new ArrayList<>(elements));
            return true;
        }
        if (isView(collection) || !Containers.tryClear(collection, collection::clear)) {
            return false;
        }
        HashTables.fill((Collection<Object>) collection, (Collection<Object>) elements, capacity);
        return true;
    }
}
