package io.muster.service.schedule.internal;

import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Members;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.lock.internal.Campaign;
import io.muster.service.lock.internal.LockService;
import io.muster.service.lock.internal.Tenure;
import io.muster.service.schedule.RunRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Stores {@link #OFF} as the times of each schedule that all members have switched off. Switching it on is then a
 * change of times, after which nothing earlier is due. A member that does not answer may have the schedule on, and
 * catches up when it returns. This class is thread-safe.
 */
final class DisabledSchedules {
    /** The stored times of a schedule that is off. */
    static final String OFF = "off";

    private static final Question<String, Boolean> IS_OFF =
            new Question<>("muster.schedules.off", Body.TEXT, Body.FLAG);

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final CoordinationState state;
    private final LockService locks;
    private final Set<String> names = new ConcurrentSkipListSet<>();
    private final Driver driver;
    // Only the driver uses this map.
    private final Map<String, Campaign> campaigns = new TreeMap<>();

    DisabledSchedules(
            ServiceGroup<CoordinationCommand, CoordinationReply> group, CoordinationState state, LockService locks) {
        this.group = group;
        this.state = state;
        this.locks = locks;
        this.driver = new Driver(group.host(), "muster-schedules-off");
    }

    /** Declares that this node has switched off the schedule with a stored name. */
    synchronized void add(String name) {
        if (!group.onClient() && names.add(name) && names.size() == 1) {
            IS_OFF.serve(group.node().requests(), names::contains);
            driver.start(this::step);
        }
    }

    private Duration step() {
        for (String name : names) {
            boolean due = group.read(Consistency.LOCAL, () -> isStoredAsOn(name));
            Campaign running = campaigns.get(name);
            if (running != null && !(due && isOffEverywhere(name))) {
                campaigns.remove(name);
                running.cancel();
            } else if (running == null && due && isVacant(name) && isOffEverywhere(name)) {
                campaigns.put(name, locks.start(name, this::switchOff));
            }
        }
        return Driver.IDLE;
    }

    private boolean isStoredAsOn(String name) {
        return state.tasks()
                .progress(name)
                .filter(row -> !row.times().equals(OFF))
                .isPresent();
    }

    private boolean isVacant(String name) {
        return group.read(Consistency.LOCAL, () -> state.locks().holder(name).isEmpty());
    }

    private boolean isOffEverywhere(String name) {
        MusterNode node = group.node();
        return IS_OFF.askAll(node.requests(), Members.othersWithServices(node), name, Driver.IDLE).values().stream()
                .allMatch(asked ->
                        Waits.reply(node.host(), asked, Driver.IDLE).answer().orElse(false));
    }

    /** Asks again under the lock, because a node that has the schedule on may have held it meanwhile. */
    private void switchOff(Tenure tenure) throws InterruptedException {
        String name = tenure.hold().name();
        long token = tenure.hold().token();
        TaskTable.Progress progress =
                group.read(() -> state.tasks().progress(name)).orElse(null);
        if (progress != null && isOffEverywhere(name)) {
            TaskCommand.Run run = progress.running();
            if (run != null) {
                group.call(new TaskCommand.Ended(
                        name, token, run, RunRecord.Outcome.LOST.name(), "the schedule was switched off"));
            }
            group.call(new TaskCommand.Redeclare(name, token, OFF, false, 0));
        }
        tenure.sleep(Driver.IDLE);
    }

    void stop() {
        driver.stop();
    }
}
