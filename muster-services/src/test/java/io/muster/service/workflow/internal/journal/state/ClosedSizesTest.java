package io.muster.service.workflow.internal.journal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.WorkflowState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ClosedSizesTest {
    private static final Terms TERMS = new Terms(Terms.Rank.UNKEYED, Terms.DEFAULT_MILLIS, 0, false, false);

    private static ClosedEntry closedAt(long time, int size) {
        RunKey key = new RunKey("job:mail", "k" + time);
        return new ClosedEntry(
                key,
                WorkflowState.COMPLETED,
                time + TERMS.retention(),
                new ClosedEntry.Lane(false, TERMS.rank(), TERMS),
                0,
                size,
                0,
                Bytes.EMPTY,
                0,
                new SearchIndex.Item(time, key, Collections.emptySortedMap()),
                true);
    }

    @Test
    void theEvictableBytesAreThoseOfTheOldResults() {
        SplittableRandom random = new SplittableRandom(1);
        ClosedSizes sizes = new ClosedSizes();
        List<ClosedEntry> kept = new ArrayList<>();
        for (long now = Eviction.RESULT_MILLIS; now < 20 * Eviction.RESULT_MILLIS; now += random.nextInt(1, 3000)) {
            if (!kept.isEmpty() && random.nextInt(3) == 0) {
                sizes.count(kept.remove(random.nextInt(kept.size())), -1);
            } else {
                kept.add(closedAt(now, random.nextInt(1, 500)));
                sizes.count(kept.getLast(), 1);
            }
            long asked = now + random.nextLong(2 * Eviction.RESULT_MILLIS);
            long old = kept.stream()
                    .filter(entry -> entry.closed() / 1000 < (asked - Eviction.RESULT_MILLIS) / 1000)
                    .mapToLong(entry -> entry.indexBytes() + entry.size())
                    .sum();
            assertEquals(old, sizes.evictable(0, asked), "at " + asked);
        }
    }
}
