package io.muster.service.topic.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.codec.TypeCodec;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceCodecs;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReleasedBatchTest {
    /** The request of a release without streams. */
    record Batch(List<TransientHub.Message> messages) {}

    @Test
    void oldAndNewNodesReadEachOthersPublishedMessages() {
        TypeCodec<Batch> released = ServiceCodecs.of(Batch.class);
        var messages = List.of(new TransientHub.Message("prices", "int", Bytes.of(new byte[] {1})));
        assertEquals(
                new TransientHub.Batch(messages, null),
                TransientHub.DELIVER.request().decode(released.encode(new Batch(messages))));
        assertEquals(
                new Batch(messages),
                released.decode(TransientHub.DELIVER.request().encode(new TransientHub.Batch(messages, "n1"))));
    }
}
