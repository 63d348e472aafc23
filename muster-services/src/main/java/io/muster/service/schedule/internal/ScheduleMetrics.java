package io.muster.service.schedule.internal;

import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.schedule.RunRecord;
import io.muster.spi.Telemetry;
import java.util.Locale;

/** Counts the occurrences of schedules that this node has recorded. */
final class ScheduleMetrics {
    private ScheduleMetrics() {}

    /** Adds the counters at 0, so that a query for their increase sees the first failure. */
    static void register(Telemetry telemetry) {
        for (RunRecord.Outcome outcome : RunRecord.Outcome.values()) {
            add(telemetry, outcome.name(), 0);
        }
    }

    static void recorded(Telemetry telemetry, TaskCommand.Fenced command) {
        if (command instanceof TaskCommand.Ended ended) {
            add(telemetry, ended.outcome(), 1);
        } else if (command instanceof TaskCommand.Skipped skipped) {
            add(telemetry, RunRecord.Outcome.SKIPPED.name(), skipped.count());
        }
    }

    private static void add(Telemetry telemetry, String outcome, long count) {
        telemetry
                .counter("muster_schedule_runs_total{outcome=\"" + outcome.toLowerCase(Locale.ROOT) + "\"}")
                .add(count);
    }
}
