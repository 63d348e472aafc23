package io.muster.service.topic.internal;

import io.muster.Consistency;
import io.muster.IdempotencyConflictException;
import io.muster.OverloadedException;
import io.muster.heap.HeapBudget;
import io.muster.heap.HeapUsage;
import io.muster.internal.NodeInternals;
import io.muster.scope.AcceptedWork;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Evictable;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import io.muster.service.internal.SizeLimit;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.topic.Retention;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the durable topics to the heap budget. A publisher checks the budget before it writes, and apply checks the
 * fixed limit that the command carries. This class is thread-safe.
 */
final class TopicSpace {
    /** The most that a client publishes without asking. The members may measure less room at any time. */
    private static final long CREDIT_MAX = 256 << 10;

    private final ServiceGroup<TopicCommand, TopicReply> group;
    private final TopicTables tables;
    private final SizeLimit limit;
    private final ServiceQuery<Need, Room> room;
    private final ServiceQuery<Need, Long> wait;
    private final ServiceQuery<Need, String> lacking;

    /** The bytes that a client may publish before it asks for the usage again. */
    private final AtomicLong credit = new AtomicLong();

    record Need(String topic, long bytes) {}

    /**
     * The answer to a {@link Need}.
     *
     * @param limit the present limit for all topics
     * @param free the part of it that is free or evictable
     * @param admits whether the heap budget admits the messages
     * @param reserved whether the topic may exceed the fixed limit, which other topics have filled
     */
    record Room(long limit, long free, boolean admits, boolean reserved) {
        /** Stands in for the answer of an older or absent leader, and leads to the fixed limit. */
        static final Room UNKNOWN = new Room(0, 0, true, false);
    }

    TopicSpace(ServiceGroup<TopicCommand, TopicReply> group, TopicTables tables) {
        this.group = group;
        this.tables = tables;
        this.limit =
                new SizeLimit(group.node(), TopicState.GROUP, "topics", ServiceKeys.TOPICS_MAX_BYTES, tables::bytes);
        this.room = ServiceQuery.declare(group, "room", Need.class, Room.class, this::roomFor);
        this.wait = ServiceQuery.declare(group, "wait", Need.class, Long.class, this::millisUntilRoom);
        this.lacking = ServiceQuery.declare(group, "lacking", Need.class, String.class, this::exceededLimit);
        group.serveStoredReplies();
    }

    /** Returns a limit whose encoding is at least as long as that of any other. */
    long ceiling() {
        return limit.ceiling();
    }

    /** Publishes messages, and returns the offset of the first. */
    long publish(String topic, String type, List<Bytes> values) {
        String key = RequestKey.next();
        TopicReply reply = key != null
                ? publishUnder(key, new TopicCommand.Publish(topic, type, values, ceiling()))
                : append(topic, values, max -> new TopicCommand.Publish(topic, type, values, max));
        if (key == null && reply.kind() == TopicReply.Kind.FULL && AcceptedWork.consumes(topic)) {
            // The topic gets room only when this consumer returns.
            reply = group.call(
                    new TopicCommand.Republish(new TopicCommand.Publish(topic, type, values, withReserve())));
        }
        if (reply.kind() == TopicReply.Kind.FULL) {
            long millis = wait.peek(new Need(topic, size(values))).orElse(0L);
            throw new OverloadedException(reply.text(), Driver.IDLE.plusMillis(millis), null);
        }
        return reply.orThrow();
    }

    /**
     * Publishes under the key of a request. The group would keep a refusal under that key, so a query looks for room
     * first. If the group still refuses, the request and its repetitions go on under the next key.
     */
    private TopicReply publishUnder(String first, TopicCommand.Publish publish) {
        Need need = new Need(publish.topic(), size(publish.values()));
        OverloadedException refusal = foreseenRefusal(need);
        if (refusal != null && group.stored(first).isEmpty()) {
            refusal = awaitHeap(refusal, () -> foreseenRefusal(need));
            if (refusal != null) {
                return full(refusal);
            }
        }
        TopicReply reply = group.call(publish, group.options().withIdempotencyKey(first));
        while (reply.kind() == TopicReply.Kind.FULL) {
            String key = RequestKey.next();
            reply = group.stored(key).orElse(null);
            if (reply == null) {
                return refusal != null ? full(refusal) : publishAgain(key, publish, need);
            }
        }
        return reply;
    }

