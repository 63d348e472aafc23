package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class JsonArgumentTest {
    private static String refusal(String argument) {
        return assertThrows(IllegalArgumentException.class, () -> WorkflowMessageVerbs.json(argument))
                .getMessage();
    }

    @Test
    void onlyPlainTextIsToldToUseQuotes() {
        for (String text : List.of("yes", "two words", "2026-01-01")) {
            assertTrue(refusal(text).contains("needs quotes"), text);
        }
        for (String malformed : List.of("{\"a\":1", " [1,", "{a:1}", "\"open", "")) {
            assertFalse(refusal(malformed).contains("needs quotes"), malformed);
            assertTrue(refusal(malformed).contains("JSON"), refusal(malformed));
        }
    }
}
