package io.muster.service.topic.internal;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.GroupClock;
import io.muster.service.internal.Levels;
import io.muster.service.internal.backlog.Event;
import io.muster.service.topic.Retention;
import java.util.List;

/** A command of the group {@code muster-topics}. The names of the variants and their components are stored. */
sealed interface TopicCommand {
    /** Appends messages, unless all topics together would then exceed {@code totalMax} bytes. */
    record Publish(String topic, String type, List<Bytes> values, long totalMax) implements TopicCommand {}

    /** Appends those events of a source group that the topic does not have yet, as far as there is room. */
    record Relay(String topic, String type, String source, List<Event> events, long totalMax) implements TopicCommand {
        Relay within(long max) {
            return new Relay(topic, type, source, events, max);
        }
    }

    /** A publication by a consumer of the same topic. It may fill the topic to twice the bytes of its retention. */
    @Added(level = Levels.ONE_BUDGET)
    record Republish(Publish publish) implements TopicCommand {}

    /** Removes about {@code bytes} of the messages from position {@code first} on, if no consumer needs them. */
    @Added(level = Levels.ONE_BUDGET)
    record Evict(String topic, long first, long bytes) implements TopicCommand {}

    record Retain(String topic, String type, Retention retention) implements TopicCommand {}

    /** Creates a consumer's checkpoint if it has none. */
    record Join(String topic, String type, String consumer) implements TopicCommand {}

    /** Moves a checkpoint only if it is still at {@code from}, so that a late commit cannot undo a seek. */
    record Commit(String topic, String consumer, long from, long to) implements TopicCommand {}

    record Seek(String topic, String consumer, long offset) implements TopicCommand {}

    record DeleteConsumer(String topic, String consumer) implements TopicCommand {}

    record Delete(String topic) implements TopicCommand {}

    record Tick() implements TopicCommand {}

    /** Tells the group the time of day. */
    @Added(level = Levels.TIME_OF_DAY)
    record SetClock(GroupClock.Reading reading) implements TopicCommand {}

    /** Has no effect, and raises the group to the level of its entry. */
    @Added(level = Levels.LARGE_EVENTS)
    record Upgrade() implements TopicCommand {}

    /** One piece, from byte {@code at}, of an event too large for a command. The last piece appends the event. */
    @Added(level = Levels.LARGE_EVENTS)
    record Piece(String topic, String type, String source, Event part, int at, boolean last, long totalMax)
            implements TopicCommand {
        Piece within(long max) {
            return new Piece(topic, type, source, part, at, last, max);
        }
    }
}
