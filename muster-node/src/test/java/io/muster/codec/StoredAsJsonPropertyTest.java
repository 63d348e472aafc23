package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.muster.StoredAsJson;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.view.UntypedJson;
import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;
import jakarta.json.bind.annotation.JsonbProperty;
import jakarta.json.bind.annotation.JsonbSubtype;
import jakarta.json.bind.annotation.JsonbTypeInfo;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares what Muster returns for a random value that is stored as JSON with what the JSON library alone returns. */
@SuppressWarnings("NonApiType") // A declared LinkedHashMap promises an order.
@Tag("slow")
class StoredAsJsonPropertyTest {
    private static final int SEEDS = 300;
    private static final List<String> WORDS =
            List.of("tags", "Tags", "stops", "marks", "kind", "b", "a", "", "é\"\\\n\u0000", "😀");
    private static final List<Number> NUMBERS = List.of(
            0,
            -7,
            5_000_000_000L,
            0.0,
            -0.0,
            1.0,
            0.1,
            1.0e10,
            1.2345678e7,
            1e-7,
            1.5f,
            Double.MAX_VALUE,
            new BigDecimal("1.50"),
            new BigDecimal("1E+3"),
            BigInteger.TWO.pow(70));

    private final Codecs codecs = new Codecs(List.of());
    private final ObjectMapper jackson = new ObjectMapper();
    private Random random;

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes({@JsonSubTypes.Type(Leg.class), @JsonSubTypes.Type(Rest.class)})
    public interface Part {}

    public record Leg(Set<String> stops, Map<String, List<String>> byDay) implements Part {}

    public record Rest(Object any) implements Part {}

    public record Box<T>(T content) {}

    /** Collects the members that it does not know. */
    public static final class Open {
        private final Map<String, Object> rest = new HashMap<>();

        @JsonAnyGetter
        public Map<String, Object> rest() {
            return rest;
        }

        @JsonAnySetter
        public void put(String name, Object value) {
            rest.put(name, value);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Open open && rest.equals(open.rest);
        }

        @Override
        public int hashCode() {
            return rest.hashCode();
        }
    }

    @StoredAsJson
    public record ForJackson(
            Set<String> tags,
            @JsonDeserialize(as = LinkedHashSet.class) Set<String> marks,
            LinkedHashMap<String, List<String>> ranking,
            List<Part> parts,
            Box<JsonNode> box,
            Open open,
            Object any,
            double amount,
            BigDecimal price) {}

    @JsonbTypeInfo(key = "kind", value = @JsonbSubtype(alias = "trip", type = Trip.class))
    public interface Plan {}

    public record Trip(Set<String> stops, Map<String, List<String>> byDay) implements Plan {}

    @StoredAsJson
    public record ForJsonb(
            @JsonbProperty("tags") Set<String> labels,
            LinkedHashMap<String, List<String>> ranking,
            Plan plan,
            Map<String, Object> any,
            double amount) {}

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private <T> List<T> list(Supplier<T> element) {
        return new ArrayList<>(Stream.generate(element).limit(random.nextInt(4)).toList());
    }

    private List<String> words() {
        return list(() -> oneOf(WORDS));
    }

    private <T> LinkedHashMap<String, T> map(Supplier<T> value) {
        LinkedHashMap<String, T> map = new LinkedHashMap<>();
        words().forEach(key -> map.put(key, value.get()));
        return map;
    }

    private Object any(int depth) {
        return switch (random.nextInt(depth == 0 ? 3 : 6)) {
            case 0 -> oneOf(NUMBERS);
            case 1 -> words();
            case 2 -> random.nextBoolean();
            case 3 -> list(() -> any(depth - 1));
            default -> map(() -> any(depth - 1));
        };
    }

