package io.muster.apply;

import static io.muster.apply.Journal.MINUTE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.Stored;
import io.muster.apply.keys.IdempotencyKeys;
import io.muster.apply.keys.KeyPages;
import io.muster.apply.keys.ReceiptBlock;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.raft.EntryKind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Old results shrink to receipts, which refuse a repetition for the rest of the window. */
class KeyReceiptsTest {
    private static final long DAY = 24 * 60 * MINUTE;

    private final Journal journal = new Journal();
    private long window = DAY;

    @BeforeEach
    void openASession() {
        journal.open(7, 100 * DAY);
    }

    private Applied write(String key, Consumer<byte[]> mark) {
        long sequence = journal.state.applied();
        Envelope.Key logged = new Envelope.Key(key, window, Envelope.Key.NO_EVICTION);
        byte[] envelope = Envelope.command(new CommandId(7, sequence), sequence, logged, new byte[] {'x'});
        mark.accept(envelope);
        return journal.append(EntryKind.COMMAND, Envelope.stamp(envelope, journal.now));
    }

    private Applied.Kind write(String key) {
        return write(key, unmarked -> {}).kind();
    }

    private void shrink() {
        journal.append(EntryKind.SESSION, Envelope.stamp(Envelope.shrinking(Long.MAX_VALUE, window), journal.now));
    }

    private IdempotencyKeys.Usage usage() {
        return journal.state.keys().usage();
    }

