package io.muster.codec.view;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Sensitive;
import io.muster.codec.ArgumentsCodec;
import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the conversion of values to JSON, with and without their classes, and from JSON input. */
class JsonViewTest {
    private static final String NUMBER = "4111111111111111";
    private static final String SHOWN = "{\"id\":\"123e4567-e89b-12d3-a456-426614174000\","
            + "\"at\":\"2030-01-31T12:00:00Z\",\"total\":19.90,\"quantity\":2,\"speed\":\"FAST\","
            + "\"payment\":{\"@type\":\"Card\",\"holder\":\"<b>\\\"Ann\\\"\",\"number\":\"***\"},"
            + "\"houses\":[{\"street\":\"Main\",\"number\":\"12\"}]}";

    private final Codecs codecs = new Codecs(List.of());
    private final TypeCodec<Order> orders = codecs.of(Order.class, "order");
    private final Order order = new Order(
            UUID.fromString("123e4567-e89b-12d3-a456-426614174000"),
            Instant.parse("2030-01-31T12:00:00Z"),
            new BigDecimal("19.90"),
            2,
            Speed.FAST,
            new Card("<b>\"Ann\"", NUMBER),
            List.of(new House("Main", "12")));

    enum Speed {
        SLOW,
        FAST
    }

    sealed interface Payment {}

    record Card(String holder, @Sensitive String number) implements Payment {}

    record House(String street, String number) {}

    record Order(
            UUID id, Instant at, BigDecimal total, int quantity, Speed speed, Payment payment, List<House> houses) {}

    interface Login {
        void enter(String user, @Sensitive String password);
    }

    @Test
    void encodedBytesConvertToTheSameJsonWithOrWithoutTheirJavaType() {
        byte[] bytes = orders.encode(order);
        assertEquals(SHOWN, JsonValues.toJson(orders, bytes, Set.of()));
        assertEquals(SHOWN, UntypedJson.of(bytes, orders.sensitiveFields()));
        assertEquals(List.of(NUMBER), JsonValues.secrets(orders, bytes));
    }

    @Test
    void sensitiveFieldsStayMaskedInAnotherVersionOfTheClass() {
        record OldCard(String holder, String number, int expiry) {}
        TypeCodec<OldCard> older = codecs.of(OldCard.class, "card");
        byte[] bytes = older.encode(new OldCard("Ann", NUMBER, 2030));
        String masked = "{\"holder\":\"Ann\",\"number\":\"***\",\"expiry\":2030}";
        assertEquals(Set.of(), older.sensitiveFields());
        assertEquals(masked, JsonValues.toJson(older, bytes, orders.sensitiveFields()));
        assertEquals(masked, UntypedJson.of(bytes, orders.sensitiveFields()));
    }

    @Test
    void aSensitiveParameterStaysMaskedAfterTheMethodSignatureChanges() throws Exception {
        Method method = Login.class.getMethod("enter", String.class, String.class);
        ArgumentsCodec codec =
                codecs.arguments(method, method.getGenericParameterTypes(), new String[] {"user", "password"}, "enter");
        byte[] bytes = codec.encode(new Object[] {"ann", "hunter2"});
        assertEquals("{\"user\":\"ann\",\"password\":\"***\"}", JsonValues.toJson(codec, bytes, Set.of()));
        assertEquals("[\"ann\",\"***\"]", UntypedJson.ofArguments("enter", bytes, codec.sensitiveFields()));
        assertEquals("[\"ann\",\"hunter2\"]", UntypedJson.ofArguments("other", bytes, codec.sensitiveFields()));
        assertEquals(List.of("hunter2"), JsonValues.secrets(codec, bytes));

        byte[] older = codecs.arguments(new Type[] {String.class}, new String[] {"password"}, "enter")
                .encode(new Object[] {"hunter2"});
        assertEquals("[\"***\"]", UntypedJson.ofArguments("enter", older, codec.sensitiveFields()));
    }

    @Test
    void aTruncatedValueIsDisplayedAsUnreadableWithoutRevealingItsContent() {
        byte[] bytes = orders.encode(order);
        for (int size = 0; size < bytes.length; size++) {
            byte[] cut = Arrays.copyOf(bytes, size);
            assertEquals("\"(" + size + " unreadable bytes)\"", UntypedJson.of(cut, Set.of()));
            assertEquals(Secrets.LEFT_OUT, Secrets.masked(NUMBER, JsonValues.secrets(orders, cut)));
            assertThrows(MalformedValueException.class, () -> JsonValues.toJson(orders, cut, Set.of()));
        }
    }

    @Test
    void jsonInputAcceptsLowerCaseEnumsQuotedNumbersAndTimeOffsets() {
        String json = SHOWN.replace("***", NUMBER)
                .replace("FAST", "fast")
                .replace(":2,", ":\"2\",")
                .replace("12:00:00Z", "13:00:00+01:00");
        assertArrayEquals(orders.encode(order), JsonValues.fromJson(orders, json));
    }

    @Test
    void invalidJsonInputIsRejectedWithItsPathAndTheExpectedValue() {
        refused("{}", "$.quantity is missing");
        refused("{\"quantity\":3000000000}", "$.quantity: expected a whole number from -2147483648 to 2147483647");
        refused("{\"quantity\":1.5}", "$.quantity: expected a whole number");
        refused("{\"quantity\":1,\"speed\":\"warp\"}", "$.speed: expected one of [SLOW, FAST]");
        refused("{\"quantity\":1,\"houses\":[{\"no\":1}]}", "$.houses[0]: House has no member 'no'");
        refused("{\"quantity\":1,\"payment\":{}}", "$.payment.@type: expected one of [Card]");
        refused("{\"quantity\":1e999999999}", "invalid JSON: expected a number of at most");
        refused("[".repeat(10_000), "invalid JSON: expected at most 64 levels");
        refused(SHOWN, "$.payment.number is the mask");
    }

    private void refused(String json, String start) {
        String message =
                String.valueOf(assertThrows(IllegalArgumentException.class, () -> JsonValues.fromJson(orders, json))
                        .getMessage());
        assertTrue(message.startsWith(start), message);
    }
}
