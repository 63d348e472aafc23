package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.muster.Sensitive;
import io.muster.StoredAsJson;
import io.muster.codec.Codecs;
import io.muster.codec.ExportedText;
import io.muster.codec.ResultForm;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.GraphShape;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.ShapeWalk;
import io.muster.codec.view.ArgumentSearch;
import io.muster.codec.view.Excerpt;
import io.muster.codec.view.JsonValues;
import io.muster.codec.view.Secrets;
import io.muster.codec.view.SensitiveValues;
import io.muster.codec.view.StateObject;
import io.muster.spi.GraphSerializer;
import io.muster.spi.ValueCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Passes every kind of shape through saving, copying, hashing, sizing, showing and masking. */
@SuppressWarnings({"JdkObsolete", "JavaUtilDate"}) // applications have such values
class EveryKindTest {
    private static final String SECRET = "card-7391-5520";
    private static final String CUT = "cut \ud83d";
    private static final Card CARD = new Card(CUT, SECRET);

    record Card(String holder, @Sensitive String number) {}

    enum Suit {
        HEARTS {}
    }

    sealed interface Payment {}

    record ByCard(Card card) implements Payment {}

    enum Cash implements Payment {
        COINS
    }

    record Chain(Card card, Chain next) {}

    static class Customer {
        String name = CUT;
        List<Customer> friends = new ArrayList<>();
        Card card;
    }

    static class Plain {
        String name = CUT;
    }

    static final class Insured extends Plain {
        @Sensitive
        String policy;
    }

    @StoredAsJson
    public static class Quote {
        public String name;
        public BigDecimal price;

        @Sensitive
        public String token;
    }

    /** Only its text has the whole secret. */
    record Iban(String bank, String account) {
        @Override
        public String toString() {
            return bank + account;
        }
    }

    record Account(@Sensitive Iban iban) {}

    static final class IbanCodec implements ValueCodec<Iban> {
        @Override
        public Class<Iban> type() {
            return Iban.class;
        }

        @Override
        public byte[] encode(Iban value) {
            return (value.bank + " " + value.account).getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Iban decode(byte[] bytes) {
            String[] parts = new String(bytes, StandardCharsets.UTF_8).split(" ", 2);
            return new Iban(parts[0], parts[1]);
        }
    }

    record Extremes(
            List<String> texts,
            List<Double> doubles,
            List<Long> longs,
            List<BigDecimal> decimals,
            BigInteger integer,
            List<Instant> instants,
            List<Date> dates,
            List<LocalDate> days,
            List<OffsetDateTime> offsets,
            ZonedDateTime zoned,
            List<Duration> durations,
            Period period,
            Year year,
            YearMonth month,
            List<Locale> locales,
            URI uri,
            char character) {}

    /** Each field is one case. Those whose names end in "Secret" hold the secret. */
    static final class Kinds {
        Extremes scalars;
        Suit constant;
        Card recordSecret;
        List<Payment> sumSecret;
        Optional<Card> optionalSecret;
        AtomicReference<Card> atomicSecret;
        AtomicReferenceArray<Card> atomicArraySecret;
        Card[] arraySecret;
        Set<Card> setSecret;
        Map<String, Card> mapSecret;
        Map<Card, String> keySecret;
        Properties properties;
        Map<String, Object> untyped;
        Object deepUntyped;
        Chain deepRecordsSecret;
        Customer cycleSecret;
        Customer longChainSecret;
        Plain subclassSecret;
        Quote jsonSecret;
        JsonNode deepJson;
        Account codecSecret;
        Queue<String> nullElement;
        final SortedMap<String, String> nullKey = new TreeMap<>(Comparator.nullsFirst(Comparator.naturalOrder()));

