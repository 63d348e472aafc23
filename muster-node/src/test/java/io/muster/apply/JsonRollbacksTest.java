package io.muster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.muster.CommandId;
import io.muster.apply.entry.Envelope;
import io.muster.codec.Codecs;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import io.muster.scope.ReplayScope;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An entry that the previous release may apply keeps that release's limit for the depth of JSON. */
class JsonRollbacksTest {
    static final class Bean {
        JsonNode json;
    }

    private static void saveForRollback(LiveState live, boolean marked) {
        ByteBuffer secret = ByteBuffer.allocate(Envelope.SECRET_BYTES)
                .position(Envelope.SECRET_BYTES - 2 * Long.BYTES)
                .putLong(Envelope.VALUES_MARK)
                .putLong(Envelope.WORK_MARK);
        ReplayScope outer = ReplayScope.swap(new EntryContext(1, 1, "g", 0, 0, new CommandId(1, 1))
                .keyedBy(new GroupSecret(1, secret.array()), 0)
                .keepingEvents(marked));
        try {
            LiveState.forRollback(List.of(live)).write(live, new Packer(OutputStream.nullOutputStream()));
        } finally {
            ReplayScope.swap(outer);
        }
    }

    @Test
    void aRollbackSavesDeepJsonOnlyInAMarkedEntry() {
        Bean bean = new Bean();
        LiveState live =
                ObjectState.find(new Codecs(), Bean.class, field -> true, "").of(bean);
        for (int i = 0; i < 300; i++) {
            bean.json = JsonNodeFactory.instance.arrayNode().add(bean.json);
        }
        assertEquals(
                "Bean.json: a JsonNode that cannot be written as JSON. Adapt the class to the JSON library, or"
                        + " register a JsonBinding",
                assertThrows(NotEncodableException.class, () -> saveForRollback(live, false))
                        .getMessage());
        saveForRollback(live, true);
    }
}
