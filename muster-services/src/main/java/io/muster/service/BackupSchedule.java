package io.muster.service;

import io.muster.Backup;
import io.muster.ConfigKeys;
import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.service.schedule.Schedule;
import java.lang.System.Logger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The schedule that the keys {@code muster.backup.*} describe. */
record BackupSchedule(Schedule times, Path directory, int keep) {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    static Optional<BackupSchedule> of(MusterConfig config) {
        return config.text(ConfigKeys.named("muster.backup.cron"))
                .map(cron -> new BackupSchedule(
                        times(cron),
                        Path.of(config.text(ConfigKeys.named("muster.backup.directory"))
                                .orElseThrow()),
                        config.number(ConfigKeys.named("muster.backup.keep"))
                                .orElseThrow()
                                .intValue()));
    }

    private static Schedule times(String cron) {
        try {
            return Schedule.cron(cron);
        } catch (IllegalArgumentException e) {
            throw new DeploymentRejectedException(List.of("MUSTER-1502 muster.backup.cron: " + e.getMessage()));
        }
    }

    void register(Services services) {
        services.schedules().register("muster-backup", times, run -> {
            Path file = Backup.write(directory, keep, out -> services.backup(out, TIMEOUT));
            System.getLogger("io.muster").log(Logger.Level.INFO, "wrote the backup " + file);
        });
    }
}
