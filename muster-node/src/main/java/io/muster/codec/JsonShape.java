package io.muster.codec;

import io.muster.spi.JsonBinding;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a value as the tree of its JSON text; see {@link JsonLikeShape}. A node without the class can read that tree.
 *
 * <p>Commands and results have their members sorted by name, so that equal values give equal bytes. Snapshots and
 * copies keep the order, which later writes may depend on.
 */
record JsonShape(Type type, JsonBinding binding, JsonMembers members) implements Shape<Object> {
    private static final int DETAIL_MAX = 300;

    /** Returns the JSON tree of a value. */
    @Nullable
    Object tree(Object value) {
        try {
            return JsonText.parse(binding.write(value, type), LinkedHashMap::new);
        } catch (Exception e) {
            throw refusal("cannot be written as JSON", e, "");
        }
    }

    /**
     * Converts a JSON tree to an object of this codec's type. Throws {@link IllegalArgumentException} if the JSON
     * library rejects the tree.
     */
    Object value(@Nullable Object tree) {
        try {
            return Objects.requireNonNull(binding.read(JsonText.write(tree), type), "null");
        } catch (Exception e) {
            // The messages of JSON libraries quote values.
            boolean open = members.sensitive().isEmpty();
            String detail = open
                    ? e.toString().lines().findFirst().orElse("")
                    : e.getClass().getName();
            throw new IllegalArgumentException(
                    detail.substring(0, Math.min(detail.length(), DETAIL_MAX)), open ? e : null);
        }
    }

    private NotEncodableException refusal(String what, Exception cause, String detail) {
        return new NotEncodableException(
                "",
                "a " + Resolved.print(type) + " that " + what + detail,
                "Adapt the class to the JSON library, or register a JsonBinding",
                members.sensitive().isEmpty() ? cause : null);
    }

    @Override
    public void write(Packer out, Object value) {
        Object tree = out.sorts() ? canonical(tree(value), members.isSet(), false) : tree(value);
        if (out.sorts() && out.sortOrders() == SortOrders.Policy.REFUSE) {
            // The caller must learn now that no node could decode the value.
            try {
                value(tree);
            } catch (IllegalArgumentException e) {
                throw refusal("cannot be read from its own JSON", e, " (" + e.getMessage() + ")");
            }
        }
        if (tree == null) {
            JsonLikeShape.writeNull(out);
        } else {
            JsonLikeShape.INSTANCE.write(out, tree);
        }
    }

    @Override
    public Object read(Unpacker in) {
        Object stored = JsonLikeShape.readsNull(in) ? null : JsonLikeShape.INSTANCE.read(in);
        Object value = value(stored);
        Losses losses = Losses.current();
        if (losses != null && losses.inspectsJson()) {
            reportIgnored(canonical(stored, members.isSet(), false), canonical(tree(value), members.isSet(), false));
        }
        return value;
    }

    /** Reports the non-empty properties of a stored tree that the tree of its decoded value lacks. */
    private void reportIgnored(@Nullable Object stored, @Nullable Object kept) {
        if (stored instanceof Map<?, ?> before && kept instanceof Map<?, ?> after) {
            before.forEach((name, value) -> {
                if (after.containsKey(name)) {
                    reportIgnored(value, after.get(name));
                } else if (!isEmpty(value)) {
                    members.reportIgnored(String.valueOf(name));
                }
            });
        } else if (stored instanceof List<?> before && kept instanceof List<?> after) {
            for (int i = 0; i < Math.min(before.size(), after.size()); i++) {
                reportIgnored(before.get(i), after.get(i));
            }
        }
    }

    private static boolean isEmpty(@Nullable Object tree) {
        return switch (tree) {
            case null -> true;
            case Number number -> number.doubleValue() == 0;
            default -> List.of(false, "", List.of(), Map.of()).contains(tree);
        };
    }

    @Override
    public long digest(Object value, int depth) {
        return Digests.of(JsonText.write(canonical(tree(value), members.isSet(), true)));
    }

    /**
     * Returns a copy of a JSON tree in which properties are sorted by name and the elements of sets are sorted. {@code
     * set} is true if the tree itself represents a set. If {@code forDigest} is true, trailing zeros are stripped from
     * numbers, because a JSON library may drop them.
     */
    private @Nullable Object canonical(@Nullable Object tree, boolean set, boolean forDigest) {
        if (tree instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> sorted = new TreeMap<>();
            map.forEach((key, value) -> {
                String name = String.valueOf(key);
                sorted.put(name, canonical(value, members.holdsSet(name), forDigest));
            });
            return new LinkedHashMap<>(sorted);
        }
        if (tree instanceof List<?> list) {
            List<@Nullable Object> elements = new ArrayList<>();
            list.forEach(element -> elements.add(canonical(element, false, forDigest)));
            if (set) {
                elements.sort(Comparator.comparing(JsonText::write));
            }
            return elements;
        }
        return forDigest && tree instanceof Number number
                ? new BigDecimal(number.toString()).stripTrailingZeros()
                : tree;
    }
}
