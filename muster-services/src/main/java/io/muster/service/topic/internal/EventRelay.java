package io.muster.service.topic.internal;

import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Levels;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.internal.stalls.WorkKind;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Moves the events of one group from its outbox to their topics. Only the group's leader sends them. Every node removes
 * the delivered events from its own outbox.
 */
final class EventRelay {
    private static final Duration WHILE_WAITING = Duration.ofMillis(100);

    /** The most bytes by which the length prefix of an encoded byte string can grow. */
    private static final int LENGTH_BYTES = 4;

    private final ServiceGroup<TopicCommand, TopicReply> topics;
    private final TopicTables tables;
    private final long totalMax;
    private final Group group;
    private final String source;
    private final EventOutbox outbox;
    private final Stalls stalls;
    private final Driver driver;
    private final Map<String, Long> refused = new HashMap<>();

    EventRelay(
            ServiceGroup<TopicCommand, TopicReply> topics,
            TopicTables tables,
            long totalMax,
            Group group,
            EventOutbox outbox,
            Stalls stalls) {
        this.topics = topics;
        this.tables = tables;
        this.totalMax = totalMax;
        this.group = group;
        this.source = group.name();

        this.outbox = outbox;
        this.stalls = stalls;
        this.driver = new Driver(topics.host(), "muster-change-stream-" + source);
    }

    /** Starts the relay, and returns the action that stops it. */
    Runnable start() {
        Runnable unsubscribe = topics.host()
                .system()
                .withCallbacks(() -> ServiceGroup.subscribe(group, notice -> wakeLeader(), driver::wake));
        driver.start(this::step);
        return () -> {
            unsubscribe.run();
            driver.stop();
        };
    }

    private void wakeLeader() {
        if (topics.node().isLeader(source)) {
            driver.wake();
        }
    }

    private Duration step() {
        Duration next = Driver.IDLE;
        for (EventOutbox.Target target : outbox.targets()) {
            EventPosition relayed = topics.local(() -> tables.relayed(target.topic(), source));
            List<TopicCommand.Event> events = outbox.after(target, relayed);

            boolean sending = !events.isEmpty() && topics.node().isLeader(source);
            boolean sent = sending && mayTry(target) && trySend(target, relayed);
            if (sent || !sending) {
                stalls.clear(describe(target));
            }
            next = sent || next.isZero() ? Duration.ZERO : events.isEmpty() ? next : WHILE_WAITING;
        }
        return next;
    }

    /** Returns whether to send now. After a refusal the relay waits a second, even if new events wake it. */
    private boolean mayTry(EventOutbox.Target target) {
        Long retryAt = refused.get(target.topic());
        return retryAt == null || retryAt - topics.host().nanoTime() <= 0;
    }

    private String describe(EventOutbox.Target target) {
        return "the change stream from group " + source + " to topic '" + target.topic() + "'";
    }

    /** Sends one batch, and returns whether it was accepted. A failure does not hold up the other topics. */
    private boolean trySend(EventOutbox.Target target, EventPosition relayed) {
        try {
            // Take the events inside a read of the group. The group refuses reads while a switch of releases may still
            // drop writes that this replica has replayed.
            List<TopicCommand.Event> events =
                    group.read(Consistency.LOCAL, Driver.IDLE, () -> outbox.after(target, relayed));
            return !events.isEmpty() && send(target, events);
        } catch (MusterException e) {
            stalls.failed(WorkKind.RELAY, describe(target), e.getMessage());
            return false;
        }
    }

    private boolean send(EventOutbox.Target target, List<TopicCommand.Event> waiting) {
        List<TopicCommand.Event> events = waiting;
        while (events.size() > 1 && !topics.fits(relay(target, events))) {
            events = events.subList(0, events.size() / 2);
        }
        TopicCommand.Relay relay = relay(target, events);
        TopicReply reply = topics.fits(relay) ? topics.call(relay) : sendInPieces(target, events.getFirst());
        if (reply.kind() == TopicReply.Kind.DONE) {
            refused.remove(target.topic());
            outbox.after(target, events.getLast().position());
            return true;
        }
        stalls.failed(WorkKind.RELAY, describe(target), reply.kind() + ": " + reply.text());
        if (refused.put(target.topic(), Waits.deadline(topics.host(), Driver.IDLE)) == null) {
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.EVENTS_REFUSED + " the events of group " + source + " wait for topic '"
                            + target.topic() + "', " + reply.kind() + ": " + reply.text());
        }
        return false;
    }

    private TopicCommand.Relay relay(EventOutbox.Target target, List<TopicCommand.Event> events) {
        return new TopicCommand.Relay(target.topic(), target.type(), source, events, totalMax);
    }

    private TopicReply sendInPieces(EventOutbox.Target target, TopicCommand.Event event) {
        int size = event.value().size();
        int room = topics.room(piece(target, event, size, size)) - LENGTH_BYTES;
        if (room < 1 || topics.level() < Levels.LARGE_EVENTS) {
            return TopicReply.refused(
                    TopicReply.Kind.TOO_LARGE,
                    "an event of " + size + " bytes exceeds muster.limits.command-size: raise it"
                            + (room < 1 ? "" : ", or upgrade all members"));
        }
        TopicReply reply = TopicReply.DONE;
        for (int at = 0; at < size && reply.kind() == TopicReply.Kind.DONE; at += room) {
            reply = topics.call(piece(target, event, at, Math.min(size, at + room)));
        }
        return reply;
    }

    private TopicCommand.Piece piece(EventOutbox.Target target, TopicCommand.Event event, int from, int to) {
        byte[] all = event.value().array();
        var part = new TopicCommand.Event(event.position(), Bytes.of(Arrays.copyOfRange(all, from, to)));
        return new TopicCommand.Piece(target.topic(), target.type(), source, part, from, to == all.length, totalMax);
    }
}
