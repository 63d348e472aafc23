package io.muster.service.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class EventPositionTest {
    private static EventPosition at(long index, long time, long reached) {
        return new EventPosition(0, index, 0, 0, time, reached);
    }

    @Test
    void aPositionWithoutATimeIsRetiredOnlyIfTheGroupHasNotReachedIt() {
        EventPosition last = EventPosition.decode(at(300, 0, 0).encode());
        assertTrue(at(5, 1000, 299).isNewTo(last));
        assertFalse(at(5, 1000, 300).isNewTo(last));
        assertFalse(at(5, 1000, 0).isNewTo(last));
    }

    @Test
    void aRepetitionIsRecognizedAfterTheLogTimeWasSetBack() {
        EventPosition last = at(2, 1000, 2).storedAfter(at(1, 9000, 0));
        assertFalse(at(1, 9000, 2).isNewTo(last));
        assertTrue(at(3, 1001, 3).isNewTo(last));
    }

    @Test
    void aRepetitionIsRecognizedIfTheFirstDeliveryHadNoTime() {
        assertFalse(at(2, 2000, 2).isNewTo(at(2, 0, 2).storedAfter(at(1, 1000, 0))));
    }
}
