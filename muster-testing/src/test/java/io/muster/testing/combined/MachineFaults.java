package io.muster.testing.combined;

import io.muster.testing.sim.DiskFaults;
import java.time.Duration;
import java.util.List;

/** The faults of clocks and disks, for the {@link FaultPlan}. */
final class MachineFaults {
    /** How long busy replicas may differ without a report. */
    private static final long DETECTION = 8_000;

    private final CombinedRun run;
    private final Cluster cluster;
    private final Dice dice;

    MachineFaults(CombinedRun run, Dice dice) {
        this.run = run;
        this.cluster = run.cluster;
        this.dice = dice;
    }

    /** Makes some or all clocks wrong for a while. The error is shorter than the retention of an idempotency key. */
    void clockError() {
        List<String> machines = dice.oneIn(2) ? run.setup.all() : dice.some(dice.between(1, 2), run.setup.all());
        clockError(machines, Duration.ofSeconds(dice.between(-120, 120)), dice.between(300, 2_500));
    }

    private void clockError(List<String> machines, Duration error, long millis) {
        cluster.setClocks(machines, error);
        run.plan.later(millis, () -> cluster.setClocks(machines, Duration.ZERO));
    }

    /** Makes log time stand still, and then checks that a drift of a replica that is never idle is reported. */
    void driftAfterClockError() {
        clockError(run.setup.all(), Duration.ofMinutes(2), 1_500);
        run.plan.later(2_000, () -> {
            List<String> replicas = cluster.replicas();
            if (replicas.size() > 1) {
                run.plan.drift(dice.some(1, replicas));
                writeUntilReported(
                        replicas.getFirst(), run.coverage.counted(Monitor.REPORTS), run.agenda.now() + DETECTION);
            }
        });
    }

    private void writeUntilReported(String id, int reports, long deadline) {
        if (run.coverage.counted(Monitor.REPORTS) > reports) {
            run.coverage.count("drifts after a clock error");
        } else if (run.agenda.now() > deadline) {
            run.timeline.fail("a difference is not reported", "log time stands still");
        } else {
            run.callers.write(id);
            run.plan.later(300, () -> writeUntilReported(id, reports, deadline));
        }
    }

    void diskFault(String id) {
        switch (dice.between(0, 3)) {
            case 0 -> cluster.impairDisk(id, "is full", disk -> disk.full(true));
            case 1 ->
                cluster.impairDisk(
                        id,
                        "fails the sync of a directory",
                        disk -> disk.faults().failNextDirectoryForce());
            case 2 ->
                cluster.impairDisk(
                        id,
                        "fails a sync",
                        disk -> disk.faults().failNextForce(dice.any(List.of(DiskFaults.ForceFailure.values()))));
            default ->
                cluster.impairDisk(
                        id,
                        "fails a write",
                        disk -> disk.faults().cutNextWriteShort(dice.any(List.of(DiskFaults.WriteFailure.values()))));
        }
        run.plan.later(dice.between(200, 2_000), () -> cluster.repairDisk(id));
    }
}
