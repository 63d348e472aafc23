package io.muster.service.workflow.internal.journal.worker;

import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.workflow.internal.journal.state.LossTable;
import io.muster.spi.Telemetry;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Logs and counts what a shard adds to its {@link LossTable} while this node leads it. Not thread-safe. */
final class LossLog {
    /** A loss that is this recent when a leader begins is logged again, in case the last leader did not. */
    private static final long RECENT_MILLIS = 60_000;

    private final LongAdder dropped;
    private final long begun;
    private Map<LossTable.Key, LossTable.Row> known = Map.of();

    LossLog(Telemetry telemetry, long begun) {
        this.begun = begun;
        this.dropped = telemetry.counter("muster_workflow_failures_dropped_total");
    }

    void update(Map<LossTable.Key, LossTable.Row> rows) {

        rows.forEach((key, row) -> {
            long added = row.count()
                    - known.getOrDefault(key, new LossTable.Row(0, 0)).count();
            if (added > 0 && row.time() > begun - RECENT_MILLIS) {
                report(key, added);
                dropped.add(key.kind() == LossTable.Kind.DROPPED && row.time() >= begun ? added : 0);
            }
        });
        known = rows;
    }

    private void report(LossTable.Key key, long count) {
        String what = key.run().key().isEmpty()
                ? count + " executions of " + key.run().type()
                : "workflow " + key.run();
        boolean failure = key.kind() == LossTable.Kind.DROPPED;

        Driver.LOG.log(
                Level.WARNING,
                failure
                        ? ServiceCodes.FAILURE_DROPPED + " dropped the failed " + what
                                + ", which nobody had retried or deleted"
                        : ServiceCodes.COMPENSATIONS_SKIPPED + " cancelled " + what
                                + " without compensating the steps that the code no longer reaches");
    }
}
