package io.muster.testing.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the field names in {@link Fingerprint}. It is not a deep test, so that a rename fails the ordinary build. */
class FingerprintTest {
    @Test
    void everyFieldThatTheStateComparisonIgnoresStillExists() {
        assertEquals(List.of(), Fingerprint.stale());
    }
}
