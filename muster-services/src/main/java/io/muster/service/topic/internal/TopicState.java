package io.muster.service.topic.internal;

import io.muster.ApplyContext;
import io.muster.config.CountLimits.Limit;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.Evictable;
import io.muster.service.internal.Levels;
import io.muster.service.internal.ServiceLogic;
import io.muster.service.internal.Tables;
import io.muster.service.internal.Timers;
import io.muster.service.internal.backlog.Event;
import io.muster.service.topic.Retention;
import io.muster.service.topic.internal.TopicReply.Kind;
import io.muster.service.topic.internal.TopicTables.Party;
import io.muster.service.topic.internal.TopicTables.Slot;
import io.muster.service.topic.internal.TopicTables.Stored;
import io.muster.service.topic.internal.TopicTables.Topic;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** Applies the commands of the durable topics. */
final class TopicState implements ServiceLogic<TopicCommand, TopicReply> {
    static final String GROUP = "muster-topics";

    static final Limit TOPICS = new Limit("durable topics", 10_000, true, "delete topics, or use fewer names");
    static final Limit CONSUMERS = new Limit("consumers of a topic", 100, true, "delete the unused consumers");

    /** The notice that the consumers of a topic may have work. */
    record Changed(String topic) {}

    private final TopicTables state;

    TopicState(TopicTables state) {
        this.state = state;
    }

    @Override
    public Tables tables() {
        return state.all;
    }

    @Override
    public int level() {
        return Levels.KEPT_RETENTIONS;
    }

    @Override
    public int floor() {
        return Levels.FLOOR;
    }

    @Override
    public int level(TopicCommand command) {
        return switch (command) {
            case TopicCommand.SetClock _ -> Levels.TIME_OF_DAY;
            case TopicCommand.Evict _, TopicCommand.Republish _ -> Levels.ONE_BUDGET;
            case TopicCommand.Upgrade _, TopicCommand.Piece _ -> Levels.LARGE_EVENTS;
            case TopicCommand.Relay it ->
                it.events().stream().anyMatch(event -> event.position().recovery() != 0) ? Levels.LARGE_EVENTS : 1;
            default -> 1;
        };
    }

    @Override
    public boolean isRefusal(TopicReply reply) {
        return reply.kind() != TopicReply.Kind.DONE;
    }

    @Override
    public TopicReply apply(TopicCommand command, ApplyContext context) {
        if (state.recoveries.record(context)) {
            state.topics.rows().keySet().forEach(this::skipLostOffsets);
        }
        return switch (command) {
            case TopicCommand.SetClock it -> {
                state.all.clock().set(it.reading(), context);
                yield TopicReply.DONE;
            }
            case TopicCommand.Upgrade() -> TopicReply.DONE;
            case TopicCommand.Piece it -> on(it.topic(), it.type(), context, () -> assemble(it, context));
            case TopicCommand.Publish it ->
                on(
                        it.topic(),
                        it.type(),
                        context,
                        () -> append(it.topic(), it.values(), it.totalMax(), false, context));
            case TopicCommand.Republish(var it) ->
                on(it.topic(), it.type(), context, () -> append(it.topic(), it.values(), it.totalMax(), true, context));
            case TopicCommand.Evict it -> {
                Topic topic = state.topics.find(it.topic());
                if (topic != null && topic.first() == it.first()) {
                    evict(it.topic(), it.bytes(), context.time());
                }
                yield TopicReply.DONE;
            }
            case TopicCommand.Relay it -> on(it.topic(), it.type(), context, () -> relay(it, context));
            case TopicCommand.Retain it -> on(it.topic(), it.type(), context, () -> retain(it));
            case TopicCommand.Join it -> on(it.topic(), it.type(), context, () -> join(it));
            case TopicCommand.Commit it -> onConsumer(it.topic(), it.consumer(), context, () -> commit(it));
            case TopicCommand.Seek it -> onConsumer(it.topic(), it.consumer(), context, () -> seek(it, context));
            case TopicCommand.DeleteConsumer it ->
                onConsumer(
                        it.topic(),
                        it.consumer(),
                        context,
                        () -> state.checkpoints.remove(new Party(it.topic(), it.consumer())));
            case TopicCommand.Delete it -> delete(it.topic());
            case TopicCommand.Tick() -> {
                state.expiry.takeDue(context.time(), Timers.PER_TICK).forEach(topic -> expire(topic, context.time()));
                yield TopicReply.DONE;
            }
        };
    }

