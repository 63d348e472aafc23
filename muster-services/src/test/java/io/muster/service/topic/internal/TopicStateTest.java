package io.muster.service.topic.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.LogEntry;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.Levels;
import io.muster.service.internal.backlog.Event;
import io.muster.service.topic.Retention;
import io.muster.service.topic.TopicStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
        List<Event> events = LongStream.of(indexes)
                .mapToObj(index -> new Event(new EventPosition(1, index, 0, 0), Bytes.of(new byte[] {(byte) index})))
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

    private long publish(TopicState target, LogEntry entry) {
        return target.apply(new TopicCommand.Publish(TOPIC, TYPE, List.of(VALUE), ROOM), entry)
                .orThrow();
    }

    @Test
    void offsetsJumpAtARecoveryAndConsumersStepOverTheGap() {
        apply(new TopicCommand.Join(TOPIC, TYPE, "mailer"));
        apply(new TopicCommand.Publish(TOPIC, TYPE, List.of(VALUE, VALUE), ROOM));
        tables.all.reach(2);

        long offset = publish(state, LogEntry.recoveredAt(5000));

        assertTrue(offset > 1L << 50 && offset < 1L << 53, () -> "offset " + offset);
        TopicTables.Page page = tables.page(TOPIC, 0, 10);
        assertEquals(List.of(0L, 1L, offset), List.of(page.offset(0), page.offset(1), page.offset(2)));
        assertEquals(offset + 1, tables.status(TOPIC, TYPE).nextOffset());
        assertEquals(3, tables.status(TOPIC, TYPE).consumers().getFirst().lag());
        apply(new TopicCommand.Seek(TOPIC, "mailer", 77));
        assertEquals(
                List.of(new TopicStatus.Checkpoint("mailer", offset, 1)),
                tables.status(TOPIC, TYPE).consumers());
    }

    @Test
    void aRecoveryChangesNoOffsetAtTheReleasedLevel() {
        assertEquals(0, publish(state, LogEntry.recoveredAt(5000)));
    }

    @Test
    void aTopicThatIsCreatedAfterEachOfTwoRestoresGetsOtherOffsets() {
        TopicTables otherTables = new TopicTables();
        tables.all.reach(2);
        otherTables.all.reach(2);

        long first = publish(state, LogEntry.recoveredAt(5000));
        long second = publish(new TopicState(otherTables), LogEntry.recoveredAt(6000));

        assertTrue(second - first >= 1_000_000, () -> first + ", then " + second);
    }

    @Test
    void anEventOfARecoveredGroupArrivesAlthoughItsTimeAndIndexWereSeenBefore() {
        relay(50);
        var event = new Event(new EventPosition(0, 3, 0, 1_800_000_000), VALUE);

        apply(new TopicCommand.Relay(TOPIC, TYPE, "default", List.of(event, event), ROOM));

        assertEquals(2, tables.status(TOPIC, TYPE).nextOffset());
    }

    private long handledAfterAnotherTopicFillsTheLimit(int level) {
        tables.all.reach(level);
        apply(new TopicCommand.Join(TOPIC, TYPE, "mailer"));
        apply(new TopicCommand.Publish(TOPIC, TYPE, List.of(VALUE, VALUE), ROOM));
        apply(new TopicCommand.Commit(TOPIC, "mailer", 0, 2));
        apply(new TopicCommand.Publish("other", TYPE, List.of(Bytes.of(new byte[(int) ROOM - 200])), ROOM));
        return tables.page(TOPIC, 0, 10).messages().size();
    }

    @Test
    void aSmallTopicKeepsItsMessagesAtTheLimit() {
        assertEquals(2, handledAfterAnotherTopicFillsTheLimit(8));
    }

    @Test
    void aSmallTopicKeepsItsMessagesWhenItPublishesAtTheLimit() {
        tables.all.reach(8);
        apply(new TopicCommand.Join(TOPIC, TYPE, "mailer"));
        apply(new TopicCommand.Publish(TOPIC, TYPE, Collections.nCopies(20, VALUE), ROOM));
        apply(new TopicCommand.Commit(TOPIC, "mailer", 0, 20));
        apply(new TopicCommand.Join("stalled", TYPE, "absent"));
        apply(new TopicCommand.Publish("stalled", TYPE, List.of(Bytes.of(new byte[(int) ROOM - 400])), ROOM));

        apply(new TopicCommand.Publish(TOPIC, TYPE, List.of(VALUE), ROOM));

        assertEquals(0, tables.status(TOPIC, TYPE).firstOffset());
    }

    private TopicReply.Kind publishBesideARetention(int level) {
        tables.all.reach(level);
        apply(new TopicCommand.Join(TOPIC, TYPE, "mailer"));
        apply(new TopicCommand.Retain(TOPIC, TYPE, new Retention(Duration.ofDays(365), ROOM, Retention.Policy.REFUSE)));
        Bytes most = Bytes.of(new byte[(int) ROOM / 3 * 2]);
        apply(new TopicCommand.Publish(TOPIC, TYPE, List.of(most), ROOM));
        apply(new TopicCommand.Commit(TOPIC, "mailer", 0, 1));
        return state.apply(new TopicCommand.Publish("other", TYPE, List.of(most), ROOM), LogEntry.at(0))
                .kind();
    }

    @Test
    void entriesOfLevel8StillCutARetention() {
        assertEquals(TopicReply.Kind.DONE, publishBesideARetention(8));
        assertEquals(1, tables.status(TOPIC, TYPE).firstOffset());
    }

    @Test
    void entriesOfLevel9CutNoRetention() {
        assertEquals(TopicReply.Kind.FULL, publishBesideARetention(9));
        assertEquals(0, tables.status(TOPIC, TYPE).firstOffset());
    }

    @Test
    void entriesBelowLevel8StillEmptyTheOtherTopics() {
        assertEquals(0, handledAfterAnotherTopicFillsTheLimit(6));
    }

    @Test
    void anEvictionSparesWhatASeekHasMadeUnhandled() {
        apply(new TopicCommand.Join(TOPIC, TYPE, "mailer"));
        apply(new TopicCommand.Publish(TOPIC, TYPE, List.of(VALUE, VALUE, VALUE), ROOM));
        apply(new TopicCommand.Commit(TOPIC, "mailer", 0, 3));
        apply(new TopicCommand.Seek(TOPIC, "mailer", 1));
        apply(new TopicCommand.Evict(TOPIC, 0, ROOM));
        assertEquals(1, tables.status(TOPIC, TYPE).firstOffset());
    }

    /** Fills the table with topics whose one message has expired, and three that are in use in different ways. */
    private void fillTable() {
        for (int i = 0; i < TopicState.TOPICS.max() - 3; i++) {
            apply(new TopicCommand.Publish("reply-" + i, TYPE, List.of(VALUE), Long.MAX_VALUE));
        }
        LogEntry later = LogEntry.at(Duration.ofDays(8).toMillis());
        while (tables.bytes() > 0) {
            state.apply(new TopicCommand.Tick(), later);
        }
        apply(new TopicCommand.Join("consumed", TYPE, "mailer"));
        apply(new TopicCommand.Publish("unread", TYPE, List.of(VALUE), ROOM));
        apply(new TopicCommand.Retain(
                "retained", TYPE, new Retention(Duration.ofDays(1), ROOM, Retention.Policy.TRIM)));
    }

    @Test
    void aFullTableDropsTheUnusedTopicsAndReusesNoOffset() {
        fillTable();
        var publish = new TopicCommand.Publish(TOPIC, TYPE, List.of(VALUE), ROOM);
        tables.all.reach(Levels.NO_LOCK_OUTS - 1);
        assertEquals(TopicReply.Kind.FULL, state.apply(publish, LogEntry.at(0)).kind());
        assertEquals(10_000, tables.usedTopics());

        tables.all.reach(Levels.NO_LOCK_OUTS);
        assertEquals(3, tables.usedTopics());
        apply(publish);

        assertEquals(
                Set.of(TOPIC, "consumed", "unread", "retained"),
                tables.topics.rows().keySet());
        assertEquals(
                1,
                state.apply(new TopicCommand.Publish("reply-7", TYPE, List.of(VALUE), ROOM), LogEntry.at(0))
                        .orThrow());
    }
}