        Kinds fill() {
            scalars = extremes();
            constant = Suit.HEARTS;
            recordSecret = CARD;
            sumSecret = new ArrayList<>(List.of(new ByCard(CARD), Cash.COINS));
            optionalSecret = Optional.of(CARD);
            atomicSecret = new AtomicReference<>(CARD);
            atomicArraySecret = new AtomicReferenceArray<>(new Card[] {null, CARD});
            arraySecret = new Card[] {CARD, null};
            setSecret = new HashSet<>(Set.of(CARD));
            mapSecret = new LinkedHashMap<>(Map.of(CUT, CARD));
            keySecret = new LinkedHashMap<>(Map.of(CARD, CUT));
            properties = new Properties();
            properties.setProperty(CUT, CUT);
            untyped = new LinkedHashMap<>(Map.of(CUT, new LinkedHashMap<>(Collections.singletonMap(null, CUT))));
            subclassSecret = insured();
            jsonSecret = new Quote();
            jsonSecret.name = CUT;
            jsonSecret.price = new BigDecimal("1E+9999");
            jsonSecret.token = SECRET;
            codecSecret = new Account(new Iban(SECRET.substring(0, 3), SECRET.substring(3)));
            nullElement = new LinkedList<>(Arrays.asList(CUT, null));
            nullKey.put(null, CUT);
            cycleSecret = cycle();
            return nest();
        }

        private Kinds nest() {
            deepUntyped = CUT;
            deepJson = JsonNodeFactory.instance.textNode(CUT);
            for (int i = 0; i < Packer.STATE_DEPTH_MAX - 1; i++) {
                deepUntyped = new ArrayList<>(List.of(deepUntyped));
                deepJson = JsonNodeFactory.instance.arrayNode().add(deepJson);
                deepRecordsSecret = new Chain(CARD, deepRecordsSecret);
            }
            longChainSecret = cycle();
            for (int i = 0; i < 5_000; i++) {
                Customer first = new Customer();
                first.friends.add(longChainSecret);
                longChainSecret = first;
            }
            return this;
        }
    }

    private static Plain insured() {
        Insured insured = new Insured();
        insured.policy = SECRET;
        return insured;
    }

    /** Returns one of many customers who all know each other, so that a walk along every path would not end. */
    private static Customer cycle() {
        List<Customer> all = Stream.generate(Customer::new).limit(20).toList();
        all.forEach(customer -> customer.friends.addAll(all));
        all.getLast().card = CARD;
        return all.getFirst();
    }

    private static Extremes extremes() {
        return new Extremes(
                List.of("", "\0", CUT, "\ude00\ud83d", "\ud83d\ude00", "x".repeat(70_000) + CUT),
                List.of(Double.NaN, Double.NEGATIVE_INFINITY, -0.0, Double.MIN_VALUE),
                List.of(Long.MIN_VALUE, Long.MAX_VALUE),
                List.of(BigDecimal.valueOf(1, Integer.MAX_VALUE), BigDecimal.valueOf(-1, Integer.MIN_VALUE)),
                BigInteger.TEN.pow(5_000).negate(),
                List.of(Instant.MIN, Instant.MAX),
                List.of(new Date(Long.MIN_VALUE), new Date(Long.MAX_VALUE)),
                List.of(LocalDate.MIN, LocalDate.MAX),
                List.of(OffsetDateTime.MIN, OffsetDateTime.MAX),
                LocalDateTime.MAX.atZone(ZoneId.of("Europe/Paris")),
                List.of(Duration.ofSeconds(Long.MIN_VALUE), Duration.ofSeconds(Long.MAX_VALUE, 999_999_999)),
                Period.of(Integer.MIN_VALUE, Integer.MAX_VALUE, -1),
                Year.of(Year.MIN_VALUE),
                YearMonth.of(Year.MAX_VALUE, 12),
                List.of(
                        Locale.ROOT,
                        Locale.of("en_US"),
                        Locale.of("[", "\"", CUT),
                        Locale.of("no", "NO", "NY"),
                        Locale.forLanguageTag("no-und-Latn"),
                        Locale.of("ja", "JP", "JP"),
                        Locale.forLanguageTag("no-Latn-NO-u-ca-gregory-x-own-lvariant-NY")),
                URI.create("https://example.org/\ud83d"),
                '\ud83d');
    }

