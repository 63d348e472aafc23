package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Dropped;
import io.muster.Formerly;
import io.muster.codec.msgpack.MalformedValueException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Commands of one build, checked against the schema of another. */
@SuppressWarnings("SameNameButDifferent") // The encoded data has the simple names.
class CommandSchemaTest {
    interface Old {
        enum Size {
            SMALL
        }

        sealed interface Pay {}

        record Cash(int amount) implements Pay {}

        @Dropped("fax")
        record Order(Map<Size, List<Pay>> pays, Optional<Order> next) {}
    }

    interface Next {
        enum Size {
            @Formerly("SMALL")
            TINY,
            LARGE
        }

        sealed interface Pay {}

        record Cash(long amount) implements Pay {}

        record Card(String number) implements Pay {}

        record Order(
                Map<Size, List<Pay>> pays,
                Optional<Order> next,
                String fax,
                @Nullable String region) {}

        record Renamed(Map<Size, List<Pay>> pays, @Nullable String after) {}
    }

    private static final byte[] OLD = CommandSchema.of(codec(Old.Order.class)).encode();

    private static TypeCodec<Object> codec(Class<?> type) {
        return new Codecs().of((java.lang.reflect.Type) type, "command");
    }

    private static @Nullable String unknown(Object command) {
        return CommandSchema.decode(OLD).unknownPart(codec(command.getClass()).encode(command));
    }

    private static Next.Order order(Next.Size size, Next.Pay pay, @Nullable String region) {
        Next.Order inner = new Next.Order(Map.of(size, List.of(new Next.Cash(1), pay)), Optional.empty(), "1", region);
        return new Next.Order(Map.of(), Optional.of(inner), "2", null);
    }

    @Test
    void emptyDroppedAndRenamedPartsPass() {
        assertNull(unknown(order(Next.Size.TINY, new Next.Cash(2), null)));
        assertNull(unknown(order(Next.Size.TINY, new Next.Cash(2), "")));
    }

    @Test
    void aNestedPartThatTheOtherBuildLacksIsNamed() {
        assertEquals("Order.region", unknown(order(Next.Size.TINY, new Next.Cash(2), "eu")));
        assertEquals("Size.LARGE", unknown(order(Next.Size.LARGE, new Next.Cash(2), null)));
        assertEquals("Pay.Card", unknown(order(Next.Size.TINY, new Next.Card("4"), null)));
        assertEquals("this value as int", unknown(order(Next.Size.TINY, new Next.Cash(1L << 40), null)));
    }

    @Test
    void anEmptyPartThatLooksLikeARenameIsNamed() {
        assertEquals("Order.after", unknown(new Next.Renamed(Map.of(), null)));
    }

    @Test
    void aTruncatedSchemaIsMalformed() {
        assertThrows(MalformedValueException.class, () -> CommandSchema.decode(Arrays.copyOf(OLD, OLD.length - 1)));
    }
}
