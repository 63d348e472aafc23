package io.muster.service.topic.internal;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Counter;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Recoveries;
import io.muster.service.internal.Table;
import io.muster.service.internal.Tables;
import io.muster.service.internal.Timers;
import io.muster.service.internal.backlog.Event;
import io.muster.service.topic.Retention;
import io.muster.service.topic.TopicStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The replicated state of the durable topics, and its queries. The rows hold positions; see {@link Offsets}. */
final class TopicTables {
    /** The bytes that each message counts for, in addition to its value. */
    static final int OVERHEAD = 128;

    private static final int PAGE_BYTES = 1 << 20;

    record Topic(String type, long first, long next, long bytes, Retention retention) {
        Topic holding(long newFirst, long newNext, long newBytes) {
            return new Topic(type, newFirst, newNext, newBytes, retention);
        }
    }

    record Slot(String topic, long offset) {}

    /** A message with its log time, which was {@code lead} ahead of the time of day. */
    record Stored(
            long millis,
            Bytes value,
            @Added(level = Levels.TIME_OF_DAY) long lead) {
        long size() {
            return value.size() + (long) OVERHEAD;
        }
    }

    /** A consumer, or the source group of a change stream, of one topic. */
    record Party(String topic, String name) {}

    /** Consecutive messages; {@code first} is above the wanted position if messages were trimmed. */
    record Page(long wanted, long first, List<Stored> messages, Offsets offsets) {
        long offset(int index) {
            return offsets.offset(first + index);
        }
    }

    final Tables all = new Tables();
    final Table<String, Topic> topics = all.table("topics", String.class, Topic.class);
    final Table<Slot, Stored> messages = all.table("messages", Slot.class, Stored.class);
    final Table<Party, Long> checkpoints = all.table("checkpoints", Party.class, Long.class);
    final Table<Party, EventPosition> sources = all.table("sources", Party.class, EventPosition.class);
    final Table<String, Offsets> jumps = all.table("offsets", String.class, Offsets.class);
    final Table<Party, Event> pieces = all.table("pieces", Party.class, Event.class);

    /** When each topic last lost retained messages. Only command level 8 writes it, and nothing reads it. */
    final Table<String, Long> cuts = all.table("cuts", String.class, Long.class);

    /** A number above every offset of the topics that a full table has dropped. */
    final Counter droppedOffsets = all.counter("dropped-offsets");

    final Recoveries recoveries = new Recoveries(all);
    final Timers<String> expiry = all.timers("expiry", String.class);

    private final Map<String, SortedMap<String, Long>> consumers = new TreeMap<>();
    private final Map<String, Handled> handled = new HashMap<>();
    private volatile long bytes;

    /** The position below which all consumers of a topic have handled its messages, and the size of those. */
    private static final class Handled {
        long below;
        long bytes;
    }

    TopicTables() {
        topics.index(this::topicChanged);
        checkpoints.index((key, _, after) -> {
            SortedMap<String, Long> ofTopic = consumers.computeIfAbsent(key.topic, _ -> new TreeMap<>());
            if (after != null) {
                ofTopic.put(key.name, after);
            } else if (ofTopic.remove(key.name) != null && ofTopic.isEmpty()) {
                consumers.remove(key.topic);
            }
            checkpointMoved(key.topic);
        });
        messages.index((slot, before, after) -> {
            Handled known = handled.get(slot.topic);
            if (known != null && slot.offset < known.below) {
                known.bytes += (after == null ? 0 : after.size()) - (before == null ? 0 : before.size());
            }
        });
    }

    private void checkpointMoved(String name) {
        if (consumers(name).isEmpty()) {
            handled.remove(name);
            return;
        }
        Handled known = handled.computeIfAbsent(name, _ -> new Handled());
        long below = Collections.min(consumers(name).values());
        // A snapshot loads the checkpoints before the messages and the topics.
        Topic topic = topics.find(name);
        if (topic != null) {
            for (long at = Math.max(topic.first, Math.min(below, known.below));
                    at < Math.max(below, known.below);
                    at++) {
                known.bytes += Long.signum(below - known.below)
                        * messages.require(new Slot(name, at)).size();
            }
        }
        known.below = below;
    }

