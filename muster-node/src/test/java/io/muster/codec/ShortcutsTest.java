package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.type.Added;
import io.muster.spi.ValueCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that lent buffers, unboxed numbers and recognized names give the results of the general code. */
class ShortcutsTest {
    enum Grade {
        A0,
        A1,
        A2,
        A3,
        A4,
        A5,
        A6,
        A7,
        A8,
        A9,
        A_NAME_THAT_IS_TOO_LONG_FOR_THE_SHORT_FORM
    }

    record Row(
            long id,
            @Added(level = 2) long extra,
            @Added(level = 2) String note,
            String name) {}

    record Boxed(
            Long id,
            @Added(level = 2) Long extra,
            @Added(level = 2) String note,
            String name) {}

    record Reply(long id, @Added(level = 2) String reason) {}

    record LaterReply(
            long id,
            @Added(level = 2) String reason,
            @Added(level = Added.COMPLETE_FROM) String first) {}

    record Inner(String text) {}

    record Outer(String before, Inner inner) {}

    private static <T> TypeCodec<T> codec(Class<T> type, ValueCodec<?>... codecs) {
        return new Codecs(List.of(codecs)).of(type, "value");
    }

    @Test
    void anOlderReaderDiscardsAnAddedComponentBesideAnUnsetOne() {
        TypeCodec<LaterReply> later = codec(LaterReply.class);
        byte[] bytes = later.encode(new LaterReply(7, null, "run"));

        assertEquals(new Reply(7, null), codec(Reply.class).decode(bytes));
        assertEquals(new LaterReply(7, null, "run"), later.decode(bytes));
        assertArrayEquals(codec(Reply.class).encode(new Reply(7, null)), later.encode(new LaterReply(7, null, null)));
    }

    @Test
    void everyConstantIsRecognized() {
        TypeCodec<Grade> grades = codec(Grade.class);
        for (Grade grade : Grade.values()) {
            assertEquals(grade, grades.decode(grades.encode(grade)));
        }
    }

    @Test
    void aPrimitiveHasTheBytesAndTheDigestOfItsBox() {
        TypeCodec<Row> rows = codec(Row.class);
        TypeCodec<Boxed> boxes = codec(Boxed.class);
        for (long number : new long[] {0, -1, Long.MAX_VALUE}) {
            Row row = new Row(number, number, null, "n");
            Boxed boxed = new Boxed(number, number == 0 ? null : number, null, "n");
            assertArrayEquals(boxes.encode(boxed), rows.encode(row));
            assertEquals(boxes.digest(boxed), rows.digest(row));
            assertEquals(rows.encode(row).length, rows.size(row));
            assertEquals(row, rows.decode(rows.encode(row)));
        }
    }

    @Test
    void aMemberThatOccursTwiceIsRefusedAlsoIfItWasNull() {
        Packer out = new Packer();
        out.map(2);
        out.string("name");
        out.nil();
        out.string("name");
        out.string("again");
        String message = assertThrows(
                        MalformedValueException.class, () -> codec(Row.class).decode(out.toByteArray()))
                .getMessage();
        assertTrue(message.contains("Row.name occurs twice"), message);
    }

    @Test
    void aValueCodecMayEncodeWhileAValueIsEncoded() {
        TypeCodec<String> texts = codec(String.class);
        TypeCodec<Outer> outers = codec(Outer.class, new ValueCodec<Inner>() {
            @Override
            public Class<Inner> type() {
                return Inner.class;
            }

            @Override
            public byte[] encode(Inner value) {
                return texts.encode(value.text());
            }

            @Override
            public Inner decode(byte[] bytes) {
                return new Inner(texts.decode(bytes));
            }
        });
        for (int length : new int[] {10, 1000, 100_000, 50_000, 200_000, 600_000, 10}) {
            Outer outer = new Outer("before", new Inner("x".repeat(length)));
            assertEquals(outer, outers.decode(outers.encode(outer)));
        }
    }
}
