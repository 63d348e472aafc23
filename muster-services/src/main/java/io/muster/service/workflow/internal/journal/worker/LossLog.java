package io.muster.service.workflow.internal.journal.worker;

import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.workflow.internal.journal.state.LossTable;
import io.muster.spi.Telemetry;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Logs and counts what a shard adds to its {@link LossTable} while this node leads it. Not thread-safe. */
final class LossLog {
    private final LongAdder dropped;
    private @Nullable Map<LossTable.Key, LossTable.Row> known;

    LossLog(Telemetry telemetry) {
        this.dropped = telemetry.counter("muster_workflow_failures_dropped_total");
    }

    void update(Map<LossTable.Key, LossTable.Row> rows) {
        Map<LossTable.Key, LossTable.Row> before = known == null ? rows : known;
        rows.forEach((key, row) -> {
            long added = row.count()
                    - before.getOrDefault(key, new LossTable.Row(0, 0)).count();
            if (added > 0) {
                report(key, added);
            }
        });
        known = rows;
    }

    private void report(LossTable.Key key, long count) {
        String what = key.run().key().isEmpty()
                ? count + " executions of " + key.run().type()
                : "workflow " + key.run();
        boolean failure = key.kind() == LossTable.Kind.DROPPED;
        dropped.add(failure ? count : 0);
        Driver.LOG.log(
                Level.WARNING,
                failure
                        ? ServiceCodes.FAILURE_DROPPED + " dropped the failed " + what
                                + ", which nobody had retried or deleted"
                        : ServiceCodes.COMPENSATIONS_SKIPPED + " cancelled " + what
                                + " without compensating the steps that the code no longer reaches");
    }
}
