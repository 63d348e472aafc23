package io.muster.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RoundTripTimeTest {
    @Test
    void roundTripEstimateStartsAtTheLowestSampleAndThenFollowsAMovingAverage() {
        RoundTripTime time = new RoundTripTime();
        assertEquals(-1, time.micros());
        LongStream.of(900_000, 100_000, 300_000, 200_000).forEach(time::add);
        assertEquals(100, time.micros());
        time.add(900_000);
        assertEquals(200, time.micros());
        time.restart();
        time.add(5_000_000);
        assertEquals(5000, time.micros());
    }
}