    /** Returns the topics without messages and consumers, whose retention is the default. */
    List<String> unusedTopics() {
        return topics.rows().entrySet().stream()
                .filter(each -> each.getValue().first == each.getValue().next
                        && each.getValue().retention.equals(Retention.DEFAULT)
                        && consumers(each.getKey()).isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the number of topics that count against their limit. */
    int usedTopics() {
        return topics.size()
                - (all.level() >= Levels.NO_LOCK_OUTS ? unusedTopics().size() : 0);
    }

    /** Returns the number of consumers of each topic that has one. */
    Map<String, Integer> consumerCounts() {
        return consumers.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().size()));
    }

    /** Returns the size of the messages that nobody waits for: the handled ones, or all of an unread TRIM topic. */
    long unneeded(String name) {
        Handled known = handled.get(name);
        if (known != null) {
            return known.bytes;
        }
        Topic topic = topics.find(name);
        return topic != null && topic.retention.policy() == Retention.Policy.TRIM ? topic.bytes : 0;
    }

    /** Returns the part of a limit that no other topic can take from one. */
    long reserve(long limit) {
        return limit / 8 / Math.max(8, topics.size());
    }

    /** Returns the bytes that may be evicted: the {@link #unneeded} ones, if the retention is the default. */
    long spare(String name) {
        Topic topic = topics.find(name);
        return topic != null && topic.retention.equals(Retention.DEFAULT) ? unneeded(name) : 0;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the applier writes.
    private void topicChanged(String unused, @Nullable Topic before, @Nullable Topic after) {
        bytes += (after == null ? 0 : after.bytes) - (before == null ? 0 : before.bytes);
    }

    /** Returns the size of all topics in bytes. Any thread may call it. */
    long bytes() {
        return bytes;
    }

    SortedMap<String, Long> consumers(String topic) {
        return consumers.getOrDefault(topic, Collections.emptySortedMap());
    }

    /** Returns the names of the topics that have consumers, in ascending order. */
    Iterable<String> topicsWithConsumers() {
        return consumers.keySet();
    }

    EventPosition relayed(String topic, String source) {
        EventPosition last = sources.find(new Party(topic, source));
        return last == null ? EventPosition.START : last;
    }

    /** Returns a refusal if the topic exists with another message type, and otherwise null. */
    @Nullable
    TopicReply otherType(String name, String type) {
        Topic topic = topics.find(name);
        return topic == null || topic.type.equals(type)
                ? null
                : TopicReply.refused(
                        TopicReply.Kind.OTHER_TYPE,
                        "topic '" + name + "' holds " + topic.type + ", not " + type
                                + ": use another name, or add @Formerly");
    }

    Offsets offsets(String topic) {
        Offsets found = jumps.find(topic);
        return found == null ? Offsets.NONE : found;
    }

    Page page(String name, long position, int limit) {
        Topic topic = topics.find(name);
        long first = topic == null ? position : Math.max(position, topic.first);
        List<Stored> found = new ArrayList<>();
        for (long size = 0;
                topic != null && first + found.size() < topic.next && found.size() < limit && size < PAGE_BYTES;
                size += found.getLast().size()) {
            found.add(messages.require(new Slot(name, first + found.size())));
        }
        return new Page(position, first, found, offsets(name));
    }

    TopicStatus status(String name, String typeIfAbsent) {
        Topic found = topics.find(name);
        Topic topic = found == null ? new Topic(typeIfAbsent, 0, 0, 0, Retention.DEFAULT) : found;
        Offsets offsets = offsets(name);
        List<TopicStatus.Checkpoint> positions = new ArrayList<>();
        consumers(name)
                .forEach((consumer, at) ->
                        positions.add(new TopicStatus.Checkpoint(consumer, offsets.offset(at), topic.next - at)));
        return new TopicStatus(
                name,
                topic.type,
                offsets.offset(topic.first),
                offsets.offset(topic.next),
                topic.bytes,
                topic.retention,
                positions);
    }
}