    /** Runs a change of a topic, which is created if necessary. */
    private TopicReply on(String name, String type, ApplyContext context, Supplier<TopicReply> change) {
        TopicReply refusal = state.otherType(name, type);
        if (refusal != null) {
            return refusal;
        }
        if (state.topics.find(name) == null) {
            if (state.topics.size() >= TOPICS.max() && state.all.level() >= Levels.NO_LOCK_OUTS) {
                state.unusedTopics().forEach(this::drop);
            }
            if (state.topics.size() >= TOPICS.max()) {
                return TopicReply.refused(Kind.FULL, "the table of " + TOPICS.max() + " topics");
            }
            state.topics.put(name, new Topic(type, 0, 0, 0, Retention.DEFAULT));
            // Skip offsets even in a new topic: entries that a recovery has lost may have created it and used them.
            skipLostOffsets(name);
        }
        TopicReply reply = change.get();
        expire(name, context.time());
        context.publish(new Changed(name));
        return reply;
    }

    /** Deletes an unused topic. Its name may return, and must then get new offsets. */
    private void drop(String name) {
        long next = state.offsets(name).offset(state.topics.require(name).next());
        state.droppedOffsets.set(Math.max(state.droppedOffsets.value(), next));
        delete(name);
    }

    private void skipLostOffsets(String name) {
        long floor = Math.max(state.recoveries.floor(), state.droppedOffsets.value());
        if (floor > 0) {
            Topic topic = state.topics.require(name);
            state.jumps.put(name, state.offsets(name).from(topic.first(), topic.next(), floor));
        }
    }

    private TopicReply onConsumer(String topic, String consumer, ApplyContext context, Runnable change) {
        if (state.checkpoints.find(new Party(topic, consumer)) == null) {
            return TopicReply.refused(
                    Kind.NOT_FOUND,
                    "topic '" + topic + "' has no consumer '" + consumer + "': list the topics for their consumers");
        }
        change.run();
        expire(topic, context.time());
        return TopicReply.DONE;
    }

    private TopicReply append(
            String name, List<Bytes> values, long limitOfAll, boolean byConsumer, ApplyContext context) {
        Topic topic = state.topics.require(name);
        long size = values.stream()
                .mapToLong(value -> value.size() + (long) TopicTables.OVERHEAD)
                .sum();
        long max = topic.retention().maxBytes();
        if (size > max) {
            return TopicReply.refused(
                    Kind.TOO_LARGE,
                    size + " bytes exceed the retention of topic '" + name + "', " + max
                            + " bytes: raise it, or publish less at once");
        }
        max += byConsumer ? Math.min(max, Long.MAX_VALUE - max) : 0;
        long totalMax = limitOfAll;
        if (state.bytes() + size > totalMax) {
            if (state.all.level() >= Levels.ONE_BUDGET) {
                totalMax += makeRoom(Math.min(size, max - topic.bytes()), totalMax, context.time());
                topic = state.topics.require(name);
            } else {
                removeHandled(name, context.time());
            }
        }
        // Finds the oldest messages that must go. They are removed only if that makes enough room.
        long missing = Math.max(topic.bytes() + size - max, state.bytes() + size - totalMax);
        boolean cuts = state.all.level() >= Levels.KEPT_RETENTIONS
                && !topic.retention().equals(Retention.DEFAULT)
                && missing > topic.bytes() + size - max;
        long keep = topic.first();
        for (long limit = missing > 0 && !cuts ? removableBelow(name, topic, false) : keep;
                missing > 0 && keep < limit;
                keep++) {
            missing -= state.messages.require(new Slot(name, keep)).size();
        }
        if (missing > 0) {
            return TopicReply.refused(
                    Kind.FULL,
                    topic.bytes() + size - max >= state.bytes() + size - totalMax
                            ? "topic '" + name + "' (retention of " + max + " bytes; its consumers must catch up)"
                            : "muster.topics.max-bytes (" + limitOfAll + " bytes)");
        }
        if (keep > topic.first() && topic.bytes() + size <= max) {
            noteCut(name, topic, context.time());
        }
        topic = removeBelow(name, topic, keep);
        long offset = topic.next();
        for (Bytes value : values) {
            state.messages.put(
                    new Slot(name, offset++),
                    new Stored(
                            context.time().toEpochMilli(),
                            value,
                            state.all.clock().lead()));
        }
        state.topics.put(name, topic.holding(topic.first(), offset, topic.bytes() + size));
        return TopicReply.done(state.offsets(name).offset(topic.next()));
    }

