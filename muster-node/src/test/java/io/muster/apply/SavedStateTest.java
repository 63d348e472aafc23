package io.muster.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyHaltedException;
import io.muster.CommandId;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.codec.msgpack.Packer;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a restored state behaves exactly like the original. */
@Tag("slow")
class SavedStateTest {
    private static final ApplyLimits SMALL = new ApplyLimits(6, 12, 3000, 9000, 3000);

    private static byte[] saved(ReplicatedState state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        state.save(bytes);
        return bytes.toByteArray();
    }

    private static ReplicatedState loaded(byte[] bytes, CommandHandler handler) throws IOException {
        return new ReplicatedState("g", handler, SMALL).load(new ByteArrayInputStream(bytes));
    }

    /** Generates repeated and delayed entries, with clock jumps and shared keys. */
    private static final class History {
        private final SplittableRandom random;
        private final long[] sequences = new long[40];
        private long clock = 1_000_000;
        private int sessions;
        private long index;

        History(long seed) {
            random = new SplittableRandom(seed);
        }

        Entry next() {
            index++;
            clock += random.nextInt(40) == 0 ? random.nextInt(-60_000, 60_000) : random.nextInt(200);
            int die = random.nextInt(100);
            if (die < 4 || sessions == 0) {
                boolean again = sessions > 0 && random.nextInt(3) == 0;
                int session = again || sessions == sequences.length - 1 ? 1 + random.nextInt(sessions) : ++sessions;
                byte[] open = Envelope.open(session, 20_000, again ? 0 : index - 1);
                return new Entry(index, 1, EntryKind.SESSION, Envelope.stamp(open.clone(), clock));
            }
            if (die < 6) {
                return new Entry(index, 1, EntryKind.NOOP, Payload.EMPTY);
            }
            int session = Math.max(1, sessions - random.nextInt(8));
            long newest = sequences[session];
            long sequence =
                    newest > 0 && random.nextInt(3) == 0 ? Math.max(1, newest - random.nextInt(15)) : newest + 1;
            sequences[session] = Math.max(newest, sequence);
            Envelope.Key key = random.nextInt(4) == 0 ? new Envelope.Key("k" + random.nextInt(30), 30_000, 15) : null;
            byte[] text = ("c" + random.nextInt(9)).getBytes(StandardCharsets.UTF_8);
            byte[] envelope = Envelope.command(new CommandId(session, sequence), sequence - 10, key, text);
            return new Entry(index, 1, EntryKind.COMMAND, Envelope.stamp(envelope.clone(), clock));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    @Tag("O9")
    @Tag("MU69")
    void aRestoredStateGivesTheSameResultsAndDigestsAsTheOriginal(long seed) throws IOException {
        History history = new History(seed);
        SplittableRandom random = new SplittableRandom(-seed);
        ReplicatedState original = new ReplicatedState("g", new Tally(false), SMALL);
        CommandHandler used = new Tally(false);
        ReplicatedState restored = new ReplicatedState("g", used, SMALL);
        Map<Applied.Kind, Integer> kinds = new EnumMap<>(Applied.Kind.class);
        int restores = 0;
        for (int step = 0; step < 6000; step++) {
            Entry entry = history.next();
            Applied expected = original.apply(entry);
            Applied found = restored.apply(entry);
            kinds.merge(expected.kind(), 1, Integer::sum);
            assertEquals(expected.toString(), found.toString(), "step " + step);
            assertEquals(expected.firstIndex(), found.firstIndex());
            assertArrayEquals(expected.result(), found.result());
            assertEquals(original.digest(), restored.digest(), "step " + step);
            if (random.nextInt(100) == 0) {
                byte[] bytes = saved(original);
                assertArrayEquals(bytes, saved(restored), "equal states have equal bytes");
                // into a fresh handler, as at a start, or into one that holds an older state, as on a slow follower
                used = random.nextBoolean() ? new Tally(false) : used;
                restored = loaded(bytes, used);
                restores++;
                assertEquals(original.digest(), restored.digest());
                assertEquals(original.logMillis(), restored.logMillis());
                assertEquals(original.applied(), restored.applied());
            }
        }
        assertEquals(Journal.tableBytes(original), Journal.tableBytes(restored));
        assertEquals(original.duplicates(), restored.duplicates());
        assertTrue(restores > 20, restores + " restores");
        // This log has no malformed command, no release and no receipt.
        for (Applied.Kind kind : EnumSet.complementOf(EnumSet.of(
                Applied.Kind.REJECTED, Applied.Kind.PAUSED, Applied.Kind.UNSUPPORTED, Applied.Kind.ALREADY_APPLIED))) {
            assertTrue(kinds.getOrDefault(kind, 0) > 5, kinds.toString());
        }
    }

    @Test
    @Tag("MU69")
    void aRetriedCommandIsStillRecognizedAsADuplicateAfterLoadingASnapshot() throws IOException {
        Journal journal = new Journal();
        journal.open(7);
        String answer = Journal.text(journal.write(7, 1, "pay"));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        journal.state.save(bytes);
        Journal other = new Journal();
        ReplicatedState restored = new ReplicatedState("default", other, ApplyLimits.DEFAULT)
                .load(new ByteArrayInputStream(bytes.toByteArray()));
        Entry again = new Entry(3, 1, EntryKind.COMMAND, journal.log.get(1).payload());
        Applied applied = restored.apply(again);
        assertEquals(Applied.Kind.DUPLICATE, applied.kind());
        assertEquals(answer, Journal.text(applied));
        assertEquals(2, applied.firstIndex());
    }

    @Test
    void aSnapshotExcludesCommandsAppliedAfterItsCapture() throws IOException {
        History history = new History(5);
        ReplicatedState state = new ReplicatedState("g", new Tally(true), SMALL);
        for (int i = 0; i < 500; i++) {
            state.apply(history.next());
        }
        byte[] then = saved(state);
        StateWriter frozen = Objects.requireNonNull(state.freeze());
        for (int i = 0; i < 500; i++) {
            state.apply(history.next());
        }
        ByteArrayOutputStream late = new ByteArrayOutputStream();
        frozen.write(late);
        assertArrayEquals(then, late.toByteArray());
        assertNull(new ReplicatedState("g", new Tally(false)).freeze(), "a handler that only saves");
    }

    @Test
    void savingTheStateThrowsAfterAFailureToApplyAnEntry() {
        Journal journal = new Journal();
        journal.open(7);
        journal.next = new IllegalStateException("planted");
        assertThrows(ApplyHaltedException.class, () -> journal.write(7, 1, "a"));
        assertThrows(IllegalStateException.class, () -> saved(journal.state));
    }

    @Test
    void aSnapshotOfAnotherGroupOrANewerVersionIsRejectedWithTheReason() throws IOException {
        ReplicatedState state = new ReplicatedState("g", new Tally(false), SMALL);
        byte[] bytes = saved(state);
        assertEquals(
                "unreadable state: section log: the state belongs to group g, not to other",
                assertThrows(
                                UnreadableStateException.class,
                                () -> new ReplicatedState("other", new Tally(false), SMALL)
                                        .load(new ByteArrayInputStream(bytes)))
                        .getMessage());
        assertEquals(
                "unreadable state: section sessions has version 2, this node reads 1; upgrade this node",
                refused(replaced(bytes, "sessions", 1, 2)));
        assertEquals(
                "unreadable state: section newb follows sessions instead of keys; written by a newer version?"
                        + " upgrade this node",
                refused(replaced(bytes, "keys", -4, 'n', 'e', 'w', 'b')));
        assertEquals(
                "unreadable state: section handler: at byte " + bytes.length + ": 1 bytes follow the value",
                refused(Arrays.copyOf(bytes, bytes.length + 1)));
    }

    /** Overwrites bytes at an offset from the end of a name. */
    private static byte[] replaced(byte[] bytes, String name, int distance, int... values) {
        byte[] changed = bytes.clone();
        int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(name) + name.length() + Math.min(distance, 0);
        for (int i = 0; i < values.length; i++) {
            changed[at + i] = (byte) values[i];
        }
        return changed;
    }

    private static String refused(byte[] bytes) {
        return String.valueOf(assertThrows(UnreadableStateException.class, () -> loaded(bytes, new Tally(false)))
                .getMessage());
    }

    @Test
    void corruptStateIsRejectedWithoutLargeAllocations() throws IOException {
        History history = new History(9);
        ReplicatedState state = new ReplicatedState("g", new Tally(false), SMALL);
        for (int i = 0; i < 300; i++) {
            state.apply(history.next());
        }
        byte[] bytes = saved(state);
        SplittableRandom random = new SplittableRandom(1);
        int refused = 0;
        for (int i = 0; i < 4_000; i++) {
            byte[] garbage = i % 4 == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes.clone();
            for (int j = 0; j < i % 4; j++) {
                garbage[random.nextInt(garbage.length)] = (byte) random.nextInt();
            }
            try {
                loaded(garbage, new Tally(false));
            } catch (UnreadableStateException e) {
                refused++;
            }
        }
        assertTrue(refused > 1000, refused + " refused");
        Packer lie = new Packer();
        lie.string("log");
        lie.integer(1);
        byte[] head = Arrays.copyOf(lie.toByteArray(), lie.size() + 5);
        head[lie.size()] = (byte) 0xdb;
        head[lie.size() + 1] = 0x03;
        assertTrue(refused(head).contains("50331648 bytes or elements announced"), refused(head));
    }

    @Test
    void anIoExceptionWhileSavingOrLoadingStateReachesTheCallerUnchanged() throws IOException {
        IOException planted = new IOException("planted");
        ReplicatedState state = new ReplicatedState("g", new Tally(false), SMALL);
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw planted;
            }
        };
        assertSame(planted, assertThrows(IOException.class, () -> state.save(full)));
        byte[] bytes = saved(state);
        for (int good = 0; good < bytes.length; good++) {
            InputStream broken = new FailingAfter(bytes, good, planted);
            assertSame(
                    planted,
                    assertThrows(
                            IOException.class, () -> new ReplicatedState("g", new Tally(false), SMALL).load(broken)));
        }
    }

