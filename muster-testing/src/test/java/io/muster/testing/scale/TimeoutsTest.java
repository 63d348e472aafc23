package io.muster.testing.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimeoutsTest {
    @Test
    void theFactorLengthensALimit() {
        assertEquals(30, Timeouts.scale(30, "1"));
        assertEquals(13, Timeouts.scale(5, "2.5"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "0.5", "-2", "twice", "NaN"})
    void aFactorCannotShortenALimit(String factor) {
        assertThrows(IllegalArgumentException.class, () -> Timeouts.scale(30, factor));
    }
}
