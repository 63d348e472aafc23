package io.muster.service.backup.internal;

import io.muster.Backup;
import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.codes.ConfigCodes;
import io.muster.codes.NodeCodes;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.Schedule;
import io.muster.service.schedule.internal.ScheduleService;
import io.muster.spi.BackupTarget;
import io.muster.status.Redaction;
import java.lang.System.Logger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** The schedule of automatic backups, as configured by the properties {@code muster.backup.*}. */
public record BackupSchedule(Schedule times, Path directory, int keep, BackupTargets targets) {
    private static final String NAME = "muster-backup";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Returns the configured schedule, or empty if {@code muster.backup.cron} is not set. */
    public static Optional<BackupSchedule> of(MusterConfig config) {
        return config.get(ServiceKeys.BACKUP_CRON)
                .map(cron -> new BackupSchedule(
                        times(cron),
                        config.get(ServiceKeys.BACKUP_DIRECTORY).orElseThrow(),
                        config.get(ServiceKeys.BACKUP_KEEP),
                        new BackupTargets(config)));
    }

    private static Schedule times(String cron) {
        try {
            return Schedule.cron(cron);
        } catch (IllegalArgumentException e) {
            throw new DeploymentRejectedException(
                    List.of(ConfigCodes.BAD_VALUE + " muster.backup.cron: " + e.getMessage()));
        }
    }

    /** Warns that a target was added although there is no schedule. */
    public static void warnOfUnusedTarget() {
        System.getLogger("io.muster")
                .log(
                        Logger.Level.WARNING,
                        NodeCodes.BACKUP_TARGET_FAILED + " a BackupTarget gets no backups: set muster.backup.cron");
    }

    /** Adds a receiver of the backups that this node writes. */
    public void addTarget(BackupTarget target) {
        targets.add(target);
    }

    /** Makes a node a candidate for writing the backups. */
    public void register(ClusterSchedules schedules, MusterNode node) {
        schedules.register(NAME, times, _ -> {
            try {
                write(node);
            } catch (MusterException e) {
                node.administration().publishEvent("muster.backup-failed", Map.of("code", e.code()));
                throw e;
            }
        });
    }

    /** Returns a problem if the last scheduled backup has failed on any node, and otherwise an empty list. */
    public static List<Problem> problems(ClusterSchedules schedules) {
        return ((ScheduleService) schedules)
                        .lastRun(NAME)
                        .filter(run -> run.outcome() != RunRecord.Outcome.OK)
                        .map(run -> ProblemKind.BACKUP_FAILING.inCluster(
                                "",
                                run.outcome() == RunRecord.Outcome.LOST
                                        ? "its node stopped during the last backup"
                                        : Redaction.withoutPaths(Redaction.withoutValues(run.detail()
                                                .replaceFirst("^\\S+: (?=MUSTER-)", "")
                                                .split("\\. ", 2)[0])),
                                1,
                                "on " + run.node() + " at " + run.from() + ": " + run.detail()))
                        .stream()
                        .toList();
    }

    private void write(MusterNode node) throws InterruptedException {
        AtomicReference<Backup> written = new AtomicReference<>();
        Path file = Backup.write(directory, keep, out -> {
            Backup backup = node.administration().backup(out, TIMEOUT);
            written.set(backup);
            return backup;
        });
        System.getLogger("io.muster").log(Logger.Level.INFO, "wrote the backup " + file);
        targets.store(node.host(), file, Objects.requireNonNull(written.get()));
    }
}
