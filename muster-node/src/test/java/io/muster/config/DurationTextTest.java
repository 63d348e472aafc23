package io.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationTextTest {
    @ParameterizedTest
    @CsvSource({"1h30m, PT90M", "1h 30min 5s, PT1H30M5S", "1w, P7D", "2 weeks 1d, P15D", "1.5h, PT90M"})
    void partsAddUp(String text, Duration expected) {
        assertEquals(expected, MusterConfig.duration(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1h30", "30m1h", "1h1h", "1y", "1 000ms", ""})
    void aDoubtfulDurationIsRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> MusterConfig.duration(text));
    }

    @Test
    void aCapitalMIsRefusedWithBothSpellings() {
        String message = assertThrows(IllegalArgumentException.class, () -> MusterConfig.duration("3M"))
                .getMessage();
        assertTrue(message.contains("3min") && message.contains("30d"), message);
        for (String clear : List.of("3m", "3MIN", "PT3M", "0H3M")) {
            assertEquals(Duration.ofMinutes(3), MusterConfig.duration(clear));
        }
    }
}
