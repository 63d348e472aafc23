package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.muster.StoredAsJson;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import jakarta.json.bind.annotation.JsonbProperty;
import jakarta.json.spi.JsonProvider;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A state saves, loads, hashes and copies JSON values that exceed the limits of their libraries. */
class DeepJsonTest {
    private static final JsonProvider JSON = JsonProvider.provider();
    private static final String TEXT = "a\"[{\\";
    private static final Codecs CODECS = new Codecs();
    private static final ObjectState FIELDS = ObjectState.find(CODECS, Drafts.class, field -> true, "");

    @StoredAsJson
    public static class Reply {
        public Reply previous;
    }

    @StoredAsJson
    public static class Post {
        @JsonbProperty("before")
        public Post previous;
    }

    static class Drafts {
        JsonObject object =
                JSON.createObjectBuilder().add("price", new BigDecimal("1.50")).build();
        final List<JsonNode> nodes = new ArrayList<>();
        Reply reply;
        Post post;
    }

    private static Drafts nested(int depth) {
        Drafts drafts = new Drafts();
        JsonNode node = JsonNodeFactory.instance
                .arrayNode()
                .add(1.5)
                .add(1L << 40)
                .addNull()
                .add(true);
        for (int i = 0; i < depth; i++) {
            drafts.object = JSON.createObjectBuilder()
                    .add("text", TEXT)
                    .add("previous", drafts.object)
                    .add("tags", JSON.createArrayBuilder().add(i).addNull().add(JsonValue.EMPTY_JSON_ARRAY))
                    .build();
            node = JsonNodeFactory.instance.objectNode().put("text", TEXT).set("previous", node);
            Reply reply = new Reply();
            reply.previous = drafts.reply;
            drafts.reply = reply;
            Post post = new Post();
            post.previous = drafts.post;
            drafts.post = post;
        }
        drafts.nodes.add(node);
        return drafts;
    }

    private static byte[] save(Drafts drafts) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Packer out = new Packer(bytes);
        out.readBack(true);
        FIELDS.of(drafts).write(out);
        out.flush();
        return bytes.toByteArray();
    }

    private static Drafts assertSurvives(Drafts drafts) {
        byte[] saved = save(drafts);
        Drafts loaded = new Drafts();
        LiveState state = FIELDS.of(loaded);
        state.read(new Unpacker(saved));
        assertArrayEquals(saved, save(loaded));
        assertEquals(FIELDS.digest(drafts), FIELDS.digest(loaded));
        return loaded;
    }

    @Test
    void everyDepthSurvivesASnapshot() {
        for (int depth : new int[] {250, 251, 252, 253, 254, 255, 256, 257, 1_001, 20_000}) {
            Drafts loaded = assertSurvives(nested(depth));
            JsonObject object = loaded.object;
            JsonNode node = loaded.nodes.getFirst();
            for (int i = depth - 1; i >= 0; i--) {
                assertEquals(TEXT, object.getString("text"));
                assertEquals("[" + i + ",null,[]]", object.get("tags").toString());
                object = object.getJsonObject("previous");
                node = node.get("previous");
            }
            assertEquals(new Drafts().object, object);
            assertEquals(nested(0).nodes.getFirst(), node);
        }
    }

    @Test
    void theDigestCoversTheDeepestValue() {
        Drafts drafts = nested(2_000);
        long before = FIELDS.digest(drafts);
        JsonNode node = drafts.nodes.getFirst();
        for (int i = 0; i < 1_999; i++) {
            node = node.get("previous");
        }
        ((ObjectNode) node).put("text", "other");
        assertNotEquals(before, FIELDS.digest(drafts));
    }

    @Test
    void namesAndNumbersThatTheParsersRefuseSurviveASnapshot() {
        Drafts drafts = new Drafts();
        BigDecimal number = new BigDecimal("1" + "0".repeat(3_000) + ".5");
        drafts.object = JSON.createObjectBuilder().add("n", number).build();
        drafts.nodes.add(JsonNodeFactory.instance.objectNode().put("n".repeat(60_000), number));
        assertEquals(drafts.object, assertSurvives(drafts).object);
    }

    @Test
    void aDeepValueIsCopiedForAReadAndRefusedAsAnArgument() {
        TypeCodec<Object> codec = CODECS.of(JsonObject.class, "value");
        JsonObject deep = nested(20_000).object;
        assertEquals(codec.digestOfState(deep), codec.digestOfState(codec.decodeCopy(codec.encodeCopy(deep))));
        assertThrows(NotEncodableException.class, () -> codec.encode(deep));
        assertThrows(NotEncodableException.class, () -> codec.encodeInAnyOrder(deep));
    }

    @Test
    void aCycleOfClassesIsNamed() {
        Drafts drafts = nested(2);
        drafts.reply.previous.previous = drafts.reply;
        String said =
                assertThrows(NotEncodableException.class, () -> save(drafts)).getMessage();
        assertTrue(said.contains("Drafts.reply") && said.contains("or in a cycle"), said);
    }
}
