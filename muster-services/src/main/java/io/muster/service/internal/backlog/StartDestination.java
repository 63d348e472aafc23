package io.muster.service.internal.backlog;

import io.muster.MusterNode;
import io.muster.scope.AcceptedWork;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.StartReceiver;
import io.muster.service.internal.WriteScope;
import java.util.List;

/** Delivers the jobs and workflows that the writes of one group have requested. */
final class StartDestination implements Destination {
    private final MusterNode node;
    private final String group;
    private final StartReceiver receiver;

    // Only the leader delivers, so a position that another build has reached holds for a whole term.
    private long term;
    private EventPosition doubtful = EventPosition.START;

    StartDestination(MusterNode node, String group, StartReceiver receiver) {
        this.node = node;
        this.group = group;
        this.receiver = receiver;
    }

    @Override
    public boolean takes(Backlog.Target target) {
        return target.work() == WriteScope.Kind.START;
    }

    @Override
    public EventPosition received(Backlog.Target target, List<Event> waiting) {
        int count = receiver.received(channel(target), items(waiting));
        return count == 0 ? EventPosition.START : waiting.get(count - 1).position();
    }

    @Override
    public int deliver(Backlog.Target target, List<Event> waiting) {
        long current = node.glance(group).term();
        if (current != term) {
            doubtful = receiver.lastOfUnknownTypes(group);
            term = current;
        }
        return AcceptedWork.run(null, () -> receiver.deliver(channel(target), items(waiting), doubtful));
    }

    private String channel(Backlog.Target target) {
        return StartReceiver.channel(group, target.topic(), target.type());
    }

    private static List<StartReceiver.Item> items(List<Event> events) {
        return events.stream()
                .map(event -> new StartReceiver.Item(event.position(), event.value()))
                .toList();
    }
}
