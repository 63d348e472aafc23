package io.muster.service.backup.internal;

import io.muster.Backup;
import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.ServiceException;
import io.muster.codes.NodeCodes;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.spi.BackupTarget;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/** Passes scheduled backups to the application's targets. A target that fails or hangs does not affect the others. */
final class BackupTargets {
    private static final class Slot {
        final BackupTarget target;
        final AtomicBoolean busy = new AtomicBoolean();

        Slot(BackupTarget target) {
            this.target = target;
        }
    }

    private final List<Slot> slots = new CopyOnWriteArrayList<>();
    private final Duration timeout;

    BackupTargets(MusterConfig config) {
        this.timeout = config.get(ServiceKeys.BACKUP_TARGET_TIMEOUT);
    }

    void add(BackupTarget target) {
        slots.add(new Slot(Objects.requireNonNull(target, "target")));
    }

    void store(Host host, Path file, Backup backup) throws InterruptedException {
        long deadline = Waits.deadline(host, timeout);
        Map<Slot, CompletableFuture<String>> problems = new LinkedHashMap<>();
        List<Thread> threads = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        try {
            for (Slot slot : slots) {
                CompletableFuture<String> problem = new CompletableFuture<>();
                problems.put(slot, problem);
                if (slot.busy.compareAndSet(false, true)) {
                    threads.add(host.start("muster-backup-target", () -> problem.complete(call(slot, file, backup))));
                } else {
                    problem.complete("has not returned from an earlier backup");
                }
            }
            for (var each : problems.entrySet()) {
                String problem = Waits.done(host, each.getValue(), Waits.left(host, deadline))
                        ? each.getValue().resultNow()
                        : "did not return within muster.backup.target-timeout";
                if (!problem.isEmpty()) {
                    failures.add((slots.indexOf(each.getKey()) + 1) + " " + problem);
                }
            }
        } finally {
            threads.forEach(Thread::interrupt);
        }
        if (!failures.isEmpty()) {
            throw new ServiceException(
                    NodeCodes.BACKUP_TARGET_FAILED,
                    ServiceException.Reason.UNAVAILABLE,
                    "the backup target " + String.join("; ", failures) + ". Copy " + file
                            + " yourself, or trigger the schedule muster-backup again");
        }
    }

    /**
     * Passes a backup to one target, and returns the failure, or the empty string on success. Monitoring tools can read
     * the result, so the exception's message goes only to the log.
     */
    private static String call(Slot slot, Path file, Backup backup) {
        try {
            slot.target.store(file, backup);
            return "";
        } catch (Throwable e) {
            UserFailures.log(
                    Level.WARNING, NodeCodes.BACKUP_TARGET_FAILED + " a backup target has not stored " + file, e);
            return "failed with " + e.getClass().getName();
        } finally {
            slot.busy.set(false);
        }
    }
}
