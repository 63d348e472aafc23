package io.muster.service.internal.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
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
}
