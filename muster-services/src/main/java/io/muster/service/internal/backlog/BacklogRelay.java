package io.muster.service.internal.backlog;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Driver;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.Recoveries;
import io.muster.service.internal.Waits;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.internal.stalls.WorkKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Moves the events and the work of one group from its backlog to one destination. Only the group's leader sends them.
 * Every node removes what has arrived from its own backlog.
 */
public final class BacklogRelay {
    private static final Duration WHILE_WAITING = Duration.ofMillis(100);

    private final MusterNode node;
    private final Group group;
    private final Backlog backlog;
    private final Destination destination;
    private final Stalls stalls;
    private final Driver driver;

    /** When each failing target may be tried again, even if new events wake the relay earlier. */
    private final Map<Backlog.Target, Long> failing = new LinkedHashMap<>();

    /** For each target, the highest index that this node may have delivered. */
    private final Map<Backlog.Target, Long> sent = new HashMap<>();

    private long confirmedTerm;

    public BacklogRelay(MusterNode node, Group group, Backlog backlog, Destination destination, Stalls stalls) {
        this.node = node;
        this.group = group;
        this.backlog = backlog;
        backlog.limitBy(NodeInternals.of(node).heap());
        this.destination = destination;
        this.stalls = stalls;
        this.driver = new Driver(node.host(), "muster-relay-" + group.name());
    }

    /** Starts the relay, and returns the action that stops it. */
    public Runnable start() {
        backlog.listen(target -> {
            if (destination.takes(target)) {
                driver.wake();
            }
        });
        driver.start(this::step);
        return driver::stop;
    }

    private Duration step() {
        List<Backlog.Target> targets =
                backlog.targets().stream().filter(destination::takes).toList();
        boolean leads = !targets.isEmpty() && node.isLeader(group.name());
        List.copyOf(failing.keySet()).stream()
                .filter(target -> !leads || !targets.contains(target))
                .forEach(this::clearFailure);
        Duration next = targets.isEmpty() ? Driver.IDLE : WHILE_WAITING;
        for (Backlog.Target target : targets) {
            Long retryAt = failing.get(target);
            try {
                if ((retryAt == null || !Waits.left(node.host(), retryAt).isPositive()) && advance(target, leads)) {
                    clearFailure(target);
                    next = Duration.ZERO;
                }
            } catch (RuntimeException e) {
                // A failure does not hold up the other targets.
                if (leads) {
                    failing.put(target, Waits.deadline(node.host(), retryAt == null ? WHILE_WAITING : Driver.IDLE));
                    stalls.failed(WorkKind.RELAY, describe(target), String.valueOf(e.getMessage()));
                }
            }
        }
        return next;
    }

    /** Removes what has arrived, and sends one batch if this node leads. Returns whether to continue at once. */
    private boolean advance(Backlog.Target target, boolean leads) {
        List<Event> oldest = backlog.after(target, EventPosition.START);
        EventPosition relayed = destination.received(target, reaching(target, oldest, node.glance(group.name())));
        boolean allArrived = !oldest.isEmpty() && !oldest.getLast().position().isLoggedAfter(relayed);
        if (backlog.after(target, relayed).isEmpty() || !leads || allArrived) {
            return allArrived;
        }
        // Take the events inside a read of the group. The group refuses reads while a switch of releases may still
        // drop writes that this replica has replayed.
        List<Event> events = group.read(Consistency.LOCAL, Driver.IDLE, () -> backlog.after(target, relayed));
        ClusterStatus status = node.glance(group.name());
        if (!status.inLeaderRole()) {
            return false;
        }
        if (status.term() != confirmedTerm) {
            // From here on, the commit index covers all that earlier leaders have delivered.
            confirmedTerm = group.read(Consistency.LINEARIZABLE, Driver.IDLE, status::term);
        } else if (!events.isEmpty()) {
            deliver(target, reaching(target, events, status));
        }
        return true;
    }

    private void deliver(Backlog.Target target, List<Event> events) {
        long perhapsArrived = events.getLast().position().index();
        try {
            EventPosition last =
                    events.get(destination.deliver(target, events) - 1).position();
            perhapsArrived = last.index();
            backlog.after(target, last);
        } finally {
            sent.merge(target, perhapsArrived, Math::max);
        }
    }

    /**
     * Adds an index that no delivered event exceeds to the events since the group's last recovery. A leader knows which
     * events of its own term it has sent. Any other replica takes its commit index, and keeps events longer if it lags.
     */
    private List<Event> reaching(Backlog.Target target, List<Event> events, ClusterStatus status) {
        long recovery = Recoveries.numberOf(status.term());
        long last = events.isEmpty() ? 0 : events.getLast().position().index();
        OptionalLong own = status.inLeaderRole() ? backlog.firstIndexOf(status.term()) : OptionalLong.empty();
        long reached = own.isPresent()
                ? Math.max(own.getAsLong() - 1, sent.getOrDefault(target, 0L))
                : Math.max(last, status.commitIndex());
        return events.stream()
                .map(event -> event.position().recovery() == recovery
                        ? new Event(event.position().with(event.position().time(), reached), event.value())
                        : event)
                .toList();
    }

    private void clearFailure(Backlog.Target target) {
        if (failing.remove(target) != null) {
            stalls.clear(describe(target));
        }
    }

    private String describe(Backlog.Target target) {
        return target.work() == null
                ? "the change stream from group " + group.name() + " to topic '" + target.topic() + "'"
                : "the work from group " + group.name() + " for '" + target.topic() + "'"
                        + (target.type().isEmpty() ? "" : " (" + target.type() + ")");
    }
}
