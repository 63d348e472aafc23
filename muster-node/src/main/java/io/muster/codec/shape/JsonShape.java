package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.OldLimits;
import io.muster.codec.msgpack.OrderPolicy;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.RejectedValueException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.LargeStackBinding;
import io.muster.codec.type.Losses;
import io.muster.codec.type.Masks;
import io.muster.codec.type.Resolved;
import io.muster.json.DeepJson;
import io.muster.json.JsonText;
import io.muster.scope.ReplayScope;
import io.muster.spi.JsonBinding;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.zone.ZoneRulesException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a value as the tree of its JSON text; see {@link JsonLikeShape}. A node without the class can read that tree.
 *
 * <p>Commands and results have their members sorted by name, so that equal values give equal bytes. Snapshots and
 * copies keep the order, which later writes may depend on.
 *
 * <p>In a state or a copy, a value that is too deep for a tree is stored as {@code [tag 11, str text]}.
 *
 * @param unlimited converts the values of a state that exceed the limits of {@code binding}
 */
public record JsonShape(Type type, JsonBinding binding, JsonBinding unlimited, JsonMembers members)
        implements Shape<Object> {
    private static final int DETAIL_MAX = 300;
    private static final int CAUSES_MAX = 16;
    private static final String NOT_WRITTEN = "cannot be written as JSON";
    private static final Pattern EXPONENT = Pattern.compile("\\dE\\d");

    private static final byte[] TEXT = {(byte) 0x92, (byte) 0xc7, 0, 11};

    /** Returns the JSON tree of a value, with {@code "..."} in place of all that is too deep for a tree. */
    public @Nullable Object tree(Object value) {
        return parse(DeepJson.cut(text(value, true), Packer.STATE_DEPTH_MAX), true);
    }

    private String text(Object value, boolean anyDepth) {
        try {
            return binding.write(value, type);
        } catch (Exception | StackOverflowError e) {
            if (!anyDepth) {
                throw refusal(NOT_WRITTEN, e, "");
            }
            try {
                return unlimited.write(value, type);
            } catch (Exception again) {
                String nested =
                        " (its objects are nested more than " + LargeStackBinding.DEPTH_MAX + " deep, or in a cycle)";
                throw refusal(NOT_WRITTEN, e, LargeStackBinding.isTooDeep(again) ? nested : "");
            }
        }
    }

    private @Nullable Object parse(String json, boolean ofState) {
        try {
            Object tree = ofState ? JsonText.parseState(json) : JsonText.parseKeepingDoubles(json);
            return EXPONENT.matcher(json).find() ? withIntegers(tree, JsonPosition.of(members, type)) : tree;
        } catch (RuntimeException e) {
            throw refusal(NOT_WRITTEN, e, "");
        }
    }

    /**
     * Converts a JSON tree to an object of this codec's type. Throws {@link IllegalArgumentException} if the JSON
     * library rejects the tree.
     */
    public Object value(@Nullable Object tree) {
        return value(tree, binding, JsonText.write(tree));
    }

    /** Does the same. A tree of a state may exceed the limits of the library's parser, because a write has built it. */
    private Object value(@Nullable Object tree, boolean ofState) {
        try {
            return value(tree);
        } catch (RejectedValueException e) {
            if (!ofState) {
                throw e;
            }
            try {
                return value(tree, unlimited, JsonText.write(tree));
            } catch (RejectedValueException again) {
                throw e;
            }
        }
    }

    private Object value(@Nullable Object tree, JsonBinding reader, String json) {
        try {
            return convert(reader, json);
        } catch (RejectedValueException e) {
            return DecodingClock.retry(e, tree, () -> convert(reader, json));
        }
    }

    private Object convert(JsonBinding reader, String json) {
        try {
            return Objects.requireNonNull(reader.read(json, type), "null");
        } catch (Exception e) {
            // JSON libraries quote values in their messages, so omit the message if a member is sensitive.
            boolean open = members.sensitive().isEmpty();
            String detail = open
                    ? e.toString().lines().findFirst().orElse("")
                    : e.getClass().getName();
            // Whether a JSON library rejects a value depends only on the classes, unless this JVM lacks a time zone.
            throw new RejectedValueException(
                    detail.substring(0, Math.min(detail.length(), DETAIL_MAX)), open ? e : null, lacksZone(e));
        }
    }

    /** Returns the descriptions of the sensitive JSON members; see {@link Masks}. */
    public Set<String> sensitiveMembers() {
        return members.sensitive();
    }

    private static boolean lacksZone(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(ZoneRulesException.class::isInstance);
    }

    private NotEncodableException refusal(String what, Throwable cause, String detail) {
        return new NotEncodableException(
                "",
                "a " + Resolved.print(type) + " that " + what + detail,
                "Adapt the class to the JSON library, or register a JsonBinding",
                members.sensitive().isEmpty() ? cause : null);
    }

    @Override
    public void write(Packer out, Object value) {
        boolean ofState = !out.sorts() && !OldLimits.apply();
        boolean anyDepth = ofState
                && (out.writesState() || out.sortOrders() == OrderPolicy.KEEP)
                && !ReplayScope.needsShallowJson();
        String json = text(value, anyDepth);
        // A decimal number takes one more level.
        if (anyDepth && out.depth() + DeepJson.depth(json) >= Packer.STATE_DEPTH_MAX) {
            if (out.readsBack()) {
                var _ = ReadBack.require(type, () -> value(upperPart(json), unlimited, json));
            }
            out.raw(TEXT);
            out.string(json);
            return;
        }
        Object tree = parse(json, ofState);
        if (out.usesFormerJson()) {
            // An unknown type makes canonical() sort all members, and each array named like a set field.
            Object reparsed = JsonText.parse(JsonText.write(tree), LinkedHashMap::new);
            tree = canonical(reparsed, new JsonPosition(members, null, List.of()), members.isSet(), false);
        } else if (out.sorts()) {
            tree = canonical(tree, false);
        }
        if (out.sorts() && out.sortOrders() == OrderPolicy.REFUSE) {
            // Decode the value as a test, so that the caller learns now if no node could decode it.
            try {
                value(tree);
            } catch (IllegalArgumentException e) {
                throw refusal("cannot be read from its own JSON", e, " (" + e + ")");
            }
        } else if (out.readsBack()) {
            Object written = tree;
            var _ = ReadBack.require(type, () -> value(written, anyDepth));
        }
        if (tree == null) {
            JsonLikeShape.writeNull(out);
        } else {
            JsonLikeShape.INSTANCE.write(out, tree);
        }
    }

    @Override
    public Object read(Unpacker in) {
        Object stored;
        Object value;
        if (in.skips(TEXT)) {
            String json = in.string();
            stored = upperPart(json);
            value = value(stored, unlimited, json);
        } else {
            stored = JsonLikeShape.readsNull(in) ? null : JsonLikeShape.INSTANCE.read(in);
            value = value(stored, in.exact());
        }
        Losses losses = Losses.current();
        if (losses != null && losses.inspectsJson()) {
            IgnoredProperties.report(this, stored, value);
        }
        return value;
    }

    /** Returns the properties of a mutable tree that have had no effect on {@code value}, and are not dropped. */
    public List<String> ignored(Object tree, Object value) {
        try (Losses losses = Losses.recordAlsoInJson()) {
            IgnoredProperties.report(this, tree, value);
            return losses.names();
        }
    }

    private static @Nullable Object upperPart(String json) {
        return JsonText.parseState(DeepJson.cut(json, Packer.STATE_DEPTH_MAX));
    }

    @Override
    public long digest(Object value, int depth) {
        String json = text(value, true);
        return DeepJson.depth(json) > Packer.STATE_DEPTH_MAX
                ? DeepJsonDigest.of(json, members)
                : Digests.of(JsonText.writeForComparison(canonical(parse(json, true), true)));
    }

    private @Nullable Object canonical(@Nullable Object tree, boolean forDigest) {
        return canonical(tree, JsonPosition.of(members, type), members.isSet(), forDigest);
    }

    /**
     * Returns a copy of a JSON tree in which the members of objects and the elements of sets are sorted, unless their
     * declared type has an order.
     *
     * @param setName whether the tree's member name is that of a set field; as in the former JSON format, no other
     *     array is sorted
     * @param forDigest whether to sort as the former JSON format does ({@code Packer.useFormerJson}), and to strip the
     *     trailing zeros that a JSON library may drop from numbers
     */
    private @Nullable Object canonical(
            @Nullable Object tree, JsonPosition position, boolean setName, boolean forDigest) {
        if (tree instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> copy =
                    position.ordersMembers() && !forDigest ? new LinkedHashMap<>() : new TreeMap<>();
            map.forEach((key, value) -> {
                String name = String.valueOf(key);
                JsonPosition inner = value instanceof Map || value instanceof List ? position.member(name) : position;
                copy.put(name, canonical(value, inner, members.holdsSet(name), forDigest));
            });
            return new LinkedHashMap<>(copy);
        }
        if (tree instanceof List<?> list) {
            List<@Nullable Object> elements = new ArrayList<>();
            JsonPosition inner = position.element();
            list.forEach(element -> elements.add(canonical(element, inner, false, forDigest)));
            if (setName && (forDigest || position.mayBeSet())) {
                elements.sort(Comparator.comparing(JsonText::writeForComparison));
            }
            return elements;
        }
        return forDigest && tree instanceof Number number
                ? new BigDecimal(number.toString()).stripTrailingZeros()
                : tree;
    }

    /**
     * Replaces whole-number doubles by integers wherever the declared type converts them back on decoding. Released
     * versions of Muster encode them that way.
     */
    private static @Nullable Object withIntegers(@Nullable Object tree, JsonPosition position) {
        if (position.isUntyped()) {
            return tree;
        }
        if (tree instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> copy = new LinkedHashMap<>();
            map.forEach((key, value) ->
                    copy.put(String.valueOf(key), withIntegers(value, position.member(String.valueOf(key)))));
            return copy;
        }
        if (tree instanceof List<?> list) {
            List<@Nullable Object> copy = new ArrayList<>();
            list.forEach(element -> copy.add(withIntegers(element, position.element())));
            return copy;
        }
        return tree instanceof Double whole && whole != 0 ? JsonText.parse(whole.toString(), LinkedHashMap::new) : tree;
    }
}
