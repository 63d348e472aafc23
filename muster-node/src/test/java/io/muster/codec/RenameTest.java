package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Dropped;
import io.muster.Formerly;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** Tests renamed and removed members, using an old and a new version of each type. */
// the codec reads the members, and both versions need the same names
@SuppressWarnings({"UnusedVariable", "SameNameButDifferent"})
class RenameTest {
    private final Codecs codecs = new Codecs(List.of());

    private <T> TypeCodec<T> codec(Class<T> type) {
        return codecs.of(type, "value");
    }

    static final class Old {
        enum Color {
            RED,
            GREY
        }

        sealed interface Payment {}

        record Card(int sum, Color color) implements Payment {}

        static final class Note {
            String author = "";
            String body = "";
        }

        static final class Till {
            final Map<String, Payment> paid = new TreeMap<>();
            Note note = new Note();
        }
    }

    static final class New {
        enum Color {
            RED,
            @Formerly("GREY")
            GRAY
        }

        sealed interface Payment {}

        @Formerly("Card")
        record CreditCard(@Formerly({"sum", "total"}) int amount, Color color) implements Payment {}

        static final class Note {
            @Formerly("author")
            String writer = "";

            String body = "";
        }

        @Formerly("Till")
        static final class Register {
            @Formerly("paid")
            final Map<String, Payment> amounts = new TreeMap<>();

            Note note = new Note();
        }

        static final class Moved {
            @Formerly("paid")
            final Map<String, Payment> amounts = new TreeMap<>();

            Note note = new Note();
        }

        static final class Careless {
            final Map<String, Payment> amounts = new TreeMap<>();
            Note note = new Note();
        }

        @Dropped("paid")
        static final class Deliberate {
            int visits = 7;
            Note note = new Note();
        }
    }

    private ObjectState state(Object instance) {
        return ObjectState.find(codecs, instance.getClass(), field -> true, "");
    }

    private static byte[] saved(LiveState state) {
        Packer out = new Packer();
        state.write(out);
        return out.toByteArray();
    }

    @Test
    void aDeclaredFieldOrTypeRenameChangesNeitherSnapshotBytesNorStateDigest() {
        Old.Till till = new Old.Till();
        LiveState old = state(till).of(till);
        till.paid.put("a", new Old.Card(100, Old.Color.GREY));
        till.note.author = "n1";

        New.Register register = new New.Register();
        LiveState renamed = state(register).of(register);
        renamed.read(new Unpacker(saved(old)));
        assertEquals(Map.of("a", new New.CreditCard(100, New.Color.GRAY)), register.amounts);
        assertEquals("n1", register.note.writer);
        assertArrayEquals(saved(old), saved(renamed));
        assertEquals(state(till).digest(till), state(register).digest(register));

        New.Moved moved = new New.Moved();
        state(moved).of(moved).read(new Unpacker(saved(old)));
        assertEquals(register.amounts, moved.amounts);
    }

    @Test
    void aRenamedFieldIsDecodedFromBothItsOldAndItsNewName() {
        record Middle(int total, New.Color color) {}
        record Plain(int amount, New.Color color) {}
        New.CreditCard expected = new New.CreditCard(5, New.Color.RED);
        TypeCodec<New.CreditCard> reader = codec(New.CreditCard.class);
        assertEquals(expected, reader.decode(codec(Middle.class).encode(new Middle(5, New.Color.RED))));
        assertEquals(expected, reader.decode(codec(Plain.class).encode(new Plain(5, New.Color.RED))));
    }

    @Test
    void aSnapshotFailsToLoadIfAFieldWasReplacedWithoutADroppedAnnotation() {
        Old.Till till = new Old.Till();
        byte[] snapshot = saved(state(till).of(till));
        New.Careless careless = new New.Careless();
        LiveState state = state(careless).of(careless);
        String message =
                String.valueOf(assertThrows(MalformedValueException.class, () -> state.read(new Unpacker(snapshot)))
                        .getMessage());
        assertTrue(message.contains("add @Formerly(\"paid\") to amounts"), message);
        assertTrue(message.contains("add @Dropped(\"paid\") to Careless"), message);

        New.Deliberate deliberate = new New.Deliberate();
        state(deliberate).of(deliberate).read(new Unpacker(snapshot));
        assertEquals(7, deliberate.visits);
    }

    @Test
    void oldDataFailsToDecodeIfARecordComponentWasReplacedWithoutADroppedAnnotation() {
        record Careless(int amount, Old.Color color) {}
        @Dropped("sum")
        record Deliberate(int fee, Old.Color color) {}
        byte[] bytes = codec(Old.Card.class).encode(new Old.Card(100, Old.Color.RED));
        MalformedValueException refused = assertThrows(
                MalformedValueException.class, () -> codec(Careless.class).decode(bytes));
        assertTrue(
                String.valueOf(refused.getMessage()).contains("add @Formerly(\"sum\") to amount"), refused::toString);
        assertEquals(new Deliberate(0, Old.Color.RED), codec(Deliberate.class).decode(bytes));
    }

    @Test
    void decodingWarnsOnceOfARemovedFieldThatIsNotAnnotatedAsDropped() {
        record Shrunk(Old.Color color) {}
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("io.muster.codec");
        logger.setFilter(record -> !warnings.add(record.getLevel() + " " + record.getMessage()));
        try {
            byte[] bytes = codec(Old.Card.class).encode(new Old.Card(100, Old.Color.RED));
            assertEquals(new Shrunk(Old.Color.RED), codec(Shrunk.class).decode(bytes));
            assertEquals(new Shrunk(Old.Color.RED), codec(Shrunk.class).decode(bytes));
        } finally {
            logger.setFilter(null);
        }
        assertEquals(
                1,
                warnings.stream()
                        .filter(line -> line.startsWith("WARNING") && line.contains("@Dropped(\"sum\") to Shrunk"))
                        .count(),
                warnings::toString);
    }

    @Test
    void aNameDeclaredAsRenamedOrDroppedIsRejectedIfAFieldStillUsesIt() {
        record Reused(@Formerly("a") int b, int a) {}
        @Dropped("a")
        record StillThere(int a) {}
        record Qualified(@Formerly("Till.a") int b) {}
        enum Merged {
            A,
            @Formerly("A")
            B
        }
        for (Class<?> type : List.of(Reused.class, StillThere.class, Qualified.class, Merged.class)) {
            assertEquals(1, codecs.problems(type, "value").size(), type::toString);
        }
        final class Swapped {
            @Formerly("a")
            int b;

            int a;
        }
        assertEquals(1, state(new Swapped()).problems().size());
    }
}
