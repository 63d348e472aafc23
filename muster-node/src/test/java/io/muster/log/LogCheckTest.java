package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.LogCheck.Entry;
import io.muster.log.LogCheck.Finding;
import io.muster.log.LogCheck.Meaning;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the offline check and recovery agree about any damage. */
class LogCheckTest {
    private static final int BLOCK = 512;

    private static List<Finding> check(ImageDevice device) {
        TreeMap<String, byte[]> before = device.copy().files;
        List<Finding> findings = new LogCheck(new ReadOnlyDevice(device)).run();
        assertEquals(before.keySet(), device.files.keySet());
        before.forEach((name, bytes) -> assertArrayEquals(bytes, device.files.get(name), name));
        return findings;
    }

    private static boolean starts(ImageDevice device) {
        try {
            ImageDevice copy = device.copy();
            Logs.openAndReadAll(() -> LogImage.open(copy), copy);
            return true;
        } catch (LogDamagedException | LogFailedException | UncheckedIOException e) {
            return false;
        }
    }

    private static byte[] bytes(ImageDevice device, String name) {
        return Objects.requireNonNull(device.files.get(name));
    }

    /** Corrupts one bit, a block, the end of a file or a whole file. */
    private static String corrupt(ImageDevice device, SplittableRandom random) {
        List<String> names = List.copyOf(device.files.keySet());
        String name = names.get(random.nextInt(names.size()));
        byte[] bytes = bytes(device, name);
        int at = random.nextInt(bytes.length);
        int kind = random.nextInt(10);
        if (kind == 0) {
            device.files.remove(name);
        } else if (kind == 1) {
            device.files.put(name, Arrays.copyOf(bytes, at));
        } else if (kind < 4) {
            int from = at / BLOCK * BLOCK;
            Arrays.fill(bytes, from, Math.min(bytes.length, from + BLOCK), (byte) 0);
        } else {
            bytes[at] ^= (byte) (1 << random.nextInt(8));
        }
        return name + " at " + at + ", kind " + kind;
    }

    @Test
    @Tag("deep")
    void theCheckReportsDataLossIfAndOnlyIfOpeningTheLogFails() {
        SplittableRandom random = new SplittableRandom(4);
        int lost = 0;
        for (int image = 0; image < 6; image++) {
            boolean clean = image % 2 == 0;
            LogImage whole = image > 3 ? LogImage.sealed(60, 700, clean) : LogImage.of(60, 700, clean, image > 1);
            assertEquals(List.of(), check(whole.device()));
            for (int i = 0; i < 150; i++) {
                ImageDevice device = whole.device().copy();
                String what = corrupt(device, random);
                List<Finding> findings = check(device);
                boolean fails = findings.stream().anyMatch(finding -> finding.meaning() != Meaning.HARMLESS);
                assertEquals(starts(device), !fails, () -> what + ": " + findings);
                lost += fails ? 1 : 0;
            }
        }
        assertTrue(lost > 100, "only " + lost + " directories were damaged");
    }

    /** Recovery stops at the first damaged batch, but the check must report all. */
    @Test
    void allDamagedBatchesAreReported() {
        LogImage image = LogImage.of(60, 700, true);
        List<LogImage.Placed> batches = image.batches();
        List<LogImage.Placed> corrupted =
                List.of(batches.get(3), batches.get(batches.size() / 2), batches.get(batches.size() - 4));
        for (LogImage.Placed placed : corrupted) {
            bytes(image.device(), placed.file())[placed.offset() + Batch.HEADER + 5] ^= 1;
        }
        List<String> places = check(image.device()).stream()
                .filter(finding -> finding.meaning() == Meaning.LOST)
                .map(finding -> finding.file() + ":" + finding.offset())
                .sorted()
                .toList();
        assertEquals(
                corrupted.stream()
                        .map(placed -> placed.file() + ":" + placed.offset())
                        .sorted()
                        .toList(),
                places);
    }

    @Test
    void aDumpListsEveryReadableRecord() {
        LogImage image = LogImage.of(60, 700, true);
        List<Entry> all = dump(image.device());
        assertEquals("COMMAND", all.getFirst().kind());
        assertEquals(
                2 * 60,
                all.stream()
                        .filter(each -> each.group() == 1 && each.bytes() == 700)
                        .count());
        assertEquals(
                60, all.stream().filter(each -> each.kind().equals("HARDSTATE")).count());
        assertEquals(
                12,
                all.stream()
                        .filter(each -> each.kind().equals("TRUNCATE_SUFFIX"))
                        .count());

        LogImage.Placed middle = image.batches().get(image.batches().size() / 2);
        bytes(image.device(), middle.file())[middle.offset() + Batch.HEADER + 5] ^= 1;
        List<Entry> rest = dump(image.device());
        assertTrue(rest.size() < all.size() && all.containsAll(rest), "all but those of one batch");
        assertEquals(all.getLast(), rest.getLast());
    }

    private static List<Entry> dump(ImageDevice device) {
        List<Entry> all = new ArrayList<>();
        LogCheck.dumpPayloads(new ReadOnlyDevice(device), (entry, _) -> all.add(entry));
        return all;
    }
}
