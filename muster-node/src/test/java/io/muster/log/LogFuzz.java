package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.muster.fuzz.Allocation;
import io.muster.fuzz.Bytes;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.HardState;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fuzzes the recovery of a data directory with changed, moved and lost bytes and files, with or without recomputed
 * checksums.
 *
 * <p>The log must open, or report the damage or the foreign file, and no stored length may cause an allocation. A log
 * that opens must be readable and writable, and must reopen with the same content. Unless checksums were recomputed, it
 * must hold a prefix of the writes that includes everything the intact files prove durable.
 */
public final class LogFuzz {
    private static final List<LogImage> IMAGES = List.of(
            LogImage.of(0, 0, false),
            LogImage.of(4, 100, false),
            LogImage.of(4, 100, true),
            LogImage.of(9, 3000, false),
            LogImage.of(14, 3000, true),
            LogImage.of(30, 3000, false, true),
            LogImage.sealed(30, 700, true));

    private LogFuzz() {}

    /**
     * Corrupts and recovers a log as one fuzzer input directs.
     *
     * @param input number of an image, then edits
     */
    public static void fuzzerTestOneInput(byte[] input) {
        Bytes bytes = new Bytes(input);
        LogImage image = IMAGES.get(bytes.u8() % IMAGES.size());
        LogCorrupter corrupter = new LogCorrupter(image.device().copy());
        while (bytes.hasMore()) {
            corrupter.edit(bytes);
        }
        ImageDevice corrupted = corrupter.device();
        Allocation.bounded(corrupted.bytes(), () -> recover(image, corrupted, corrupter.forged()));
    }

    private static void recover(LogImage image, ImageDevice corrupted, boolean forged) {
        ImageDevice disk = corrupted.copy();
        SegmentedLog log = openOrNull(disk, forged);
        if (log == null) {
            return;
        }
        Map<Integer, Held> held = held(log);
        if (!forged) {
            demandPrefix(image, corrupted, log);
        }
        if (held.size() < Logs.SMALL.groupsMax()) {
            HardState vote = held.containsKey(3) ? held.get(3).hardState() : new HardState(1, 3, 0);
            log.write(List.of(new Write.SaveHardState(3, 1, vote)));
            log.force();
            long first = log.restored(3).terms().base().index() + 1;
            held.put(
                    3,
                    new Held(vote, log.restored(3).terms().base(), log.read(3, first, Long.MAX_VALUE, Long.MAX_VALUE)));
        }
        assertEquals(held, reopened(disk.copy()), "after a kill");
        log.close();
        assertEquals(held, reopened(disk), "after a stop in order");
    }

    private static @Nullable SegmentedLog openOrNull(ImageDevice disk, boolean forged) {
        try {
            return forged ? openForged(disk) : Logs.openAndReadAll(() -> LogImage.open(disk), disk);
        } catch (LogDamagedException e) {
            demandPlace(e.file(), e.offset(), e.getMessage());
        } catch (LogFailedException e) {
            demandPlace(e.file(), e.offset(), e.getMessage());
        }
        return null;
    }

    /** Opens a log with forged checksums, retrying if a footer contradicts the forged data. */
    private static SegmentedLog openForged(ImageDevice disk) {
        SegmentedLog log = LogImage.open(disk);
        for (int footers = disk.files.size(); footers >= 0; footers--) {
            try {
                Logs.readAll(log, disk);
                return log;
            } catch (LogDamagedException e) {
                demandPlace(e.file(), e.offset(), e.getMessage());
                log = LogImage.open(disk);
            }
        }
        return fail("a start takes for right what is called damaged soon after it");
    }

    private static void demandPlace(String file, long offset, @Nullable String message) {
        assertFalse(file.isBlank(), "names a file");
        assertTrue(offset >= 0, "names a place in it");
        assertTrue(String.valueOf(message).startsWith(file), "says both");
    }

    /** The recovered state of a group. */
    private record Held(HardState hardState, EntryId base, List<Entry> entries) {}

    private static Map<Integer, Held> reopened(ImageDevice disk) {
        try (SegmentedLog log = LogImage.open(disk)) {
            return held(log);
        }
    }

