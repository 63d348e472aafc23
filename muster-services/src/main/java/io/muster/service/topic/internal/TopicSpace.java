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
import io.muster.service.topic.Retention;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/**
 * Chooses the limit for all topics that a publication carries. The limit is in the command, so replicas with different
 * heaps trim and refuse alike. This class is thread-safe.
 */
final class TopicSpace {
    /** The name and type of an empty topic that exists only during {@link #removeHandled}. */
    private static final String SCRATCH = "muster/eviction";

    private final ServiceGroup<TopicCommand, TopicReply> group;
    private final TopicTables tables;
    private final SizeLimit limit;
    private final ServiceQuery<String, Usage> usage;
    private final ServiceQuery<String, Boolean> anyHandled;
    private final ServiceQuery<String, Spares> spare;
    private final ServiceQuery<Need, Long> wait;

    /** The bytes that a client may publish before it asks for the usage again. */
    private final AtomicLong credit = new AtomicLong();

    record Need(String topic, long bytes) {}

    /** The space as one topic sees it. Its retention lets it take {@code growth} more bytes. */
    record Usage(long total, long others, long growth, boolean trims, boolean consumed) {
        /** Stands in for the answer of an older or absent leader, and leads to the fixed limit. */
        static final Usage UNKNOWN = new Usage(0, 0, 0, true, true);
    }

    /** The history that a topic holds beyond its reserve. */
    record Spare(String topic, String type, long bytes) {}

    record Spares(List<Spare> topics) {}

    TopicSpace(ServiceGroup<TopicCommand, TopicReply> group, TopicTables tables) {
        this.group = group;
        this.tables = tables;
        this.limit = new SizeLimit(group.node(), HeapBudget.Share.TOPICS, ServiceKeys.TOPICS_MAX_BYTES, 1);
        this.usage = ServiceQuery.declare(group, "usage", String.class, Usage.class, this::usageOf);
        this.anyHandled = ServiceQuery.declare(group, "handled", String.class, Boolean.class, topic -> hasHandled());
        this.spare = ServiceQuery.declare(group, "spare", String.class, Spares.class, this::sparesBeside);
        this.wait = ServiceQuery.declare(group, "wait", Need.class, Long.class, this::millisUntilRoom);
    }

    /** Returns a limit whose encoding is at least as long as that of any other. */
    long ceiling() {
        return limit.ceiling();
    }

    /** Publishes messages, and returns the offset of the first. */
    long publish(String topic, String type, List<Bytes> values) {
        TopicReply reply = append(topic, values, max -> new TopicCommand.Publish(topic, type, values, max));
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
        if (limit.evictsAt() < limit.ceiling()
                && (group.onClient() ? !isAmple(size) : tables.bytes() + size > limit.evictsAt())) {
            TopicReply room = appendNearLimit(
                    message.topic(),
                    size,
                    max -> new TopicCommand.Publish(message.topic(), message.type(), List.of(), max - size));
            if (room.kind() == TopicReply.Kind.FULL && isBinding()) {
                // A returned refusal would make the caller change its key, although an earlier attempt may have
                // succeeded.
                room.orThrow();
            }
        }
        return group.call(
                new TopicCommand.Publish(message.topic(), message.type(), values, limit.ceiling()),
                group.options().withIdempotencyKey(key));
    }

    /** Writes a command that needs room for {@code values}. Evicts history for them, and otherwise refuses. */
    TopicReply append(String topic, List<Bytes> values, LongFunction<TopicCommand> command) {
        long size = size(values);
        return isAmple(size) ? group.call(command.apply(ceiling())) : appendNearLimit(topic, size, command);
    }

    private boolean isAmple(long size) {
        return !limit.isDerived()
                || (group.onClient()
                        ? credit.addAndGet(-size) >= 0
                        : tables.bytes() + size <= limit.evictsAt() / 4 * 3);
    }

