package io.muster.codec.view;

import io.muster.codec.shape.ContainerForms;
import io.muster.codec.shape.SortOrders;
import io.muster.codec.type.Wrappers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Names the types that neither JSON nor a declaration gives: the class of a number that is declared as {@code Object},
 * and the order of a sorted container. A line of an export lists them by JSON Pointer.
 */
final class ValueTypes {
    /** The name of an order that an import cannot create. */
    static final String OTHER_ORDER = "other order";

    private static final String SORTED = "sorted";
    private static final String REVERSE = "reverse";
    private static final String CASE_INSENSITIVE = "case-insensitive";
    private static final List<String> NAMES =
            List.of("long", "float", "double", "BigDecimal", "BigInteger", SORTED, REVERSE, CASE_INSENSITIVE);

    /** A part of a JSON tree with the name of its type. */
    record Typed(String type, Object tree) {}

    private ValueTypes() {}

    /** Returns the type of a number whose JSON would be read as another class, or null. */
    static @Nullable String ofNumber(@Nullable Object value) {
        return switch (value) {
            case Long number when number == number.intValue() -> "long";
            case Float _ -> "float";
            case Double number when !Double.isFinite(number) -> "double";
            case BigDecimal _ -> "BigDecimal";
            case BigInteger _ -> "BigInteger";
            case null, default -> null;
        };
    }

    /** Returns the order that a container keeps by itself, or null if it has none. */
    static @Nullable String orderOf(@Nullable Object container) {
        if (container == null) {
            return null;
        }
        Object target =
                Wrappers.isWrapper(container) ? new Wrappers().unwrap(container).target() : container;
        if (!SortOrders.isSorted(target)) {
            boolean byEnum = target instanceof EnumMap || target instanceof EnumSet;
            return byEnum ? SORTED : ContainerForms.isAccessOrdered(target) ? OTHER_ORDER : null;
        }
        Comparator<?> comparator = SortOrders.comparator(target);
        if (comparator == null || comparator.equals(Collections.reverseOrder())) {
            return comparator == null ? SORTED : REVERSE;
        }
        return comparator.equals(String.CASE_INSENSITIVE_ORDER) ? CASE_INSENSITIVE : OTHER_ORDER;
    }

    /** Replaces the parts of a line that its member {@code types} names. A part that has been deleted is ignored. */
    static void attach(Map<String, @Nullable Object> line) {
        if (!(line.get("types") instanceof Map<?, ?> types)) {
            return;
        }
        types.forEach((pointer, type) -> {
            if (!NAMES.contains(String.valueOf(type))) {
                throw new IllegalArgumentException("'types' has an unknown type. Use one of " + NAMES);
            }
            Object parent = line;
            String[] steps = String.valueOf(pointer).split("/", -1);
            for (int i = 1; i < steps.length; i++) {
                parent = step(
                        parent, steps[i].replace("~1", "/").replace("~0", "~"), i == steps.length - 1 ? type : null);
            }
        });
    }

    /** Returns a child of a tree, and gives it a type unless that is null. */
    @SuppressWarnings("unchecked") // the parser's own maps and lists
    private static @Nullable Object step(@Nullable Object parent, String name, @Nullable Object type) {
        Object tree = parent instanceof Typed typed ? typed.tree : parent;
        int index = name.matches("\\d{1,9}") ? Integer.parseInt(name) : Integer.MAX_VALUE;
        Object child = tree instanceof Map<?, ?> map
                ? map.get(name)
                : tree instanceof List<?> list && index < list.size() ? list.get(index) : null;
        if (child != null && type != null && tree instanceof Map<?, ?> map) {
            ((Map<String, Object>) map).put(name, new Typed(type.toString(), child));
        } else if (child != null && type != null && tree instanceof List<?> list) {
            ((List<Object>) list).set(index, new Typed(type.toString(), child));
        }
        return child;
    }

    /** Returns a number of the named class. */
    static Object number(Typed typed) {
        String text = typed.tree.toString();
        return switch (typed.type) {
            case "long" -> new BigDecimal(text).longValueExact();
            case "float" -> Float.valueOf(text);
            case "double" -> Double.valueOf(text);
            case "BigDecimal" -> new BigDecimal(text);
            case "BigInteger" -> new BigDecimal(text).toBigIntegerExact();
            default -> throw new IllegalArgumentException("a number cannot be " + typed.type);
        };
    }

    /** Returns an empty map of the named order, or {@code usual} if it has that order. */
    static Map<Object, Object> map(String order, Map<Object, Object> usual) {
        return order.equals(orderOf(usual)) ? usual : new TreeMap<>(comparator(order));
    }

    /** Like {@link #map}, for a collection. */
    static Collection<Object> collection(String order, Collection<Object> usual, Class<?> declared) {
        if (order.equals(orderOf(usual))) {
            return usual;
        }
        return Queue.class.isAssignableFrom(declared)
                ? new PriorityQueue<>(comparator(order))
                : new TreeSet<>(comparator(order));
    }

    @SuppressWarnings("unchecked") // a container refuses an element that it cannot compare
    private static @Nullable Comparator<Object> comparator(String order) {
        return switch (order) {
            case SORTED -> null;
            case REVERSE -> Collections.reverseOrder();
            case CASE_INSENSITIVE -> (Comparator<Object>) (Comparator<?>) String.CASE_INSENSITIVE_ORDER;
            default -> throw new IllegalArgumentException("a container cannot be " + order);
        };
    }
}