    private static Map<Integer, Held> held(SegmentedLog log) {
        Map<Integer, Held> held = new TreeMap<>();
        for (int group = 1; group <= 4; group++) {
            Restored restored = log.restored(group);
            EntryId base = restored.terms().base();
            List<Entry> entries = log.read(group, base.index() + 1, Long.MAX_VALUE, Long.MAX_VALUE);
            assertEquals(restored.terms().lastIndex(), base.index() + entries.size(), "entries of group " + group);
            HardState state = restored.hardState();
            if (restored.terms().lastIndex() > 0 || !state.equals(HardState.INITIAL)) {
                held.put(group, new Held(state, base, entries));
            }
        }
        return held;
    }

    private static void demandPrefix(LogImage image, ImageDevice corrupted, SegmentedLog log) {
        int units = image.states().size() - 1;
        while (!image.states().get(units).heldBy(log)) {
            if (--units < 0) {
                fail("the log holds what was never written");
            }
        }
        long proven = proven(image, corrupted);
        boolean all = units == image.states().size() - 1 || image.ends().get(units + 1) > proven;
        assertTrue(all, "lost: " + units + " units, but batch " + proven + " was durable");
    }

    /** Returns the number of the last batch that an undamaged header or identity file proves durable. */
    private static long proven(LogImage image, ImageDevice corrupted) {
        long proven = cleanBatch(image.device(), corrupted);
        for (LogImage.Placed placed : image.batches()) {
            byte[] before = image.device().files.get(placed.file());
            byte[] now = corrupted.files.get(placed.file());
            int from = placed.offset();
            int to = from + Batch.HEADER;
            boolean intact = now != null && now.length >= to && Arrays.equals(before, from, to, now, from, to);
            if (intact) {
                proven = Math.max(proven, placed.batch().durableSeq());
            }
        }
        return proven;
    }

    private static long cleanBatch(ImageDevice before, ImageDevice now) {
        boolean intact = Arrays.equals(before.files.get(IdentityFile.NAME), now.files.get(IdentityFile.NAME));
        return intact
                ? IdentityFile.peek(before).map(LogIdentity::cleanBatchSeq).orElse(0L)
                : 0;
    }

    /** Returns the seed inputs: each image unchanged, and with one edit of each kind. */
    public static Map<String, byte[]> seeds() {
        Map<String, byte[]> seeds = new LinkedHashMap<>();
        for (int image = 0; image < IMAGES.size(); image++) {
            seeds.put("image-" + image, new byte[] {(byte) image});
            for (LogCorrupter.Edit edit : LogCorrupter.Edit.values()) {
                for (int file = 0; file < 2; file++) {
                    seeds.put(edit + "-" + image + "-" + file, seed(image, edit, file));
                }
            }
        }
        for (int at = 0; at < Footer.HEADER + 2 * Footer.STRETCH; at += 4) {
            seeds.put("footer-" + at, forgedFooter(at));
        }
        return seeds;
    }

    /** Returns an input that changes a footer and recomputes its checksum. */
    private static byte[] forgedFooter(int at) {
        byte block = (byte) (SegmentHeader.limit(LogOptions.SEGMENT_BYTES_MIN) / 512);
        byte write = (byte) LogCorrupter.Edit.WRITE.code();
        byte reseal = (byte) LogCorrupter.Edit.RESEAL.code();
        return new byte[] {
            (byte) (IMAGES.size() - 1), write, 0, block, (byte) (at / 2), 4, 0, 0, 0, 7, reseal, 0, block, 0
        };
    }

    private static byte[] seed(int image, LogCorrupter.Edit edit, int file) {
        List<Integer> bytes = new ArrayList<>(List.of(image));
        // Edit the third batch, which is the first after the link and the checkpoint.
        bytes.addAll(List.of(edit.code(), file + 1, 10, 70, 5, 1, 2, 3, 4, 5));
        if (edit == LogCorrupter.Edit.WRITE) {
            bytes.addAll(List.of(LogCorrupter.Edit.RESEAL.code(), file + 1, 10, 0));
        }
        byte[] seed = new byte[bytes.size()];
        for (int i = 0; i < seed.length; i++) {
            seed[i] = bytes.get(i).byteValue();
        }
        return seed;
    }
}