    private static Codecs codecs() {
        return new Codecs(List.of(new IbanCodec())).forBeans(List.of(Kinds.class));
    }

    private static ObjectState state(String field) {
        return ObjectState.find(codecs(), Kinds.class, each -> each.getName().equals(field), "");
    }

    static Stream<String> fields() {
        return Stream.of(Kinds.class.getDeclaredFields())
                .filter(field -> !field.isSynthetic())
                .map(Field::getName);
    }

    private static byte[] save(LiveState live) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Packer out = new Packer(bytes);
        out.readBack(true);
        live.write(out);
        out.flush();
        return bytes.toByteArray();
    }

    private static String export(ObjectState state, Kinds kinds) throws IOException {
        return ExportedText.of(new StateObject("Kinds", state, kinds, List::of));
    }

    @ParameterizedTest
    @MethodSource("fields")
    void aFieldPassesEveryWalk(String name) throws IOException {
        ObjectState state = state(name);
        assertEquals(List.of(), state.problems());
        Kinds restored = new Kinds();
        LiveState target = state.of(restored);
        Kinds kinds = new Kinds();
        LiveState live = state.of(kinds);
        long empty = state.digest(kinds);
        kinds.fill();

        byte[] saved = save(live);
        ByteArrayOutputStream captured = new ByteArrayOutputStream();
        Frozen.of(live::write).write(captured);
        assertArrayEquals(saved, captured.toByteArray());
        target.read(new Unpacker(new ByteArrayInputStream(saved)));
        assertArrayEquals(saved, save(target));

        if (!name.equals("subclassSecret")) {
            // Replicas cannot compare a subclass where its superclass is declared.
            assertEquals(state.digest(kinds), state.digest(restored));
            assertEquals(state.boundedDigest(kinds), state.boundedDigest(restored));
            assertTrue(empty != state.digest(kinds));
        }

        String exported = export(state, kinds);
        assertEquals(exported, export(state, restored));
        assertFalse(exported.contains(SECRET) || exported.contains("cut ?"), exported);
        assertMasks(
                name.endsWith("Secret"),
                SensitiveValues.inState(List.of(new StateObject("K", state, restored, List::of))));

        StateField field = state.fields().getFirst();
        assertSizesAndShows(field.codec(), field.value(kinds));
        // Only a snapshot records these classes.
        if (!Set.of("subclassSecret", "nullElement", "nullKey").contains(name)) {
            assertEquals(
                    field.codec().digestOfState(field.value(kinds)),
                    field.codec().digestOfState(field.codec().copy(field.value(kinds))));
        }
    }

    private static void assertMasks(boolean hasSecret, List<String> secrets) {
        assertEquals(hasSecret ? "wrong ***" : "wrong " + SECRET, Secrets.masked("wrong " + SECRET, secrets));
    }

    private static void assertSizesAndShows(TypeCodec<Object> codec, Object value) {
        assertTrue(SizeEstimate.of(codec.shape(), value) > 0);
        assertTrue(SizeEstimate.copiedValues(codec.shape(), value) > 0);
        String shown = Excerpt.ofCommand(codec, value);
        assertFalse(shown.contains(SECRET), shown);
        assertTrue(StandardCharsets.UTF_8.newEncoder().canEncode(shown), shown);
    }

    /** Leaves out the values that only a state may have. */
    static Stream<String> arguments() {
        return fields().filter(name -> !name.matches("deep.*|null.*|untyped|subclassSecret"));
    }

