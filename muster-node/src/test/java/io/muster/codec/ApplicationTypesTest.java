package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.Dropped;
import io.muster.MusterConfig;
import io.muster.Sensitive;
import io.muster.StoredAsJson;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Losses;
import io.muster.codec.view.JsonValues;
import io.muster.codec.view.UntypedJson;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import jakarta.json.bind.annotation.JsonbProperty;
import java.io.StringReader;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Instant;
import java.util.Arrays;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the types of ordinary DTOs: JDK values, JSON trees, immutable classes, and classes that are stored as JSON. */
@SuppressWarnings("JavaUtilDate")
@Tag("slow")
class ApplicationTypesTest {
    private final Codecs codecs = new Codecs(List.of());

    /** Checks that a value round-trips as a command, a copy, a snapshot and JSON input, and returns its JSON. */
    private <T> String survives(Class<T> type, T value) {
        TypeCodec<T> codec = codecs.of(type, "test");
        byte[] bytes = codec.encode(value);
        Packer out = new Packer();
        out.beExact();
        codec.write(out, value);
        Unpacker in = new Unpacker(out.toByteArray());
        in.beExact();
        for (T copy : Arrays.asList(codec.decode(bytes), codec.copy(value), codec.read(in))) {
            assertEquals(value, copy);
            assertEquals(codec.digest(value), codec.digest(copy));
        }
        String json = JsonValues.toJson(codec, bytes, Set.of());
        assertEquals(json, JsonValues.toJson(codec, JsonValues.fromJson(codec, json), Set.of()));
        return json;
    }

    record Offer(URI link, Currency currency, Locale locale, Date until) {}

    @Test
    void commonJdkValueTypesNeedNoCustomCodec() {
        Offer offer = new Offer(URI.create("http://a/b"), Currency.getInstance("EUR"), Locale.UK, new Date(-1));
        assertEquals(
                "{\"link\":\"http://a/b\",\"currency\":\"EUR\",\"locale\":\"en-GB\","
                        + "\"until\":\"1969-12-31T23:59:59.999Z\"}",
                survives(Offer.class, offer));
    }

    record Extras(Map<String, Object> values) {}

    @Test
    void numbersInAMapOfObjectsKeepTheirJavaTypesAfterDecoding() {
        Map<String, Object> values = new HashMap<>();
        values.put("numbers", List.of(1, 1L, 1.5, 1.5f, new BigDecimal("0.25"), BigInteger.TEN));
        values.put("pair", List.of(BigInteger.ONE, 2));
        values.put("nested", new HashMap<>(Map.of("a", List.of("x", Map.of("b", true)))));
        values.put("none", null);
        survives(Extras.class, new Extras(values));

        TypeCodec<Extras> codec = codecs.of(Extras.class, "test");
        assertEquals(
                "{\"values\":{\"n\":[10,2]}}",
                UntypedJson.of(codec.encode(new Extras(Map.of("n", List.of(BigInteger.TEN, 2L)))), Set.of()));
        assertThrows(NotEncodableException.class, () -> codec.encode(new Extras(Map.of("t", Instant.EPOCH))));
        assertThrows(NotEncodableException.class, () -> codec.encode(new Extras(Map.of("m", Map.of(1, 2)))));
    }

    record Trees(JsonNode node, JsonObject object, JsonValue value) {}

    private static Trees trees(String json) throws Exception {
        return new Trees(
                new ObjectMapper().readTree(json),
                Json.createReader(new StringReader(json)).readObject(),
                JsonValue.NULL);
    }

    @Test
    void jsonTreesThatDifferOnlyInPropertyOrderEncodeToTheSameBytes() throws Exception {
        Trees one = trees("{\"b\":[1,2.5,null,5000000000],\"a\":\"x\"}");
        Trees other = trees("{\"a\":\"x\",\"b\":[1,2.5,null,5000000000]}");
        survives(Trees.class, one);
        TypeCodec<Trees> codec = codecs.of(Trees.class, "test");
        assertArrayEquals(codec.encode(one), codec.encode(other));
        assertEquals(one.toString(), String.valueOf(codec.copy(one)));
    }

    static final class Money {
        private final long cents;
        private final String currency;

        Money(String currency, long units) {
            this.currency = currency;
            this.cents = units * 100;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Money money && money.cents == cents && money.currency.equals(currency);
        }

        @Override
        public int hashCode() {
            return Objects.hash(cents, currency);
        }
    }

    @Test
    void decodingDoesNotApplyAConstructorsUnitConversionASecondTime() {
        assertEquals("{\"cents\":300,\"currency\":\"EUR\"}", survives(Money.class, new Money("EUR", 3)));
    }

