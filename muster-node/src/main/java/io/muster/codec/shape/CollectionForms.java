package io.muster.codec.shape;

import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.OrderPolicy;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Containers;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Records the concrete class of a collection in a snapshot where the decoder would otherwise create another one. For
 * example, a {@code Map} field may hold a {@code TreeMap} whose order later writes rely on. Arguments and most results
 * carry no form; their declared type decides, and {@link SortOrders} detects an order that would be lost.
 *
 * <pre>
 *  collection  {str form: [value, ...]}
 *  map         [str form, {key: value, ...}]
 *  form        simple name of a class of the JDK, with "-reversed" or "-caseless" for these two orders
 * </pre>
 *
 * <p>Every version reads these forms, so none can be added; {@link ContainerForms} has the others. Other comparators
 * cannot be encoded; they are restored only if a constructor creates them.
 */
public final class CollectionForms {
    private static final Map<String, Containers.Kind<Collection<Object>>> COLLECTIONS = new HashMap<>();
    private static final Map<String, Containers.Kind<Map<Object, Object>>> MAPS = new HashMap<>();
    private static final byte[] ONE_PAIR = {(byte) 0x81};
    private static final byte[] TWO_ELEMENTS = {(byte) 0x92};

    /** Whether a class overrides the behavior of a JDK collection, as a size-bounded map does. */
    private static final ClassValue<Boolean> OVERRIDES_BEHAVIOR = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            boolean overrides = false;
            Class<?> at = type;
            for (; !at.getName().startsWith("java."); at = at.getSuperclass()) {
                overrides |= Arrays.stream(at.getDeclaredMethods())
                        .anyMatch(method -> !method.isSynthetic()
                                && !Modifier.isStatic(method.getModifiers())
                                && !Modifier.isPrivate(method.getModifiers()));
            }
            // A subclass of an abstract class such as AbstractMap must override methods, and usually behaves normally.
            return overrides && at != Object.class && !Modifier.isAbstract(at.getModifiers());
        }
    };

    /** The kinds of comparator that a snapshot distinguishes for a sorted collection. */
    private enum Order {
        NATURAL("", null),
        REVERSED("-reversed", Collections.reverseOrder()),
        CASELESS("-caseless", String.CASE_INSENSITIVE_ORDER),
        OWN("-own", null);

        private final String suffix;

        @SuppressWarnings("ImmutableEnumChecker") // both are constants of the JDK
        private final @Nullable Comparator<?> comparator;

        Order(String suffix, @Nullable Comparator<?> comparator) {
            this.suffix = suffix;
            this.comparator = comparator;
        }

        static Order of(@Nullable Object container) {
            Comparator<?> found = Containers.comparator(container);
            if (found == null || found.equals(Comparator.naturalOrder())) {
                return NATURAL;
            }
            return found.equals(REVERSED.comparator) ? REVERSED : found.equals(CASELESS.comparator) ? CASELESS : OWN;
        }
    }

    static {
        Containers.COLLECTIONS
                .values()
                .forEach(kind -> COLLECTIONS.put(kind.type().getSimpleName(), kind));
        Containers.MAPS.values().forEach(kind -> MAPS.put(kind.type().getSimpleName(), kind));
    }

    private CollectionForms() {}

    /**
     * Writes a tag such as {@code TreeSet-reversed} before a collection's elements, so that decoding restores its class
     * and sort order. Writes nothing if no tag is needed.
     */
    static void begin(
            Packer out,
            Collection<Object> value,
            @Nullable Object initial,
            Class<?> declared,
            Containers.Kind<?> kind) {
        String form = out.exact() ? tag(value, initial, kind) : outsideState(out, value, initial, declared, kind);
        writeTag(out, form, false);
    }

    /**
     * Writes a tag such as {@code TreeMap-reversed} before a map's entries, so that decoding restores its class and
     * sort order. Writes nothing if no tag is needed.
     */
    static void begin(
            Packer out,
            Map<Object, Object> value,
            @Nullable Object initial,
            Class<?> declared,
            Containers.Kind<?> kind) {
        String form = out.exact() ? tag(value, initial, kind) : outsideState(out, value, initial, declared, kind);
        writeTag(out, form, true);
    }

    /** Writes the tag of a map or collection, unless it is null. */
    public static void writeTag(Packer out, @Nullable String form, boolean ofMap) {
        if (form == null) {
            return;
        }
        if (ofMap) {
            out.tuple(2);
        } else {
            out.map(1);
            out.end();
        }
        out.string(form);
    }

    /**
     * Returns the tag, such as {@code TreeSet-reversed}, that tells the decoder how a collection or map is sorted. Used
     * for arguments, results and copies. Returns null if decoding keeps the order anyway, or if the packer ignores sort
     * orders.
     *
     * <p>Throws {@link NotEncodableException} if a tag is needed, but the comparator is a custom one or the packer is
     * not set to keep sort orders.
     */
    private static @Nullable String outsideState(
            Packer out, Object value, @Nullable Object initial, Class<?> declared, Containers.Kind<?> kind) {
        if (out.sortOrders() == OrderPolicy.IGNORE) {
            return kind.sorted()
                            && !SortOrders.isSorted(initial)
                            && Extensions.of(out).named() != null
                    ? inResult(value, kind)
                    : null;
        }
        if (!SortOrders.isSorted(value) || !SortOrders.wouldLoseOrder(value, initial, declared, kind)) {
            return null;
        }
        Class<?> type = kind.sorted()
                ? kind.type()
                : value instanceof SortedMap<?, ?>
                        ? TreeMap.class
                        : value instanceof SortedSet<?> ? TreeSet.class : value.getClass();
        Order order = Order.of(value);
        if (out.sortOrders() == OrderPolicy.KEEP
                && order != Order.OWN
                && Containers.isSorted(type)
                && declared.isAssignableFrom(type)) {
            return type.getSimpleName() + order.suffix;
        }
        throw SortOrders.refusal(value, declared);
    }

    /** Returns the tag of a sorted container in the result of a write, or null if none is needed or none fits. */
    private static @Nullable String inResult(Object value, Containers.Kind<?> kind) {
        Order order = Order.of(value);
        return (order == Order.REVERSED || order == Order.CASELESS) && !SortOrders.ascends(value)
                ? kind.type().getSimpleName() + order.suffix
                : null;
    }

    /** Returns the tag that a container has in a snapshot, or null if it needs none. */
    public static @Nullable String tag(Object value, @Nullable Object initial, Containers.Kind<?> kind) {
        Class<?> usual = kind.type();
        Class<?> type = value.getClass();
        Order order = Order.of(value);
        boolean same = initial == null
                ? type == usual && order == Order.NATURAL
                : type == initial.getClass() && order == Order.of(initial);
        if (same) {
            return null;
        }
        String name = value instanceof EnumSet<?> ? "EnumSet" : type.getSimpleName();
        boolean known = type == EnumMap.class
                || value instanceof EnumSet<?>
                || Containers.COLLECTIONS.containsKey(type)
                || Containers.MAPS.containsKey(type);
        if (known && order == Order.OWN) {
            throw new NotEncodableException(
                    "",
                    "a " + name + " with a custom comparator, which cannot be restored",
                    "Keep it in a field that the constructor initializes, or use natural or reverse order");
        }
        if (!known && OVERRIDES_BEHAVIOR.get(type)) {
            throw new NotEncodableException(
                    "",
                    "a " + type.getName() + ", which overrides its superclass and cannot be restored",
                    "Keep it in a field that the constructor initializes, or move its logic into the write");
        }
        if (!known && kind.sorted() && order != Order.OWN && order != Order.of(initial)) {
            // A view, such as a descending map, is restored as the usual class in the same order.
            return usual.getSimpleName() + order.suffix;
        }
        return known ? name + order.suffix : null;
    }

    /**
     * Reads a stored class name and returns an empty collection of that class. Returns null if no name is stored or the
     * class does not match the declared type.
     */
    static @Nullable Collection<Object> collection(Unpacker in, Class<?> declared, Shape<Object> elements) {
        if (!(in.exact() || in.watchesOrder()) || !in.skips(ONE_PAIR)) {
            return null;
        }
        Collection<Object> empty = collection(in, in.string(), elements);
        return declared.isInstance(empty) ? empty : null;
    }

    /**
     * Returns an empty collection of the class and order that {@code form} names, or null if it is an {@code EnumSet}
     * and the elements are not enum constants.
     */
    @SuppressWarnings({"unchecked", "rawtypes"})
    static @Nullable Collection<Object> collection(Unpacker in, String form, Shape<Object> elements) {
        if (form.equals("EnumSet")) {
            return elements instanceof EnumShape constants ? EnumSet.noneOf(constants.type()) : null;
        }
        return make(in, form, COLLECTIONS);
    }

    /**
     * Reads the name of a map's concrete class, which may precede its entries, and returns an empty map of that class.
     * Returns null if there is no name or the class is not assignable to {@code declared}.
     */
    static @Nullable Map<Object, Object> map(Unpacker in, Class<?> declared, Shape<Object> keys) {
        if (!(in.exact() || in.watchesOrder()) || !in.skips(TWO_ELEMENTS)) {
            return null;
        }
        Map<Object, Object> empty = map(in, in.string(), keys);
        return declared.isInstance(empty) ? empty : null;
    }

    /**
     * Returns an empty map of the class and order that {@code form} names, or null if it is an {@code EnumMap} and the
     * keys are not enum constants.
     */
    @SuppressWarnings({"unchecked", "rawtypes"})
    static @Nullable Map<Object, Object> map(Unpacker in, String form, Shape<Object> keys) {
        if (form.equals("EnumMap")) {
            return keys instanceof EnumShape constants ? new EnumMap(constants.type()) : null;
        }
        return make(in, form, MAPS);
    }

    /** Returns the form of a collection or map, or null if no form describes its class and comparator. */
    public static @Nullable String name(Object container) {
        if (container instanceof EnumSet<?>) {
            return "EnumSet";
        }
        Class<?> type = container.getClass();
        Order order = Order.of(container);
        boolean known =
                type == EnumMap.class || Containers.COLLECTIONS.containsKey(type) || Containers.MAPS.containsKey(type);
        return known && order != Order.OWN ? type.getSimpleName() + order.suffix : null;
    }

    /** Returns a text that is equal for containers whose comparators are of the same kind. */
    public static String orderOf(Object container) {
        return Order.of(container).suffix;
    }

    @SuppressWarnings("unchecked") // the encoded collection used this comparator for the same elements
    private static <C> C make(Unpacker in, String form, Map<String, Containers.Kind<C>> kinds) {
        for (Order order : Order.values()) {
            Containers.Kind<C> kind = form.endsWith(order.suffix)
                    ? kinds.get(form.substring(0, form.length() - order.suffix.length()))
                    : null;
            if (kind != null && order != Order.OWN) {
                return kind.make().apply((Comparator<Object>) order.comparator);
            }
        }
        throw in.malformed("unknown collection form " + form + "; written by a newer version?");
    }
}
