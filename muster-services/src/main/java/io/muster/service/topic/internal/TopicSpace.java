package io.muster.service.topic.internal;

import io.muster.OverloadedException;
import io.muster.config.HeapBudget;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import io.muster.service.internal.SizeLimit;
import io.muster.service.internal.config.ServiceKeys;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Chooses the limit for all topics that a publication carries. The limit is in the command, so replicas with different
 * heaps trim and refuse alike. This class is thread-safe.
 */
final class TopicSpace {
    private final ServiceGroup<TopicCommand, TopicReply> group;
    private final TopicTables tables;
    private final SizeLimit limit;
    private final ServiceQuery<String, Long> others;
    private final ServiceQuery<Need, Long> wait;

    record Need(String topic, long bytes) {}

    TopicSpace(ServiceGroup<TopicCommand, TopicReply> group, TopicTables tables) {
        this.group = group;
        this.tables = tables;
        this.limit = new SizeLimit(group.node(), HeapBudget.Share.TOPICS, ServiceKeys.TOPICS_MAX_BYTES, 1);
        this.others = ServiceQuery.declare(group, "others", String.class, Long.class, this::bytesBeside);
        this.wait = ServiceQuery.declare(group, "wait", Need.class, Long.class, this::millisUntilRoom);
    }

    /** Returns a limit whose encoding is at least as long as that of any other. */
    long ceiling() {
        return limit.ceiling();
    }

    /** Publishes messages, and returns the offset of the first. */
    long publish(String topic, String type, List<Bytes> values) {
        TopicReply reply = append(topic, max -> new TopicCommand.Publish(topic, type, values, max));
        if (reply.kind() == TopicReply.Kind.FULL) {
            long millis = wait.peek(new Need(topic, size(values))).orElse(0L);
            throw new OverloadedException(reply.text(), Driver.IDLE.plusMillis(millis), null);
        }
        return reply.orThrow();
    }

    /**
     * Publishes a message once for a key. A repetition must have the same bytes on any node, so the command carries the
     * fixed limit, and an empty publication before it makes room under the derived one.
     */
    TopicReply publishOnce(StoredPublication message, String key) {
        List<Bytes> values = List.of(message.value());
        long size = size(values);
        if (limit.evictsAt() < limit.ceiling() && tables.bytes() + size > limit.evictsAt()) {
            TopicReply room = append(
                    message.topic(),
                    max -> new TopicCommand.Publish(message.topic(), message.type(), List.of(), max - size));
            if (room.kind() == TopicReply.Kind.FULL && limit.refusesAt() < limit.ceiling()) {
                // A returned refusal would make the caller change its key, although an earlier attempt may have
                // succeeded.
                room.orThrow();
            }
        }
        return group.call(
                new TopicCommand.Publish(message.topic(), message.type(), values, limit.ceiling()),
                group.options().withIdempotencyKey(key));
    }

    /** Writes a command under the limit that evicts. If that is refused, tries the highest that it may use. */
    TopicReply append(String topic, LongFunction<TopicCommand> command) {
        long low = limit.evictsAt();
        TopicReply reply = group.call(command.apply(low));
        if (reply.kind() != TopicReply.Kind.FULL || !limit.isDerived()) {
            return reply;
        }
        long high = allowed(bytesBesideNow(topic));
        return high > low ? group.call(command.apply(high)) : reply;
    }

    private long bytesBesideNow(String topic) {
        return group.onClient() ? others.peek(topic).orElse(0L) : others.get(topic);
    }

    /** Returns the limit that leaves a topic an eighth of the room, so that a stalled one cannot shut it out. */
    private long allowed(long ofOthers) {
        long max = limit.refusesAt();
        return limit.isDerived() ? Math.clamp(ofOthers + max / 8, max, max + max / 2) : max;
    }

    private static long size(List<Bytes> values) {
        return values.stream()
                .mapToLong(value -> value.size() + (long) TopicTables.OVERHEAD)
                .sum();
    }

    private long bytesBeside(String name) {
        TopicTables.Topic topic = tables.topics.find(name);
        return tables.bytes() - (topic == null ? 0 : topic.bytes());
    }

    /** Returns the time until age makes room in a topic, or 0 if its consumers or other topics decide that. */
    private long millisUntilRoom(Need need) {
        TopicTables.Topic topic = tables.topics.find(need.topic());
        if (topic == null || !tables.consumers(need.topic()).isEmpty()) {
            return 0;
        }
        long ofOthers = bytesBeside(need.topic());
        long missing = topic.bytes() + need.bytes() - topic.retention().maxBytes();
        long consumed = 0;
        for (String name : tables.topicsWithConsumers()) {
            consumed += tables.topics.require(name).bytes();
        }
        if (topic.bytes() >= consumed) {
            missing = Math.max(missing, tables.bytes() + need.bytes() - allowed(ofOthers));
        }
        long expiry = 0;
        for (long at = topic.first(); missing > 0 && at < topic.next(); at++) {
            TopicTables.Stored message = tables.messages.require(new TopicTables.Slot(need.topic(), at));
            missing -= message.size();
            // The timer of a topic is set up to a second late.
            expiry =
                    message.millis() + topic.retention().maxAge().plusSeconds(1).toMillis();
        }
        return Math.max(0, expiry - LogClock.now(group.host()).toEpochMilli());
    }
}