    @StoredAsJson
    public record Reply<T>(@JsonProperty("the_body") T body, Object any, Set<String> tags) {}

    @StoredAsJson
    public record Bound(@JsonbProperty("the_name") String name) {}

    record Replies(Reply<Integer> jackson, Bound jsonb) {}

    @Test
    void aTypeStoredAsJsonRoundTripsUnderItsJacksonOrJsonbPropertyNames() {
        Set<String> tags = new LinkedHashSet<>(List.of("b", "a"));
        Replies replies = new Replies(new Reply<>(7, List.of(2, 1), tags), new Bound("n"));
        survives(Replies.class, replies);
        assertEquals(
                "{\"jackson\":{\"any\":[2,1],\"tags\":[\"a\",\"b\"],\"the_body\":7},\"jsonb\":{\"the_name\":\"n\"}}",
                UntypedJson.of(codecs.of(Replies.class, "test").encode(replies), Set.of()));
    }

    @StoredAsJson
    public record Token(
            String user,
            @Sensitive @JsonProperty("access_key") String secret) {}

    @Test
    void aSensitiveMemberIsMaskedUnderItsJsonName() {
        TypeCodec<Token> codec = codecs.of(Token.class, "test");
        byte[] bytes = codec.encode(new Token("ann", "hunter2"));
        assertEquals("{\"user\":\"ann\",\"access_key\":\"***\"}", JsonValues.toJson(codec, bytes, Set.of()));
        assertEquals("{\"access_key\":\"***\",\"user\":\"ann\"}", UntypedJson.of(bytes, codec.sensitiveFields()));
        assertEquals(List.of("hunter2"), JsonValues.secrets(codec, bytes));
    }

    @StoredAsJson
    public static final class OneWay {
        public final int value;

        OneWay(int first, int second) {
            value = first + second;
        }
    }

    @Test
    void aValueThatTheJsonLibraryCannotReadBackFailsToEncode() {
        TypeCodec<OneWay> codec = codecs.of(OneWay.class, "test");
        String reason = assertThrows(NotEncodableException.class, () -> codec.encode(new OneWay(1, 2)))
                .reason();
        assertTrue(reason.contains("cannot be read from its own JSON"), reason);
    }

    public record Foreign(Object any) {}

    record Holder(@StoredAsJson List<Object> items) {}

    @Test
    void aTypeCanBeStoredAsJsonByAnnotatingItsFieldOrByConfiguration() {
        assertEquals("{\"items\":[1,\"a\"]}", survives(Holder.class, new Holder(List.of(1, "a"))));
        assertEquals(1, codecs.problems(Foreign.class, "test").size());
        Map<String, String> keys =
                Map.of("muster.preset", "testing", "muster.codec.json-types", "a.B, " + Foreign.class.getName());
        Codecs.configure(MusterConfig.read(keys::get, keys.keySet()).config().orElseThrow());
        assertEquals("{\"any\":1}", survives(Foreign.class, new Foreign(1)));
    }

    static final class Gone extends Exception {
        private static final long serialVersionUID = 1L;
        final URI link;

        Gone(URI link) {
            this.link = link;
        }
    }

    @Test
    void uriIsEncodableAsAValueButNotAsAFieldOfAnException() {
        assertEquals(List.of(), codecs.problems(URI.class, "test"));
        assertFalse(codecs.failures(List.of(Gone.class), "test").problems().isEmpty());
    }

    @Test
    void oneExceptionListsTheUnsupportedTypesInAllParametersOfAMethod() {
        record Bad(Thread worker, StringBuilder text) {}
        String message = String.valueOf(assertThrows(
                        NotEncodableException.class,
                        () -> codecs.arguments(new Type[] {Bad.class, Object.class}, new String[] {"a", "b"}, "m"))
                .getMessage());
        assertEquals(3, message.lines().count(), message);
        assertTrue(message.contains("types.md"), message);
    }

    @StoredAsJson
    public record Contact(@JsonbProperty("full_name") String name, String homeTown, String fax, int age) {}

    @StoredAsJson
    @Dropped("fax")
    public record Name(@JsonbProperty("full_name") String name) {}

    @Test
    void aPropertyThatTheJsonLibraryIgnoresIsALossUnlessItIsEmptyOrDropped() {
        TypeCodec<Contact> wide = codecs.of(Contact.class, "test");
        byte[] bytes = wide.encode(new Contact("ann", "Oslo", "1", 0));
        try (Losses losses = Losses.recordAlsoInJson()) {
            assertEquals(new Name("ann"), codecs.of(Name.class, "test").decode(bytes));
            assertEquals(List.of("Name.hometown"), losses.names());
        }
        assertTrue(wide.outlines().getFirst().members().contains("hometown"));
    }
}
