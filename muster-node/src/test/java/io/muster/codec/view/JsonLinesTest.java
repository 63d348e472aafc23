package io.muster.codec.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.muster.Sensitive;
import io.muster.StoredAsJson;
import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.shape.JsonLikeShape;
import io.muster.json.DeepJson;
import io.muster.json.JsonText;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonLinesTest {
    @StoredAsJson
    public record Login(String user, @Sensitive String password) {}

    sealed interface Payment {}

    enum Cash implements Payment {
        COINS
    }

    record Card(@Sensitive String number) implements Payment {}

    record Order(
            List<Payment> payments,
            BigDecimal sum,
            double change,
            Map<Integer, Instant> times,
            Optional<String> note) {}

    private static Map<?, ?> line(TypeCodec<Object> codec, Object value, boolean unmasked) throws IOException {
        StringWriter text = new StringWriter();
        new JsonLines(text, unmasked)
                .begin(JsonLines.source("collection", "c"))
                .stored("value", codec, codec.encode(value))
                .end();
        assertEquals(1, text.toString().lines().count());
        assertEquals(unmasked, text.toString().contains("secret"));
        return (Map<?, ?>) JsonText.parseKeepingDoubles(text.toString());
    }

    @Test
    void aValueThatIsTooDeepForAnImportIsMarkedAndNamed() throws IOException {
        for (int depth : new int[] {62, 63, 5_000}) {
            JsonNode node = JsonNodeFactory.instance.numberNode(1);
            Object untyped = 1;
            for (int i = 0; i < depth; i++) {
                node = JsonNodeFactory.instance.arrayNode().add(node);
                untyped = List.of(untyped);
            }
            for (boolean unmasked : new boolean[] {false, true}) {
                StringWriter text = new StringWriter();
                JsonLines lines = new JsonLines(text, unmasked);
                String source = JsonLines.source("bean", "Drafts");
                lines.begin(source)
                        .plain("key", "k")
                        .value("value", new Codecs().of(JsonNode.class, "").shape(), node)
                        .end();
                lines.begin(source)
                        .plain("key", "k")
                        .value("value", JsonLikeShape.INSTANCE, untyped)
                        .end();
                for (String line : text.toString().lines().toList()) {
                    assertEquals(depth > 62, line.contains("\"inexact\":\"depth\""), line);
                    Object tree = JsonText.parseKeepingDoubles(DeepJson.cut(line, 64));
                    if (depth > 62) {
                        String said = assertThrows(IllegalArgumentException.class, () -> ExportLine.of(tree))
                                .getMessage();
                        assertTrue(said.endsWith("restore a backup (bean Drafts, key k)"), said);
                    }
                }
            }
        }
    }

    @Test
    void onlyAnUnmaskedValueCanBeReadBack() throws IOException {
        for (Object value : List.of(
                new Login("ada", "secret"),
                new Order(
                        List.of(Cash.COINS, new Card("secret")),
                        new BigDecimal("1.50"),
                        -0.0,
                        Map.of(1, Instant.EPOCH),
                        Optional.empty()))) {
            TypeCodec<Object> codec = new Codecs().of(value.getClass(), "value");
            assertEquals(
                    value, JsonValues.fromTree(codec, line(codec, value, true).get("value"), "value"));
            Map<?, ?> masked = line(codec, value, false);
            assertEquals(true, masked.get("partial"));
            assertThrows(
                    IllegalArgumentException.class, () -> JsonValues.fromTree(codec, masked.get("value"), "value"));
        }
    }
}
