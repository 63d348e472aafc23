package io.muster.service;

import io.muster.MusterNode;
import io.muster.internal.NodeInternals;
import io.muster.service.backup.internal.BackupSchedule;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.builds.StartChecks;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.internal.problems.ProblemSource;
import io.muster.service.schedule.TaskStatus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Connects the services of a member to its {@code ProblemMonitor}, and the monitor to the alert webhook. */
record ServiceProblems(Services services, boolean schedulesBackups) {
    /** Starts the monitor with those parts that can have problems. */
    ProblemMonitor monitor(Stream<?> parts, Optional<AlertWebhook> alerts) {
        MusterNode node = services.node();
        List<ProblemSource> sources = node.config().membership().witness()
                ? List.of()
                : Stream.concat(
                                parts.filter(ProblemSource.class::isInstance).map(ProblemSource.class::cast),
                                Stream.<ProblemSource>of(this::findTasks))
                        .toList();
        Optional<AlertWebhook> poster = alerts.filter(AlertWebhook::postsProblems);
        StartChecks checks = services.unwrap(Builds.class).checks();
        ProblemMonitor monitor =
                ProblemMonitor.start(node, poster.isPresent(), () -> checks.unready(services.draining()), sources);
        poster.ifPresent(webhook -> webhook.watch(monitor, node.host()));
        return monitor;
    }

    private void findTasks(Findings findings) {
        if (services.runs(Service.LOCKS)
                && !NodeInternals.of(services.node()).pause().isPaused()) {
            findings.add(
                    "tasks",
                    () -> services.tasks().notRunning().stream()
                            .map(task -> kindOf(task)
                                    .inCluster(
                                            task.kind().name().toLowerCase(Locale.ROOT) + " " + task.name(),
                                            task.state() == TaskStatus.State.FAILING
                                                    ? "it has failed, and waits for its next start"
                                                    : "no node is a candidate for it",
                                            1,
                                            ""))
                            .toList());
        }
        if (schedulesBackups) {
            findings.add("backups", () -> BackupSchedule.problems(services.schedules()));
        }
    }

    /** A schedule without a candidate has been removed from the build, or its nodes are listed as absent. */
    private static ProblemKind kindOf(TaskStatus task) {
        return task.kind() == TaskStatus.Kind.SCHEDULE ? ProblemKind.STRANDED_WORK : ProblemKind.TASK_NOT_RUNNING;
    }
}