    /**
     * Evicts handled messages so that a topic can grow. Returns the handled bytes that the topics keep in their
     * reserves, which must not refuse the publication.
     */
    private long makeRoom(long growth, long totalMax, Instant now) {
        long reserve = state.reserve(totalMax);
        SortedSet<String> names = new TreeSet<>(state.topics.rows().keySet());
        long missing = state.bytes() + growth - totalMax;
        long[] spare = names.stream()
                .mapToLong(name -> Math.max(0, state.spare(name) - reserve))
                .toArray();
        long[] retained = names.stream()
                .mapToLong(name -> Math.max(0, state.unneeded(name) - state.spare(name) - reserve))
                .toArray();
        long spareMax = Evictable.largestRest(spare, missing);
        long retainedMax = state.all.level() >= Levels.KEPT_RETENTIONS
                ? Long.MAX_VALUE
                : Evictable.largestRest(retained, missing - LongStream.of(spare).sum());
        int at = 0;
        for (String name : names) {
            evict(name, Math.max(0, spare[at] - spareMax) + Math.max(0, retained[at] - retainedMax), now);
            at++;
        }
        long kept = 0;
        for (String name : names) {
            kept += Math.min(reserve, state.unneeded(name));
        }
        return kept;
    }

    private void evict(String name, long bytes, Instant now) {
        Topic topic = state.topics.require(name);
        long keep = topic.first();
        for (long left = Math.min(bytes, state.unneeded(name)); left > 0; keep++) {
            left -= state.messages.require(new Slot(name, keep)).size();
        }
        if (keep > topic.first()) {
            noteCut(name, topic, now);
            removeBelow(name, topic, keep);
            expire(name, now);
        }
    }

    private void noteCut(String name, Topic topic, Instant now) {
        if (state.all.level() == Levels.ONE_BUDGET && !topic.retention().equals(Retention.DEFAULT)) {
            state.cuts.put(name, now.toEpochMilli());
        }
    }

    /** Makes room below command level 8: trims from each other topic what all its consumers have handled. */
    private void removeHandled(String except, Instant now) {
        for (String name : state.topicsWithConsumers()) {
            Topic topic = state.topics.require(name);
            long keep = Collections.min(state.consumers(name).values());
            if (!name.equals(except) && keep > topic.first()) {
                removeBelow(name, topic, keep);
                expire(name, now);
            }
        }
    }

    private TopicReply relay(TopicCommand.Relay relay, ApplyContext context) {
        for (Event event : relay.events()) {
            EventPosition last = state.relayed(relay.topic(), relay.source());
            if (isNew(event.position(), last)) {
                TopicReply reply = append(relay.topic(), List.of(event.value()), relay.totalMax(), false, context);
                if (reply.kind() != Kind.DONE) {
                    return reply;
                }
                state.sources.put(
                        new Party(relay.topic(), relay.source()),
                        event.position().storedAfter(last));
                state.pieces.remove(new Party(relay.topic(), relay.source()));
            }
        }
        return TopicReply.DONE;
    }

    /** A position has a time only from command level 8 on. */
    private static boolean isNew(EventPosition position, EventPosition last) {
        return position.compareTo(last) > 0 || position.supersedes(last);
    }

    private TopicReply assemble(TopicCommand.Piece piece, ApplyContext context) {
        EventPosition position = piece.part().position();
        if (!isNew(position, state.relayed(piece.topic(), piece.source()))) {
            return TopicReply.DONE;
        }
        Party key = new Party(piece.topic(), piece.source());
        Event before = state.pieces.find(key);
        Bytes known = before != null && before.position().equals(position) ? before.value() : Bytes.EMPTY;
        if (piece.at() < 0 || piece.at() > known.size()) {
            return TopicReply.refused(Kind.NOT_FOUND, "another leader has replaced the earlier pieces of an event");
        }
        Bytes added = piece.part().value();
        byte[] joined = Arrays.copyOf(known.array(), piece.at() + added.size());
        System.arraycopy(added.array(), 0, joined, piece.at(), added.size());
        Event event = new Event(position, Bytes.of(joined));
        if (piece.last()) {
            return relay(
                    new TopicCommand.Relay(
                            piece.topic(), piece.type(), piece.source(), List.of(event), piece.totalMax()),
                    context);
        }
        state.pieces.put(key, event);
        return TopicReply.DONE;
    }

