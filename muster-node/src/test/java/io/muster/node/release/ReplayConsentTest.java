package io.muster.node.release;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReplayConsentTest {
    @Test
    void coversOnlyTheListThatWasAccepted() {
        ReplayConsent consent = new ReplayConsent();
        List<String> one = List.of("dropped: pay (1)");
        List<String> two = List.of("dropped: pay (2)");
        consent.onListed(5, one);
        assertFalse(consent.covers(5, one));
        assertTrue(consent.accept(5));
        consent.onListed(5, two);

        assertTrue(consent.covers(5, one));
        assertFalse(consent.covers(5, two));
        assertFalse(consent.covers(6, one));
    }
}