    /** A stream that returns a number of bytes one at a time, and then throws. */
    private static final class FailingAfter extends InputStream {
        private final byte[] bytes;
        private final IOException failure;
        private final int good;
        private int at;

        FailingAfter(byte[] bytes, int good, IOException failure) {
            this.bytes = bytes;
            this.good = good;
            this.failure = failure;
        }

        @Override
        public int read() throws IOException {
            if (at == good) {
                throw failure;
            }
            return bytes[at++] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            into[offset] = (byte) read();
            return 1;
        }
    }

    @Test
    void loadingASnapshotFailsIfTheApplicationLeavesSomeOfItsStateUnread() throws IOException {
        byte[] bytes = saved(new ReplicatedState("g", new Tally(false), SMALL));
        CommandHandler lazy = new CommandHandler() {
            @Override
            public byte[] apply(byte[] command, io.muster.ApplyContext context) {
                return command;
            }

            @Override
            public void load(InputStream in) {}
        };
        assertEquals(
                "unreadable state: section handler: the handler has left bytes unread",
                assertThrows(UnreadableStateException.class, () -> loaded(bytes, lazy))
                        .getMessage());
        @Nullable String reason = new ReplicatedState("g", lazy).unsavable();
        assertEquals("its handler does not implement save and load", reason);
    }
}
