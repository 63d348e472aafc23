package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.json.Json;
import io.muster.service.internal.UserFailures;
import io.muster.service.outbox.OutboxDeadLetter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DisclosureTest {
    private static final String FAILURE = "java.io.IOException: secret";

    /** The result of a route that knows nothing of roles. */
    public record Novel(String key, String whatever, Object payload, Optional<List<Map<String, String>>> nested) {}

    @Test
    void aNewResultIsWithheldWithoutACheckOfItsOwn() {
        Novel result = new Novel("a.B: 1", FAILURE, "secret", Optional.of(List.of(Map.of("deep", FAILURE))));
        assertEquals(
                "{\"key\":\"a.B: 1\",\"whatever\":\"java.io.IOException\",\"payload\":null,"
                        + "\"nested\":[{\"deep\":\"java.io.IOException\"}]}",
                Json.write(new Disclosure(false).of(result)));
        assertEquals(result, new Disclosure(true).of(result));
    }

    @Test
    void aDeadLetterOfTheOutboxLosesTheMessageOfItsException() {
        var letter = new OutboxDeadLetter("1", "job", "mail/1", Instant.EPOCH, "it threw " + FAILURE, 0);
        assertTrue(Json.write(new Disclosure(false).of(letter)).contains("\"it threw java.io.IOException\""));
    }

    @SuppressWarnings("OverrideThrowableToString")
    private static final class Declined extends Exception {
        private static final long serialVersionUID = 1L;

        @Override
        public String toString() {
            return "card 4111 was declined";
        }
    }

    @Test
    void anExceptionThatDescribesItselfShowsOnlyItsClass() {
        String stored = UserFailures.describe(new Declined());
        assertEquals(Declined.class.getName(), new Disclosure(false).of(stored));
        assertTrue(stored.endsWith("card 4111 was declined"), stored);
    }
}
