package io.muster.testing.scale;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeedRangeTest {
    @Test
    void aSelectionIsASeedOrARangeWithBothEnds() {
        assertArrayEquals(new long[] {17}, SeedRange.parse("17", 60).toArray());
        assertArrayEquals(new long[] {3, 4, 5}, SeedRange.parse("3..5", 60).toArray());
    }

    @Test
    void aSampleIsAShareOfTheFullNumberAndNeverEmpty() {
        assertEquals(new SeedRange(5000, 6, false), SeedRange.parse("5000+10%", 60));
        assertEquals(new SeedRange(5000, 1, false), SeedRange.parse("5000+10%", 2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "many", "5..3", "5+0%", "-1", "12345678901"})
    void aSelectionThatWouldRunNothingIsRefused(String selection) {
        String message = assertThrows(IllegalArgumentException.class, () -> SeedRange.parse(selection, 60))
                .getMessage();
        assertTrue(message.startsWith("muster.test.seeds=" + selection + ": "), message);
    }
}