    private ForJackson forJackson() throws Exception {
        Open open = new Open();
        map(() -> any(1)).forEach(open::put);
        return new ForJackson(
                new LinkedHashSet<>(words()),
                new LinkedHashSet<>(words()),
                map(this::words),
                list(() -> random.nextBoolean()
                        ? new Leg(new LinkedHashSet<>(words()), map(this::words))
                        : new Rest(any(2))),
                new Box<>(jackson.readTree(jackson.writeValueAsString(any(3)))),
                open,
                any(3),
                oneOf(NUMBERS).doubleValue(),
                new BigDecimal(oneOf(NUMBERS).toString()));
    }

    /** Checks a command, a copy and a snapshot. {@code orders} returns what {@code equals} does not compare. */
    private <T> void check(Class<T> type, T value, T expected, Function<T, List<?>> orders, int seed) {
        TypeCodec<T> codec = codecs.of(type, "test");
        Packer out = new Packer();
        out.beExact();
        codec.write(out, value);
        for (T actual : List.of(
                codec.decode(codec.encode(value)), codec.copy(value), codec.read(new Unpacker(out.toByteArray())))) {
            assertEquals(expected, actual, "seed " + seed);
            assertEquals(orders.apply(expected), orders.apply(actual), "seed " + seed);
        }
    }

    @Test
    void aValueComesBackAsJacksonReturnsIt() throws Exception {
        for (int seed = 0; seed < SEEDS; seed++) {
            random = new Random(seed);
            ForJackson value = forJackson();
            ForJackson expected = jackson.readValue(jackson.writeValueAsString(value), ForJackson.class);
            check(
                    ForJackson.class,
                    value,
                    expected,
                    each -> List.of(
                            List.copyOf(each.marks()),
                            List.copyOf(each.ranking().keySet())),
                    seed);
        }
    }

    @Test
    void aValueComesBackAsJsonbReturnsIt() {
        Jsonb jsonb = JsonbBuilder.create();
        for (int seed = 0; seed < SEEDS; seed++) {
            random = new Random(seed);
            ForJsonb value = new ForJsonb(
                    new LinkedHashSet<>(words()),
                    map(this::words),
                    new Trip(new LinkedHashSet<>(words()), map(this::words)),
                    map(() -> any(2)),
                    oneOf(NUMBERS).doubleValue());
            ForJsonb expected = jsonb.fromJson(jsonb.toJson(value), ForJsonb.class);
            check(
                    ForJsonb.class,
                    value,
                    expected,
                    each -> List.copyOf(each.ranking().keySet()),
                    seed);
        }
    }

    @StoredAsJson
    public record Journey(List<Part> parts, double metres) {}

    private static Journey journey(String... stops) {
        return new Journey(List.of(new Leg(new LinkedHashSet<>(List.of(stops)), Map.of())), 1.2345678e7);
    }

    @StoredAsJson
    public record Former(Set<String> tags, LinkedHashMap<String, Object> any) {}

    @Test
    void theFormOfEarlierReleasesCanBeDerived() {
        TypeCodec<Former> codec = codecs.of(Former.class, "test");
        LinkedHashMap<String, Object> any = new LinkedHashMap<>();
        any.put("tags", List.of("b", "a"));
        any.put("list", List.of(1.2345678e7, -0.0));

        assertEquals(
                "{\"any\":{\"list\":[12345678,0.0],\"tags\":[\"a\",\"b\"]},\"tags\":[]}",
                UntypedJson.of(codec.withFormerJson(codec.encode(new Former(Set.of(), any))), Set.of()));
    }

    @Test
    void equalSetsAndWholeDoublesKeepTheBytesOfEarlierReleases() {
        TypeCodec<Journey> codec = codecs.of(Journey.class, "test");
        byte[] bytes = codec.encode(journey("b", "a"));

        assertArrayEquals(codec.encode(journey("a", "b")), bytes);
        assertEquals(
                "{\"metres\":12345678,\"parts\":[{\"byDay\":{},"
                        + "\"kind\":\"StoredAsJsonPropertyTest$Leg\",\"stops\":[\"a\",\"b\"]}]}",
                UntypedJson.of(bytes, Set.of()));
    }
}