    /** Publishes after a refusal, with the reserve that the caller may use. */
    private TopicReply publishAgain(@Nullable String key, TopicCommand.Publish publish, Need need) {
        var beyond = new TopicCommand.Publish(publish.topic(), publish.type(), publish.values(), withReserve());
        TopicCommand command = AcceptedWork.consumes(need.topic())
                ? new TopicCommand.Republish(beyond)
                : limit.isDefault() && ask(need).reserved() ? beyond : publish;
        try {
            return group.call(command, group.options().withIdempotencyKey(key));
        } catch (IdempotencyConflictException conflict) {
            // The first key has compared the messages, so a concurrent repetition has only chosen another limit.
            return group.stored(key).orElseThrow(() -> conflict);
        }
    }

    private @Nullable OverloadedException foreseenRefusal(Need need) {
        String exceeded =
                AcceptedWork.consumes(need.topic()) || lacking.peek(need).isEmpty()
                        ? null
                        : lacking.read(Consistency.LINEARIZABLE, need);
        return exceeded == null ? refusal(need) : new OverloadedException(exceeded, Driver.IDLE, null);
    }

    private static TopicReply full(OverloadedException refusal) {
        return TopicReply.refused(TopicReply.Kind.FULL, refusal.limit());
    }

    /** Names the limit within which the messages that must be kept leave no room, or returns null. */
    private @Nullable String exceededLimit(Need need) {
        TopicTables.Topic topic = tables.topics.find(need.topic());
        Retention retention = topic == null ? Retention.DEFAULT : topic.retention();
        if (need.bytes() > retention.maxBytes()) {
            return null;
        }
        long backlog = topic == null ? 0 : topic.bytes() - tables.unneeded(need.topic());
        long trimmed = retention.policy() == Retention.Policy.TRIM ? backlog : 0;
        if (backlog - trimmed + need.bytes() > retention.maxBytes()) {
            return "topic '" + need.topic() + "' (its retention is reached; its consumers must catch up)";
        }
        // A topic that has reached its own retention replaces its oldest messages.
        long growth = Math.min(need.bytes(), retention.maxBytes() - (topic == null ? 0 : topic.bytes()));
        long excess = tables.bytes() + growth - ceiling();
        return excess > 0
                        && excess
                                > tables.topics.rows().keySet().stream()
                                        .mapToLong(tables::spare)
                                        .sum()
                        && !(limit.isDefault() && roomFor(need).reserved())
                ? limit.describe(ceiling())
                : null;
    }

    /**
     * Publishes a message once for a key. A repetition must have the same bytes on any node, so the command carries the
     * fixed limit.
     */
    TopicReply publishOnce(StoredPublication message, String key) {
        List<Bytes> values = List.of(message.value());
        OverloadedException refusal = refusal(new Need(message.topic(), size(values)));
        if (refusal != null && !NodeInternals.of(group.node()).holdsKey(TopicState.GROUP, key)) {
            // A returned refusal would make the caller change its key, although an earlier attempt may have succeeded.
            throw refusal;
        }
        return group.call(
                new TopicCommand.Publish(message.topic(), message.type(), values, limit.ceiling()),
                group.options().withIdempotencyKey(key));
    }

    /** Writes a command that needs room for {@code values}, given the limit for all topics, or refuses it. */
    TopicReply append(String topic, List<Bytes> values, LongFunction<TopicCommand> command) {
        Need need = new Need(topic, size(values));
        OverloadedException refusal = refusal(need);
        if (refusal != null && !AcceptedWork.consumes(topic)) {
            refusal = awaitHeap(refusal, () -> refusal(need));
        }
        if (refusal != null) {
            return full(refusal);
        }
        TopicReply reply = group.call(command.apply(ceiling()));
        return reply.kind() == TopicReply.Kind.FULL
                        && limit.isDefault()
                        && ask(need).reserved()
                ? group.call(command.apply(withReserve()))
                : reply;
    }