    private TopicReply appendNearLimit(String topic, long size, LongFunction<TopicCommand> command) {
        long low = limit.evictsAt();
        Usage seen = usageNow(topic);
        credit.set((low - seen.total()) / 16);
        if (seen.total() + size > low && seen.trims() && !mayTrim(seen)) {
            return appendUntrimmed(topic, size, command);
        }
        if (seen.trims()) {
            TopicReply reply = group.call(command.apply(mayTrim(seen) ? allowed(seen.others()) : ceiling()));
            return reply.kind() == TopicReply.Kind.FULL && mayTrim(seen) ? appendAgain(topic, size, command) : reply;
        }
        TopicReply reply = group.call(command.apply(low));
        return reply.kind() == TopicReply.Kind.FULL ? appendAgain(topic, size, command) : reply;
    }

    /** Returns whether the share may trim a topic's oldest messages, because nobody waits for them. */
    private boolean mayTrim(Usage seen) {
        return isBinding() && !seen.consumed();
    }

    private boolean isBinding() {
        return limit.refusesAt() < ceiling();
    }

    private TopicReply appendAgain(String topic, long size, LongFunction<TopicCommand> command) {
        return group.call(command.apply(allowed(trimOthers(topic, size).others())));
    }

    /** Checks the share before the write, because apply would meet it by dropping unhandled messages. */
    private TopicReply appendUntrimmed(String topic, long size, LongFunction<TopicCommand> command) {
        if (anyHandled.peek(topic).orElse(false)) {
            removeHandled();
        }
        if (isBinding()) {
            Usage seen = trimOthers(topic, size);
            long max = allowed(seen.others());
            // At its own retention, a topic no longer grows.
            if (seen.total() + size > max && size <= seen.growth()) {
                return TopicReply.refused(TopicReply.Kind.FULL, "muster.topics.max-bytes (" + max + " bytes)");
            }
        }
        return group.call(command.apply(ceiling()));
    }

    /**
     * Removes exactly the handled messages of all topics. A publication without room does so for every topic but its
     * own, also on older members, which a new command would exclude.
     */
    private void removeHandled() {
        if (group.call(new TopicCommand.Publish(SCRATCH, SCRATCH, List.of(), -1))
                        .kind()
                == TopicReply.Kind.FULL) {
            var unused = group.call(new TopicCommand.Delete(SCRATCH));
        }
    }

    /** Takes room from the other trimming topics that have no consumer, and returns the usage after that. */
    private Usage trimOthers(String topic, long size) {
        long low = limit.evictsAt();
        Usage seen = usageNow(topic);
        if (isBinding() && seen.total() + size > low) {
            for (Spare each : spare.peek(topic).map(Spares::topics).orElse(List.of())) {
                // Frees a little more, so that the next publications need only one write.
                long target = Math.max(low - low / 16 - size, seen.total() - each.bytes());
                var unused = group.call(new TopicCommand.Publish(each.topic(), each.type(), List.of(), target));
                seen = usageNow(topic);
            }
        }
        return seen;
    }

    private Usage usageNow(String topic) {
        return group.onClient() ? usage.peek(topic).orElse(Usage.UNKNOWN) : usage.get(topic);
    }

    private Usage usageOf(String name) {
        TopicTables.Topic topic = tables.topics.find(name);
        return new Usage(
                tables.bytes(),
                bytesBeside(name),
                topic == null ? 0 : topic.retention().maxBytes() - topic.bytes(),
                topic != null && trims(topic),
                !tables.consumers(name).isEmpty());
    }

    private static boolean trims(TopicTables.Topic topic) {
        return topic.retention().policy() == Retention.Policy.TRIM;
    }

    private boolean hasHandled() {
        for (String name : tables.topicsWithConsumers()) {
            if (Collections.min(tables.consumers(name).values())
                    > tables.topics.require(name).first()) {
                return true;
            }
        }
        return false;
    }

    private Spares sparesBeside(String except) {
        List<Spare> found = new ArrayList<>();
        long reserve = limit.refusesAt() / 8;
        tables.topics.rows().forEach((name, topic) -> {
            if (topic.bytes() > reserve
                    && trims(topic)
                    && !name.equals(except)
                    && tables.consumers(name).isEmpty()) {
                found.add(new Spare(name, topic.type(), topic.bytes() - reserve));
            }
        });
        found.sort(Comparator.comparingLong(Spare::bytes).reversed());
        return new Spares(found);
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
