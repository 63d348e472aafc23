package io.muster.apply.keys;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.muster.apply.entry.Applied;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.Stored;
import io.muster.spi.CommandHandler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PageListTest {
    private final List<Runnable> tasks = new ArrayList<>();

    private static byte[] row(SplittableRandom random) {
        byte[] noise = new byte[random.nextInt(2000)];
        random.nextBytes(noise);
        return Arrays.copyOf(noise, random.nextInt(500, 2000));
    }

    @Test
    void theSizeAndTheContentDoNotDependOnWhenPagesAreCompressed() {
        PageList atOnce = new PageList(task -> fail("no page is left for a task"));
        List<PageList> lists = List.of(
                atOnce,
                new PageList(Runnable::run),
                new PageList(tasks::add),
                new PageList(Thread::startVirtualThread));
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 1; i <= 7000; i++) {
            byte[] row = row(random);
            long recent = atOnce.end() - random.nextInt(1, 200);
            for (PageList list : lists) {
                if (i % 7 == 0 && recent >= 0) {
                    list.set(recent, row);
                } else {
                    list.append(row);
                }
                assertTrue(list.bytesAtMost() >= atOnce.bytes());
                assertTrue(list.bytesAtMost() < atOnce.bytes() + (256 << 10));
                if (i % 1000 == 999) {
                    assertEquals(atOnce.bytes(), list.bytes());
                }
            }
        }
        assertEquals(1, tasks.size(), "a task that has not ended gets no successor");
        for (long number = atOnce.first(), end = atOnce.end(); number < end; number++) {
            byte[] expected = atOnce.get(number);
            for (PageList list : lists) {
                assertArrayEquals(expected, list.get(number));
                list.set(number, new byte[0]);
            }
        }
        lists.forEach(list -> assertEquals(0, list.bytes()));
    }

    @Test
    void aFullPageIsCompressedByTheTaskAndNotByTheWriter() {
        PageList list = new PageList(tasks::add);
        SplittableRandom random = new SplittableRandom(2);
        for (int i = 0; i < 10_000 && tasks.isEmpty(); i++) {
            list.append(Arrays.copyOf(row(random), 2048));
        }
        byte[] plain = list.get(list.end() - 2);
        assertSame(plain, list.get(list.end() - 2));
        tasks.getFirst().run();
        assertNotSame(plain, list.get(list.end() - 2));
        assertArrayEquals(plain, list.get(list.end() - 2));
    }

    /** Returns the size of a table with a budget of 32 MiB. Each key fills a page, which compresses to a half. */
    private static long sizeAfter(int count, int perSecond) {
        IdempotencyKeys keys = new IdempotencyKeys(ApplyLimits.DEFAULT, CommandHandler.NONE);
        KeyBudget budget = new KeyBudget(32 << 20, 0);
        budget.cover(() -> List.of(keys));
        byte[] noise = new byte[900];
        new SplittableRandom(3).nextBytes(noise);
        for (int i = 1; i <= count; i++) {
            Stored stored = new Stored(Applied.Kind.RESULT, i, Arrays.copyOf(noise, 2000));
            keys.keep(new Envelope.Key("k" + i, 10_000, count), new byte[16], stored, 0, true, false);
            // The first key already finds the budget divided, as on a node that has been idle.
            budget.tick(1_000_000_000L + i * 1_000_000_000L / perSecond);
        }
        return keys.bytes();
    }

    @Test
    void onlyABusyTableStaysUncompressedWhileTheBudgetHasRoom() {
        assertTrue(sizeAfter(3500, 500) > 3500 * 2000);
        assertTrue(sizeAfter(3500, 10) < 3500 * 1400);
    }

    @Test
    void aPeakStaysUncompressedFromItsFirstSecond() {
        assertTrue(sizeAfter(3500, 100_000) > 3500 * 2000);
    }

    @Test
    void aBusyTableHoldsAsManyKeysAsAQuietOne() {
        assertEquals(sizeAfter(12_000, 10), sizeAfter(12_000, 500));
    }

    @Test
    void theKeyBudgetSeesTheCompressedSize() {
        IdempotencyKeys keys = new IdempotencyKeys(ApplyLimits.DEFAULT, CommandHandler.NONE);
        KeyPages same = new KeyPages();
        for (int i = 1; i <= 3000; i++) {
            Stored stored = new Stored(Applied.Kind.RESULT, i, new byte[2000]);
            keys.keep(new Envelope.Key("k" + i, 10_000, 10_000), new byte[16], stored, 0, false, false);
            same.add(new KeyPages.Row("k" + i, new byte[16], 10_000, stored, false));
        }
        assertTrue(keys.usage().bytes() > same.bytes());
        assertEquals(same.bytes(), keys.bytesAt(0));
    }
}
