package io.muster.service.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.LargeMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class RowMapTest {
    private static List<String> inOrder(Map<String, Integer> rows) {
        List<String> all = new ArrayList<>();
        rows.forEach((key, value) -> all.add(key + "=" + value));
        return all;
    }

    @Test
    void aSnapshotHasTheRowsAndTheOrderOfALargeMapWhileTheTableGrowsAndShrinks() {
        SplittableRandom random = new SplittableRandom(1);
        RowMap<String, Integer> rows = new RowMap<>();
        Map<String, Integer> model = new LargeMap<>();
        for (int phase = 0; phase < 8; phase++) {
            boolean grows = phase % 2 == 0;
            Supplier<Map<String, Integer>> frozen = rows.freeze();
            List<String> expected = inOrder(model);
            for (int i = 0; i < 10 * RowMap.SMALL_MAX; i++) {
                String key = "k" + random.nextInt(2 * RowMap.SMALL_MAX);
                if (grows == (random.nextInt(50) > 0)) {
                    assertEquals(model.put(key, i), rows.put(key, i));
                } else {
                    assertEquals(model.remove(key), rows.remove(key));
                }
            }
            assertTrue(grows ? model.size() > RowMap.SMALL_MAX : model.size() < RowMap.LARGE_MIN);
            assertEquals(grows, rows.current() instanceof LargeMap);
            assertEquals(model, rows.current());
            assertEquals(expected, inOrder(frozen.get()));
        }
    }
}
