package io.muster.apply.typed;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.CommandId;
import io.muster.StateMachine;
import io.muster.apply.EntryContext;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.spi.StateWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests state machines with automatic snapshots, with their own save and load, and with neither. */
@Tag("slow")
class MachineStateTest {
    record Line(String sku, int count) {}

    private static byte[] saved(TypedStateMachine machine) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.save(bytes);
        return bytes.toByteArray();
    }

    private static void load(TypedStateMachine machine, byte[] bytes) {
        machine.load(new ByteArrayInputStream(bytes));
    }

    private static void apply(TypedStateMachine machine, Object command) {
        machine.apply(machine.encode(command), new EntryContext(1, 1, "g", 1, 5, new CommandId(1, 1)));
    }

    /** A state machine whose fields are saved automatically. */
    static final class Fields implements StateMachine<Line, Integer> {
        private final Map<String, List<Line>> lines = new TreeMap<>();
        private int total;

        @Override
        public Integer apply(Line command, ApplyContext context) {
            lines.computeIfAbsent(command.sku(), sku -> new ArrayList<>()).add(command);
            return total += command.count();
        }
    }

    @Test
    void theFieldsOfAStateMachineAreSavedAndRestoredAutomatically() throws IOException {
        Fields fields = new Fields();
        TypedStateMachine machine = TypedStateMachine.of(fields);
        assertNull(machine.unsavable());
        apply(machine, new Line("a", 2));
        apply(machine, new Line("a", 3));
        Fields copy = new Fields();
        TypedStateMachine other = TypedStateMachine.of(copy);
        apply(other, new Line("old", 7));
        byte[] then = saved(machine);
        StateWriter frozen = Objects.requireNonNull(machine.freeze());
        apply(machine, new Line("b", 1));
        ByteArrayOutputStream late = new ByteArrayOutputStream();
        frozen.write(late);
        assertArrayEquals(then, late.toByteArray());
        load(other, saved(machine));
        assertEquals(fields.lines, copy.lines);
        assertEquals(6, copy.total);
    }

    /** A state machine with its own save and load methods. Its maps are immutable, so it supports freezing. */
    static class Own implements StateMachine<Line, Integer> {
        Map<String, Integer> counts = Map.of();
        final List<Line> lines = new ArrayList<>();
        final Thread unsavable = Thread.currentThread();

        @Nullable
        String last;

        @Override
        public Integer apply(Line command, ApplyContext context) {
            Map<String, Integer> next = new HashMap<>(counts);
            next.merge(command.sku(), command.count(), Integer::sum);
            counts = next;
            lines.add(command);
            last = command.sku();
            return next.size();
        }

        @Override
        public void save(SnapshotOut out) {
            out.entries("counts", String.class, int.class, counts);
            out.values("lines", Line.class, lines);
            if (last != null) {
                out.value("last", String.class, last);
            }
            out.values("odd", OptionalInt.class, List.of(OptionalInt.empty(), OptionalInt.of(3)));
        }

        @Override
        public void load(SnapshotIn in) {
            Map<String, Integer> read = new HashMap<>();
            in.entries("counts", String.class, int.class, read);
            counts = read;
            in.values("lines", Line.class, lines);
            last = in.has("last") ? in.value("last", String.class) : null;
            List<OptionalInt> odd = new ArrayList<>();
            in.values("odd", OptionalInt.class, odd);
            assertEquals(List.of(OptionalInt.empty(), OptionalInt.of(3)), odd);
        }
    }

    static final class Freezing extends Own {
        @Override
        public Consumer<SnapshotOut> freeze() {
            Map<String, Integer> then = counts;
            return out -> {
                out.entries("counts", String.class, int.class, then);
                out.values("lines", Line.class, List.of());
                out.values("odd", OptionalInt.class, List.of(OptionalInt.empty(), OptionalInt.of(3)));
            };
        }
    }

    @Test
    void stateWrittenByACustomSaveMethodIsRestoredByTheCustomLoadMethod() {
        Own own = new Own();
        TypedStateMachine machine = TypedStateMachine.of(own);
        assertNull(machine.unsavable());
        apply(machine, new Line("a", 2));
        apply(machine, new Line("b", 3));
        Own copy = new Own();
        TypedStateMachine other = TypedStateMachine.of(copy);
        apply(other, new Line("old", 7));
        load(other, saved(machine));
        assertEquals(own.counts, copy.counts);
        assertEquals(own.lines, copy.lines);
        assertEquals("b", copy.last);
        load(other, saved(TypedStateMachine.of(new Own())));
        assertEquals(0, copy.lines.size());
        assertNull(copy.last);
    }

    @Test
    void aSnapshotFromACustomSaveMethodExcludesCommandsAppliedAfterItsCapture() throws IOException {
        TypedStateMachine machine = TypedStateMachine.of(new Own());
        apply(machine, new Line("a", 2));
        byte[] then = saved(machine);
        StateWriter frozen = Objects.requireNonNull(machine.freeze());
        apply(machine, new Line("b", 3));
        ByteArrayOutputStream late = new ByteArrayOutputStream();
        frozen.write(late);
        assertArrayEquals(then, late.toByteArray());
    }

    @Test
    void aSnapshotExcludesCommandsAppliedAfterItsCapture() throws IOException {
        Freezing own = new Freezing();
        TypedStateMachine machine = TypedStateMachine.of(own);
        apply(machine, new Line("a", 2));
        byte[] then = saved(machine);
        StateWriter frozen = Objects.requireNonNull(machine.freeze());
        apply(machine, new Line("b", 3));
        ByteArrayOutputStream late = new ByteArrayOutputStream();
        frozen.write(late);
        assertArrayEquals(then, late.toByteArray());
    }

    private static String refused(StateMachine<?, ?> machine) {
        return String.valueOf(assertThrows(IllegalArgumentException.class, () -> TypedStateMachine.of(machine))
                .getMessage());
    }

    static class Half implements StateMachine<Line, Integer> {
        @Override
        public Integer apply(Line command, ApplyContext context) {
            return 1;
        }

        @Override
        public void save(SnapshotOut out) {
            out.value("one", Integer.class, 1);
            out.values("two", String.class, List.of("a"));
        }
    }

    /** Returns a state machine with the given load method. */
    private static Half with(Consumer<SnapshotIn> load) {
        return new Half() {
            @Override
            public void load(SnapshotIn in) {
                load.accept(in);
            }
        };
    }

    @Test
    void faultySaveAndLoadMethodsAreRejectedAtStartup() {
        assertEquals("Half: load is missing; override both", refused(new Half()));
        assertTrue(refused(with(in -> {})).endsWith("load has left 'one' unread"));
        assertTrue(refused(with(in -> in.value("two", String.class)))
                .endsWith("load asks for 'two', but 'one' comes next"));
        assertTrue(refused(with(in -> in.value("one", String.class))).contains("string expected"));
        assertTrue(refused(with(in -> {
                    in.value("one", Integer.class);
                    in.entries("two", String.class, String.class, (key, value) -> {});
                }))
                .endsWith("load reads 'two' with a different method than the one that wrote it"));
        assertTrue(refused(with(in -> {
                    in.value("one", Integer.class);
                    in.values("two", String.class, text -> {});
                    in.value("three", String.class);
                }))
                .endsWith("load asks for 'three', but all parts have been read"));
    }

    @Test
    void aStateMachineThatCannotBeSavedReportsTheReasonAndStillAppliesCommands() {
        StateMachine<Line, Integer> open = new StateMachine<>() {
            private final ThreadLocalRandom random = ThreadLocalRandom.current();

            @Override
            public Integer apply(Line command, ApplyContext context) {
                return random.nextInt();
            }
        };
        String reason = String.valueOf(TypedStateMachine.of(open).unsavable());
        assertTrue(reason.endsWith("; or override save and load"), reason);
        List<Line> outside = new ArrayList<>();
        StateMachine<Line, Integer> captures = new StateMachine<>() {
            @Override
            public Integer apply(Line command, ApplyContext context) {
                outside.add(command);
                return outside.size();
            }
        };
        TypedStateMachine machine = TypedStateMachine.of(captures);
        assertTrue(String.valueOf(machine.unsavable()).contains("captures its enclosing scope"), machine.unsavable());
        apply(machine, new Line("a", 1));
        assertEquals(1, outside.size());
        assertThrows(UnsupportedOperationException.class, () -> saved(machine));
    }

    /** Generates its lines while saving and sums them while loading, so they are never all in memory. */
    static final class Huge implements StateMachine<Line, Integer> {
        private int count;
        private long sum;

        @Override
        public Integer apply(Line command, ApplyContext context) {
            count = command.count();
            return count;
        }

        @Override
        public void save(SnapshotOut out) {
            Iterator<Line> lines =
                    IntStream.range(0, count).mapToObj(i -> new Line("sku", i)).iterator();
            out.values("lines", Line.class, () -> lines);
        }

        @Override
        public void load(SnapshotIn in) {
            sum = 0;
            in.values("lines", Line.class, line -> sum += line.count());
        }
    }

    @Test
    void aLargeStateIsSavedInSmallPiecesAndLoadsCorrectly() {
        int count = 1_000_000;
        Huge huge = new Huge();
        TypedStateMachine machine = TypedStateMachine.of(huge);
        apply(machine, new Line("", count));
        assertNull(machine.freeze(), "it would have to wait in memory");
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        machine.save(new OutputStream() {
            @Override
            public void write(int b) {
                throw new AssertionError("one byte at a time");
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                assertTrue(length <= 1 << 16, length + " bytes at once");
                file.write(bytes, offset, length);
            }
        });
        assertTrue(file.size() > 16 * count, file.size() + " bytes");
        load(machine, file.toByteArray());
        assertEquals((count - 1L) * count / 2, huge.sum);
    }
}