    @ParameterizedTest
    @MethodSource("arguments")
    void anArgumentIsShownAndMasked(String name) {
        Kinds kinds = new Kinds().fill();
        kinds.jsonSecret.price = BigDecimal.TEN;
        StateField field = state(name).fields().getFirst();
        TypeCodec<Object> codec = field.codec();
        byte[] bytes = codec.encode(field.value(kinds));
        assertArrayEquals(bytes, codec.encode(codec.decode(bytes)));
        assertFalse(JsonValues.toJson(codec, bytes, Set.of()).contains(SECRET));
        assertFalse(ArgumentSearch.contains(
                excerpt -> Collections.singletonMap("it", ArgumentSearch.view(excerpt, codec, bytes)), SECRET));
        assertMasks(name.endsWith("Secret"), JsonValues.secrets(codec, bytes));
    }

    @Test
    void extremeScalarsComeBackEqualAlsoFromJson() {
        TypeCodec<Extremes> codec = codecs().of(Extremes.class, "");
        assertEquals(extremes(), codec.decode(codec.encode(extremes())));
        ObjectState parts = ObjectState.find(codecs(), Texts.class, field -> !field.isSynthetic(), "");
        for (StateField field : parts.fields()) {
            byte[] bytes = field.codec().encode(field.value(new Texts()));
            assertArrayEquals(
                    bytes, JsonValues.fromJson(field.codec(), JsonValues.toJson(field.codec(), bytes, Set.of())));
        }
    }

    static final class Texts {
        List<String> texts = extremes().texts();
        List<Instant> instants = extremes().instants();
        List<Date> dates = extremes().dates();
        List<Locale> locales = extremes().locales();
        YearMonth month = extremes().month();
    }

    private static TypeCodec<Object> named() {
        return codecs().result(ResultForm.of(Object.class, true), Kinds.class, "", new ArrayList<>());
    }

    private static TypeCodec<Object> graph() {
        TypeCodec<Object> cards = codecs().of(Card.class, "");
        return new TypeCodec<>(Card.class, "", new GraphShape(new GraphSerializer.Codec() {
            @Override
            public byte[] encode(Object value) {
                return cards.encode(value);
            }

            @Override
            public Object decode(byte[] bytes) {
                return cards.decode(bytes);
            }

            @Override
            public long digest(Object value) {
                return cards.digest(value);
            }
        }));
    }

    @Test
    void theKindsThatNoPlainFieldHasPassToo() {
        for (TypeCodec<Object> codec : List.of(named(), graph())) {
            assertEquals(CARD, codec.decode(codec.encode(CARD)));
            assertEquals(codec.digest(CARD), codec.digest(codec.copy(CARD)));
            assertSizesAndShows(codec, CARD);
            assertMasks(true, SensitiveValues.in(codec.copy(CARD)));
        }
    }

    @Test
    void everyKindHasACase() {
        Set<Class<?>> covered = new HashSet<>();
        Stream.concat(fields().map(name -> state(name).fields().getFirst().codec()), Stream.of(named(), graph()))
                .forEach(codec -> ShapeWalk.all(codec.shape()).forEach(shape -> covered.add(shape.getClass())));
        assertEquals(Set.of(Shape.class.getPermittedSubclasses()), covered);
    }

    @Test
    void theSizeOfPropertiesIncludesTheirEntries() {
        Properties large = new Properties();
        large.setProperty("key", "x".repeat(1_000_000));
        assertTrue(
                SizeEstimate.of(state("properties").fields().getFirst().codec().shape(), large) > 1_000_000);
    }

    static final class Large {
        String text;
        byte[] bytes;
    }

    @Test
    void aStateMayHaveAValueThatIsLargerThanAnyArgument() {
        ObjectState state = ObjectState.find(codecs(), Large.class, field -> true, "");
        Large large = new Large();
        LiveState live = state.of(large);
        large.text = "x".repeat(Packer.BYTES_MAX + 1);
        long digest = state.digest(large);
        live.read(new Unpacker(new ByteArrayInputStream(save(live))));
        assertEquals(digest, state.digest(large));
        large.text = null;
        large.bytes = new byte[Packer.BYTES_MAX + 1];
        live.read(new Unpacker(new ByteArrayInputStream(save(live))));
        assertEquals(Packer.BYTES_MAX + 1, large.bytes.length);
    }
}
