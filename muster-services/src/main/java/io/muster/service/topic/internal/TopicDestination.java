package io.muster.service.topic.internal;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.WriteScope;
import io.muster.service.internal.backlog.Backlog;
import io.muster.service.internal.backlog.Destination;
import io.muster.service.internal.backlog.Event;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Delivers the events of one group's change streams, and the messages that its writes publish. */
final class TopicDestination implements Destination {
    /** The most bytes by which the length prefix of an encoded byte string can grow. */
    private static final int LENGTH_BYTES = 4;

    private final ServiceGroup<TopicCommand, TopicReply> topics;
    private final TopicTables tables;
    private final TopicSpace space;
    private final String group;
    private final Consumer<Backlog.Target> typeCheck;
    private final Set<Backlog.Target> refused = new HashSet<>();

    TopicDestination(
            ServiceGroup<TopicCommand, TopicReply> topics,
            TopicTables tables,
            TopicSpace space,
            String group,
            Consumer<Backlog.Target> typeCheck) {
        this.topics = topics;
        this.tables = tables;
        this.space = space;
        this.group = group;
        this.typeCheck = typeCheck;
    }

    @Override
    public boolean takes(Backlog.Target target) {
        return target.work() != WriteScope.Kind.START;
    }

    /** Returns the name under which the topic stores the position. Targets that advance apart must not share one. */
    private String source(Backlog.Target target) {
        return target.work() == null ? group : group + "/" + target.type();
    }

    @Override
    public EventPosition received(Backlog.Target target, List<Event> waiting) {
        EventPosition last = topics.local(() -> tables.relayed(target.topic(), source(target)));
        return waiting.stream()
                .map(Event::position)
                .takeWhile(position -> !position.isNewTo(last))
                .reduce(EventPosition.START, (_, later) -> later);
    }

    @Override
    public int deliver(Backlog.Target target, List<Event> waiting) {
        if (target.work() != null) {
            typeCheck.accept(target);
        }
        List<Event> events = target.work() == null ? ascending(target, waiting) : waiting;
        while (events.size() > 1 && !topics.fits(relay(target, events))) {
            events = events.subList(0, events.size() / 2);
        }
        TopicCommand.Relay relay = relay(target, events);
        TopicReply reply = topics.fits(relay)
                ? space.append(target.topic(), List.of(events.getFirst().value()), relay::within)
                : sendInPieces(target, events.getFirst());
        if (reply.kind() == TopicReply.Kind.DONE) {
            refused.remove(target);
            return events.size();
        }
        ServiceException refusal = new ServiceException(
                ServiceCodes.EVENTS_REFUSED,
                ServiceException.Reason.UNAVAILABLE,
                "the events of group " + group + " wait for topic '" + target.topic() + "', " + reply.kind() + ": "
                        + reply.text());
        if (refused.add(target)) {
            Driver.LOG.log(Level.WARNING, refusal.getMessage());
        }
        throw refusal;
    }

    /** Raises each log time that an operator has set back. The topic would take its event for a repetition. */
    private List<Event> ascending(Backlog.Target target, List<Event> events) {
        EventPosition last = topics.read(() -> tables.relayed(target.topic(), group));
        List<Event> raised = new ArrayList<>();
        for (Event event : events) {
            last = event.position().notBefore(last.millis());
            raised.add(new Event(last, event.value()));
        }
        return raised;
    }

    private TopicCommand.Relay relay(Backlog.Target target, List<Event> events) {
        return new TopicCommand.Relay(target.topic(), target.type(), source(target), events, space.ceiling());
    }

    private TopicReply sendInPieces(Backlog.Target target, Event event) {
        int size = event.value().size();
        int room = topics.room(piece(target, event, size, size)) - LENGTH_BYTES;
        if (room < 1) {
            return TopicReply.refused(
                    TopicReply.Kind.TOO_LARGE,
                    "an event of " + size + " bytes exceeds muster.limits.command-size: raise it");
        }
        TopicReply reply = TopicReply.DONE;
        for (int at = 0; at < size && reply.kind() == TopicReply.Kind.DONE; at += room) {
            reply = space.append(
                    target.topic(),
                    List.of(event.value()),
                    piece(target, event, at, Math.min(size, at + room))::within);
        }
        return reply;
    }

    private TopicCommand.Piece piece(Backlog.Target target, Event event, int from, int to) {
        byte[] all = event.value().array();
        var part = new Event(event.position(), Bytes.of(Arrays.copyOfRange(all, from, to)));
        return new TopicCommand.Piece(
                target.topic(), target.type(), source(target), part, from, to == all.length, space.ceiling());
    }
}
