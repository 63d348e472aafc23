package io.muster.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JsonTest {
    @Test
    void everyCharacterSurvives() {
        String text = IntStream.range(0, 0x10000)
                .mapToObj(c -> String.valueOf((char) c))
                .collect(Collectors.joining());
        byte[] sent =
                Json.write(Map.of("k", List.of(text, Long.MIN_VALUE, 0.5))).getBytes(StandardCharsets.UTF_8);
        assertEquals(
                Map.of("k", List.of(text, Long.MIN_VALUE, 0.5)), Json.parse(new String(sent, StandardCharsets.UTF_8)));
    }

    @Test
    void malformedTextIsRefused() {
        for (String text : List.of(
                "", "{", "[1,]", "{\"a\"}", "\"\\u12", "\"\\uzzzz\"", "1 2", "9".repeat(30), "[".repeat(99_999))) {
            assertThrows(IllegalArgumentException.class, () -> Json.parse(text));
        }
    }

    @Test
    void eachCallerKeepsItsRulesForDuplicatesAndNumbers() {
        String repeated = "{\"a\":1,\"a\":2}";
        assertEquals(Map.of("a", 2L), Json.parse(repeated));
        assertEquals(Map.of("a", 2L), Json.parseExactly(repeated));
        assertThrows(IllegalArgumentException.class, () -> JsonText.parse(repeated, HashMap::new));
        assertThrows(IllegalArgumentException.class, () -> JsonText.parseKeepingDoubles(repeated));

        String numbers = "[1,1.50,-0.0,1e2]";
        assertEquals(List.of(1L, 1.5, -0.0, 100.0), Json.parse(numbers));
        assertEquals(numbers, Json.write(Json.parseExactly(numbers)));
        assertEquals("[1,1.50,0.0,1E+2]", JsonText.write(JsonText.parse(numbers, HashMap::new)));
        assertEquals("[1,1.50,-0.0,1E+2]", JsonText.write(JsonText.parseKeepingDoubles(numbers)));
    }

    /** Digests of stored values are computed over the text of {@link JsonText}. */
    @Test
    void onlyTextForDisplayEscapesSurrogates() {
        String clef = Character.toString(0x1D11E);
        assertEquals('"' + clef + '"', JsonText.write(clef));
        assertEquals("\"\\ud834\\udd1e\"", Json.write(clef));
    }
}
