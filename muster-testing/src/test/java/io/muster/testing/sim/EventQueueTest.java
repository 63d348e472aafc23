package io.muster.testing.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Comparator;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventQueueTest {
    private record Planned(long time, int tie, int number) implements Runnable {
        @Override
        public void run() {}
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 100_000})
    void eventsAreOrderedByTimeThenTieBreakerThenInsertion(int spread) {
        SplittableRandom random = new SplittableRandom(spread);
        TreeSet<Planned> expected = new TreeSet<>(Comparator.comparingLong(Planned::time)
                .thenComparingInt(Planned::tie)
                .thenComparingInt(Planned::number));
        EventQueue agenda = new EventQueue();
        for (int number = 0; number < 20_000; number++) {
            boolean fills = number / 500 % 2 == 0;
            if (expected.isEmpty() || random.nextInt(10) < (fills ? 7 : 2)) {
                Planned next = new Planned(random.nextInt(spread), random.nextInt(-2, 3), number);
                expected.add(next);
                agenda.add(next.time, next.tie, next);
            } else {
                assertEquals(expected.first().time, agenda.firstTime());
                assertEquals(expected.removeFirst(), agenda.removeFirst());
            }
            assertEquals(expected.isEmpty(), agenda.isEmpty());
        }
    }
}