    /** Lets accepted work wait while a check finds the heap full, and returns the refusal that remains. */
    private static @Nullable OverloadedException awaitHeap(
            OverloadedException refusal, Supplier<@Nullable OverloadedException> check) {
        if (OverloadWait.current() == null) {
            return refusal;
        }
        try {
            OverloadWait.forHeap(() -> {
                OverloadedException full = check.get();
                if (full != null) {
                    throw full;
                }
            });
            return null;
        } catch (OverloadedException full) {
            return full;
        }
    }

    private long withReserve() {
        return ceiling() + ceiling() / 2;
    }

    private @Nullable OverloadedException refusal(Need need) {
        if ((group.onClient()
                ? credit.addAndGet(-need.bytes()) >= 0
                : tables.bytes() + need.bytes() <= limit.maxBytes()
                        || group.local(() -> roomFor(need)).admits())) {
            return null;
        }
        Room seen = ask(need);
        credit.set(Math.min(seen.free() / 16, CREDIT_MAX));
        return seen.admits() ? null : limit.refusal(seen.limit());
    }

    private Room ask(Need need) {
        return group.onClient() ? room.peek(need).orElse(Room.UNKNOWN) : room.get(need);
    }

    private Room roomFor(Need need) {
        TopicTables.Topic topic = tables.topics.find(need.topic());
        long backlog = topic == null ? 0 : topic.bytes() - tables.spare(need.topic());
        long max = limit.maxBytes();
        long free = max - tables.bytes() + sum(holders());
        // At its own retention, a topic no longer grows.
        boolean grows = topic == null
                || topic.bytes() + need.bytes() <= topic.retention().maxBytes();
        // Small messages must be able to fill the gap that a large one has left below that retention.
        boolean nearlyFull = topic != null
                && topic.bytes() + need.bytes() + reserve() > topic.retention().maxBytes();
        boolean admits = max == ceiling() || need.bytes() <= free || nearlyFull || backlog < reserve();
        return new Room(max, free, admits, grows && backlog + need.bytes() <= ceiling() / 8);
    }

    private long reserve() {
        HeapUsage usage = NodeInternals.of(group.node()).heap().usage(TopicState.GROUP);
        return tables.reserve(Math.max(8 * HeapBudget.GROUP_BYTES_MIN, usage == null ? 0 : usage.heap() / 4));
    }

    /** Returns what each topic can give up. It first raises the level, from which apply keeps all other messages. */
    List<Evictable> measure() {
        group.reachNewest(new TopicCommand.Upgrade());
        List<Evictable> holders = group.local(this::holders);
        limit.setEvictable(sum(holders));
        return holders;
    }

    private List<Evictable> holders() {
        List<Evictable> holders = new ArrayList<>();
        long reserve = reserve();
        tables.topics
                .rows()
                .forEach((name, topic) -> holders.add(new Evictable(
                        Math.max(0, tables.spare(name) - reserve), bytes -> evict(name, topic.first(), bytes))));
        return holders;
    }

    private void evict(String topic, long first, long bytes) {
        if (group.leadingTerm() > 0) {
            var _ = group.call(
                    new TopicCommand.Evict(topic, first, bytes), group.options().withForward(false));
        }
    }

    private static long sum(List<Evictable> holders) {
        return holders.stream().mapToLong(Evictable::bytes).sum();
    }

    private static long size(List<Bytes> values) {
        return values.stream()
                .mapToLong(value -> value.size() + (long) TopicTables.OVERHEAD)
                .sum();
    }

    /** Returns the time until age makes room in a topic, or 0 if its consumers or other topics decide that. */
    private long millisUntilRoom(Need need) {
        TopicTables.Topic topic = tables.topics.find(need.topic());
        if (topic == null || !tables.consumers(need.topic()).isEmpty()) {
            return 0;
        }

        long missing = topic.bytes() + need.bytes() - topic.retention().maxBytes();
        long consumed = 0;
        for (String name : tables.topicsWithConsumers()) {
            consumed += tables.topics.require(name).bytes();
        }
        if (topic.bytes() >= consumed) {
            missing = Math.max(missing, need.bytes() - roomFor(need).free());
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