    /** Returns the position below which the topic's retention policy allows messages to be removed. */
    private long removableBelow(String name, Topic topic, boolean byAge) {
        if (topic.retention().policy() == Retention.Policy.TRIM) {
            return topic.next();
        }
        if (state.consumers(name).isEmpty()) {
            return byAge ? topic.next() : topic.first();
        }
        return Collections.min(state.consumers(name).values());
    }

    private Topic removeBelow(String name, Topic topic, long keep) {
        if (keep <= topic.first()) {
            return topic;
        }
        long bytes = topic.bytes();
        for (long offset = topic.first(); offset < keep; offset++) {
            Slot slot = new Slot(name, offset);
            bytes -= state.messages.require(slot).size();
            state.messages.remove(slot);
        }
        Topic trimmed = topic.holding(keep, topic.next(), bytes);
        state.topics.put(name, trimmed);
        return trimmed;
    }

    /** Removes the messages that are too old, and sets the timer for the next one. */
    private void expire(String name, Instant now) {
        Topic topic = state.topics.require(name);
        long limit = removableBelow(name, topic, true);
        long keep = topic.first();
        while (keep < limit && !expiry(name, topic, keep).isAfter(now)) {
            keep++;
        }
        removeBelow(name, topic, keep);
        if (keep >= limit) {
            state.expiry.cancel(name);
        } else if (state.expiry
                .due(name)
                .filter(expiry(name, topic, keep).plusSeconds(1)::isAfter)
                .isEmpty()) {
            // Set the timer almost a second late, so that one tick removes the messages of a whole second.
            state.expiry.set(name, expiry(name, topic, keep).plusMillis(999));
        }
    }

    private Instant expiry(String name, Topic topic, long offset) {
        return Instant.ofEpochMilli(
                        state.messages.require(new Slot(name, offset)).millis())
                .plus(topic.retention().maxAge());
    }

    private TopicReply retain(TopicCommand.Retain command) {
        Topic topic = state.topics.require(command.topic());
        state.topics.put(
                command.topic(),
                new Topic(topic.type(), topic.first(), topic.next(), topic.bytes(), command.retention()));
        return TopicReply.DONE;
    }

    private TopicReply join(TopicCommand.Join join) {
        Party key = new Party(join.topic(), join.consumer());
        if (state.checkpoints.find(key) == null) {
            if (state.consumers(join.topic()).size() >= CONSUMERS.max()) {
                return TopicReply.refused(
                        Kind.FULL, "the " + CONSUMERS.max() + " consumers of topic '" + join.topic() + "'");
            }
            state.checkpoints.put(key, state.topics.require(join.topic()).first());
        }
        return TopicReply.DONE;
    }

    private void commit(TopicCommand.Commit commit) {
        Party key = new Party(commit.topic(), commit.consumer());
        if (state.checkpoints.require(key) == commit.from()
                && commit.to() <= state.topics.require(commit.topic()).next()) {
            state.checkpoints.put(key, commit.to());
        }
    }

    private void seek(TopicCommand.Seek seek, ApplyContext context) {
        Topic topic = state.topics.require(seek.topic());
        long position = state.offsets(seek.topic()).position(seek.offset());
        state.checkpoints.put(
                new Party(seek.topic(), seek.consumer()), Math.clamp(position, topic.first(), topic.next()));
        context.publish(new Changed(seek.topic()));
    }

    /** Deletes a topic. The positions of its change streams stay, so that no event is relayed twice. */
    private TopicReply delete(String name) {
        Topic topic = state.topics.find(name);
        if (topic == null) {
            return TopicReply.refused(
                    Kind.NOT_FOUND, "there is no topic '" + name + "': list the topics for their names");
        }
        removeBelow(name, topic, topic.next());
        List.copyOf(state.consumers(name).keySet())
                .forEach(consumer -> state.checkpoints.remove(new Party(name, consumer)));
        state.expiry.cancel(name);
        state.jumps.remove(name);
        state.cuts.remove(name);
        state.topics.remove(name);
        return TopicReply.DONE;
    }

    @Override
    public boolean isUrgent(TopicCommand command) {
        return command instanceof TopicCommand.Commit
                || command instanceof TopicCommand.Tick
                || command instanceof TopicCommand.Evict;
    }
}