    private static byte[] save(ReplicatedState state, long cut) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        state.saveBase(out, cut);
        return out.toByteArray();
    }

    private static ReplicatedState load(byte[] snapshot) throws IOException {
        return new Journal().state.load(new ByteArrayInputStream(snapshot));
    }

    @Test
    void aMarkedWriteShrinksTheTwoOldestResultsOnceTheyAreTenMinutesOld() {
        List.of("a", "b", "c").forEach(this::write);
        journal.now += 10 * MINUTE - 1;
        write("d", Envelope::markShrinking);
        assertEquals(0, usage().receipts());
        journal.now++;
        write("e");
        assertEquals(10 * MINUTE, usage().oldestResultAge(journal.now, DAY));
        assertEquals(0, usage().receipts());

        write("f", Envelope::markShrinking);

        assertEquals(
                List.of(Applied.Kind.ALREADY_APPLIED, Applied.Kind.ALREADY_APPLIED, Applied.Kind.DUPLICATE),
                List.of(write("a"), write("b"), write("c")));
        assertTrue(journal.state.keys().contains("a"));
        assertEquals(6, journal.reached.size());
    }

    @Test
    void ownAndPinnedKeysKeepTheirResultsAndBlockNoOthers() throws IOException {
        List<String> own = List.of("outbox/1/0", "outbox/deleted/a", "muster-import/0/a", "muster-admin/0/a");
        own.forEach(this::write);
        write("job", Envelope::markPinned);
        write("user");
        journal.state.keys = load(save(journal.state, 0)).keys;
        journal.now += 10 * MINUTE;

        shrink();

        own.forEach(key -> assertEquals(Applied.Kind.DUPLICATE, write(key), key));
        assertEquals(Applied.Kind.DUPLICATE, write("job"));
        assertEquals(Applied.Kind.ALREADY_APPLIED, write("user"));
        assertEquals(0, usage().oldestResultAge(journal.now, DAY));
        journal.now += DAY;
        shrink();
        assertEquals(List.of(0L, 0L), List.of(usage().bytes(), usage().weight()));
    }

    @Test
    void aRejectedCommandNeverCountsAsApplied() {
        journal.next = new CommandRejectedException(CommandRejectedException.Reason.NOT_ENCODABLE, "planned", null);
        assertEquals(Applied.Kind.REJECTED, write("a"));
        journal.now += 10 * MINUTE;
        shrink();
        assertEquals(Applied.Kind.REJECTED, write("a"));
    }

    @Test
    void aReceiptOutlastsItsWindowByAtMostA24th() {
        long began = journal.now;
        for (int minute = 0; minute < 200; minute++) {
            write("k" + minute, Envelope::markShrinking);
            journal.now += MINUTE;
        }
        for (int minute = 0; minute < 190; minute++) {
            journal.now = began + DAY + minute * MINUTE - 1;
            assertEquals(Applied.Kind.ALREADY_APPLIED, write("k" + minute));
            if (minute > 60) {
                assertEquals(Applied.Kind.RESULT, write("k" + (minute - 61)));
            }
        }
    }

    @Test
    void aCorrectedClockShiftsTheExpiry() {
        journal.now += 10 * DAY;
        write("a");
        journal.now += 10 * MINUTE;
        shrink();
        journal.now -= 10 * DAY;
        byte[] envelope = Envelope.command(new CommandId(8, 1), 0, null, new byte[1]);
        journal.append(EntryKind.COMMAND, Envelope.stamp(Envelope.settingTime(envelope), journal.now));

        journal.now += DAY - 10 * MINUTE - 1;
        assertEquals(Applied.Kind.ALREADY_APPLIED, write("a"));
        journal.now++;
        assertEquals(Applied.Kind.RESULT, write("a"));
    }

    @Test
    void aShortenedWindowDoesNotStopTheShrinking() {
        write("long");
        window = 60 * MINUTE;
        write("short");
        journal.now += 10 * MINUTE;
        shrink();
        assertEquals(2, usage().receipts());

        journal.now += window;
        assertEquals(
                List.of(Applied.Kind.ALREADY_APPLIED, Applied.Kind.RESULT), List.of(write("long"), write("short")));
    }

    @Test
    void aSnapshotHasNoNewSectionBeforeTheFirstMark() throws IOException {
        write("a");
        assertFalse(new String(save(journal.state, 0), StandardCharsets.ISO_8859_1).contains("receipts"));
        write("b", Envelope::markPinned);
        assertTrue(load(save(journal.state, 0)).keys().supportsReceipts());
    }

    @Test
    void anySnapshotPastTheCutAndTheBaseGiveTheSameReceipts() throws IOException {
        int omittedBlocks = 0;
        for (int seed = 0; seed < 60; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            long began = journal.state.applied();
            long cut = began + random.nextInt(1, 60);
            long taken = random.nextLong(cut, began + 60);
            byte[] snapshot = {};
            while (journal.state.applied() < began + 60) {
                journal.now += random.nextInt(20) * MINUTE;
                String key = "k" + journal.state.applied();
                switch (random.nextInt(12)) {
                    case 0 -> shrink();
                    case 1 -> write(key, seed < 30 ? unmarked -> {} : Envelope::markPinned);
                    case 2 -> journal.state.keys.extend(random.nextInt(-5, 5) * MINUTE);
                    default -> write(key, Envelope::markShrinking);
                }
                snapshot = journal.state.applied() == taken ? save(journal.state, 0) : snapshot;
            }
            // Some bases omit only receipts.
            journal.now += 20 * MINUTE * (seed % 2);
            shrink();
            byte[] whole = save(journal.state, 0);
            byte[] base = save(journal.state, cut);
            ByteArrayOutputStream copied = new ByteArrayOutputStream();
            journal.state.copyAsBase(new ByteArrayInputStream(whole), copied, cut);
            assertArrayEquals(base, copied.toByteArray(), "seed " + seed);
            ReplicatedState target = load(base);
            IdempotencyKeys recent = target.keys;
            if (recent.omittedUpTo() > 0) {
                assertTrue(recent.omittedUpTo() <= cut);
                assertTrue(journal.state.keys.isOriginOf(recent));
                target.keys = load(snapshot).keys;
                target.keys.continueWith(recent);
                assertTrue(target.keys.isOriginOf(recent), "seed " + seed);
            }
            assertArrayEquals(whole, save(target, 0), "seed " + seed);
            assertEquals(usage().weight(), target.keys.usage().weight());
            omittedBlocks += base.length < whole.length - 500 ? 1 : 0;
        }
        assertTrue(omittedBlocks > 40, omittedBlocks + " bases were smaller");
    }

    @Test
    void aSnapshotThatLacksAnOmittedBlockIsNoticed() throws IOException {
        write("a");
        IdempotencyKeys old = load(save(journal.state, 0)).keys;
        journal.now += 10 * MINUTE;
        shrink();
        IdempotencyKeys recent = journal.state.keys.after(journal.state.applied());

        old.continueWith(recent);

        assertEquals(journal.state.applied(), recent.omittedUpTo());
        assertFalse(old.isOriginOf(recent));
    }

    @Test
    @Tag("slow")
    void aFullBlockFindsEveryReceiptInLessThanSevenBytesEach() {
        long[] hashes = LongStream.concat(
                        LongStream.of(Long.MAX_VALUE, Long.MIN_VALUE, 0, -1, -1),
                        new SplittableRandom(1).longs(ReceiptBlock.SIZE_MAX - 5))
                .toArray();
        Stored stored = new Stored(Applied.Kind.RESULT, 1, new byte[0]);
        ReceiptBlock block = ReceiptBlock.startingAt(new KeyPages.Row("a", new byte[16], 5, stored, false));
        for (int i = 0; i < hashes.length; i++) {
            assertTrue(block.accepts(5, 0) && block.contains(hashes[i]) == (i == 4));
            block.add(hashes[i], 5, 2);
            assertTrue(block.contains(hashes[i]) && block.contains(hashes[i / 2]));
        }
        ReceiptBlock read = ReceiptBlock.read(new Unpacker(Packer.pack(block::write)), 0);

        assertFalse(read.accepts(5, 0));
        assertTrue(LongStream.of(hashes).allMatch(read::contains));
        assertTrue(LongStream.of(hashes).skip(5).noneMatch(hash -> read.contains(hash ^ Long.MIN_VALUE)));
        assertTrue(block.bytes() < 6.3 * hashes.length, block.bytes() + " bytes");
    }
}
