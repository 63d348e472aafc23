package io.muster.service.workflow.internal.journal.state;

import io.muster.service.sharding.internal.PartContext;
import java.util.List;
import java.util.Map;

/**
 * Corrects the open executions of a shard after the time of day has changed against log time. Their rows have times of
 * day, some of which stand for the begin or the end of a duration.
 */
record RunTimes(JournalTables tables, PartContext<JournalCommand> context) {
    void setBack(long millis) {
        // A finished step keeps its time, because the code has seen it.
        List<Slot.Key> open = tables.slots.rows().entrySet().stream()
                .filter(step -> !step.getValue().done())
                .map(Map.Entry::getKey)
                .toList();
        open.forEach(step -> tables.slots.put(step, tables.slots.require(step).setBack(millis)));
        for (Slot.Key timer : List.copyOf(tables.timers.keys())) {
            RunKey key = tables.keyOf(timer.serial());
            if (key != null && timer.slot() < 0 && !tables.timers.isTimeOfDay(timer)) {
                RunEdit run = new RunEdit(tables, context, key, tables.executions.require(key));
                if (timer.slot() == JournalTables.DELAY) {
                    run.origin = run.origin.withBegun(run.origin.begun() - millis);
                } else {
                    run.extras = run.extras.withDeadline(run.extras.given().deadline() - millis);
                }
                tables.executions.put(key, run.row());
            }
        }
    }
}
