package io.muster.service.workflow.internal.journal.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ReceiptHeapTest {
    @Test
    void itAgreesWithASortedSetWhileItGrowsAndShrinks() {
        SplittableRandom random = new SplittableRandom(1);
        ReceiptHeap heap = new ReceiptHeap();
        TreeSet<long[]> sorted = new TreeSet<>(Arrays::compare);
        Map<Long, long[]> byKey = new HashMap<>();
        for (int step = 0; step < 40_000; step++) {
            boolean grows = step / 5000 % 2 == 0;
            long low = grows || sorted.isEmpty() || random.nextBoolean() ? random.nextLong(1500) : sorted.first()[2];
            // Three keys share each first half, so that probes collide.
            long high = new SplittableRandom(low / 3).nextLong();
            long[] known = byKey.get(low);
            assertArrayEquals(known, heap.find(high, low));
            if (known == null && grows) {
                long[] row = {random.nextLong(50), high, low, step, 4, 5};
                heap.add(row);
                sorted.add(row);
                byKey.put(low, row);
            } else if (!grows || random.nextInt(4) == 0) {
                assertArrayEquals(known, heap.remove(high, low));
                if (known != null) {
                    sorted.remove(byKey.remove(low));
                }
            }
            assertEquals(sorted.size(), heap.size());
            assertArrayEquals(sorted.isEmpty() ? null : sorted.first(), sorted.isEmpty() ? null : heap.row(0));
        }
        assertEquals(0, heap.copy().size());
    }
}
