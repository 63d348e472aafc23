package io.muster.bench;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SimSpeedTest {
    @Test
    void reportsTheWorkThatItMeasured() {
        String text = SimSpeed.measure(5, 10).text();
        assertTrue(text.contains("10 simulated seconds, 1000 writes"), text);
    }
}
