package io.muster.service.topic.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.LogEntry;
import io.muster.service.internal.Bytes;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TopicStateTest {
    private static final String TOPIC = "orders";
    private static final String TYPE = "Order";
    private static final long ROOM = 1 << 20;
    private static final Bytes VALUE = Bytes.of(new byte[] {1});

    private final TopicTables tables = new TopicTables();
    private final TopicState state = new TopicState(tables);

    private void apply(TopicCommand command) {
        assertEquals(TopicReply.Kind.DONE, state.apply(command, LogEntry.at(0)).kind());
    }

    private void relay(long... indexes) {
        List<TopicCommand.Event> events = LongStream.of(indexes)
                .mapToObj(index ->
                        new TopicCommand.Event(new EventPosition(1, index, 0, 0), Bytes.of(new byte[] {(byte) index})))
                .toList();
        apply(new TopicCommand.Relay(TOPIC, TYPE, "default", events, ROOM));
    }

    @Test
    void aCommitFromBeforeASeekDoesNotUndoIt() {
        apply(new TopicCommand.Join(TOPIC, TYPE, "mailer"));
        apply(new TopicCommand.Publish(TOPIC, TYPE, List.of(VALUE, VALUE, VALUE), ROOM));
        apply(new TopicCommand.Seek(TOPIC, "mailer", 2));

        apply(new TopicCommand.Commit(TOPIC, "mailer", 0, 1));
        assertEquals(Map.of("mailer", 2L), tables.consumers(TOPIC));
        apply(new TopicCommand.Commit(TOPIC, "mailer", 2, 3));
        assertEquals(Map.of("mailer", 3L), tables.consumers(TOPIC));
    }

    @Test
    void eventsThatAreRelayedAgainAreStoredOnce() {
        relay(1, 2);
        relay(1, 2, 3);
        assertEquals(
                List.of(1, 2, 3),
                tables.page(TOPIC, 0, 10).messages().stream()
                        .map(stored -> (int) stored.value().array()[0])
                        .toList());
    }
}
