package io.muster.service.schedule.internal;

import io.muster.Consistency;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.lock.Holder;
import io.muster.service.lock.internal.Namespace;
import io.muster.service.schedule.TaskStatus;
import io.muster.service.schedule.TaskStatus.Kind;
import io.muster.service.schedule.TaskStatus.State;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Lists the singletons and schedules of the cluster, including those that no node runs. This class is thread-safe. */
public final class TaskInventory {
    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final CoordinationState state;
    private final ServiceQuery<Boolean, Statuses> statuses;

    record Statuses(List<TaskStatus> all) {}

    TaskInventory(ServiceGroup<CoordinationCommand, CoordinationReply> group, CoordinationState state) {
        this.group = group;
        this.state = state;
        this.statuses = ServiceQuery.declare(group, "tasks", Boolean.class, Statuses.class, _ -> new Statuses(all()));
    }

    /** Returns the singletons and then the schedules, each by name. */
    public List<TaskStatus> list(Consistency level) {
        return statuses.get(level, true).all();
    }

    private List<TaskStatus> all() {
        Set<String> singletons = new TreeSet<>(state.tasks().vacatedSingletons());
        state.locks()
                .list(Namespace.SINGLETON, "", Integer.MAX_VALUE)
                .forEach(held -> singletons.add(Namespace.SINGLETON.qualify(held.name())));
        List<TaskStatus> all = new ArrayList<>();
        singletons.forEach(name -> all.add(status(Kind.SINGLETON, name)));
        state.tasks().schedules().forEach(name -> all.add(status(Kind.SCHEDULE, name)));
        return all;
    }

    private TaskStatus status(Kind kind, String stored) {
        Optional<String> node = state.locks().holder(stored).map(Holder::node);
        Instant now = LogClock.timeOfDay(group.host());
        State found;
        boolean off = state.tasks()
                .progress(stored)
                .filter(row -> row.times().equals(DisabledSchedules.OFF))
                .isPresent();
        if (off || state.tasks().control(stored).paused()) {
            found = State.PAUSED;
        } else if (node.isEmpty()) {
            found = State.UNATTENDED;
        } else if (state.tasks()
                .exit(stored)
                .filter(last -> SingletonService.backsOff(last, now))
                .isPresent()) {
            found = State.FAILING;
        } else {
            found = State.ACTIVE;
        }
        return new TaskStatus(kind, Namespace.plain(stored), found, node);
    }

    /** Removes the state of a singleton or schedule for which no node is a candidate. */
    public void forget(Kind kind, String name) {
        String what = kind.name().toLowerCase(Locale.ROOT);
        if (kind == Kind.CONSUMER) {
            throw new IllegalArgumentException("'" + name + "' is a consumer: delete it through its topic");
        }
        Namespace space = kind == Kind.SINGLETON ? Namespace.SINGLETON : Namespace.SCHEDULE;
        String stored = space.qualify(Names.check(what, name));
        if (list(Consistency.LINEARIZABLE).stream()
                .noneMatch(task -> task.kind() == kind && task.name().equals(name))) {
            throw new ServiceException(
                    ServiceCodes.NO_SUCH_TASK,
                    ServiceException.Reason.NOT_FOUND,
                    "there is no " + what + " '" + name + "': use a name from the list of tasks");
        }
        if (!(group.call(new TaskCommand.Forget(stored)) instanceof CoordinationReply.Done)) {
            throw new ServiceException(
                    ServiceCodes.TASK_NOT_REMOVED,
                    ServiceException.Reason.CONFLICT,
                    "the " + what + " '" + name + "' was not removed: stop the nodes that declare it first");
        }
    }
}
