package io.muster.service;

import io.muster.MusterNode;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.internal.problems.ProblemSource;
import io.muster.service.schedule.TaskStatus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Connects the services of a node to its list of problems. */
final class ServiceProblems {
    private ServiceProblems() {}

    /** Starts the monitor with those parts that can have problems, and the webhook if there is one. */
    static ProblemMonitor start(Services services, MusterNode node, Optional<AlertWebhook> alerts, Stream<?> parts) {
        List<ProblemSource> sources = node.config().membership().witness()
                ? List.of()
                : Stream.concat(
                                parts.filter(ProblemSource.class::isInstance).map(ProblemSource.class::cast),
                                Stream.<ProblemSource>of(findings -> findTasks(services, findings)))
                        .toList();
        ProblemMonitor monitor = ProblemMonitor.start(
                node, alerts.filter(AlertWebhook::postsProblems).isPresent(), () -> unready(services), sources);
        alerts.filter(AlertWebhook::postsProblems).ifPresent(webhook -> webhook.watch(monitor, node.host()));
        return monitor;
    }

    private static Optional<String> unready(Services services) {
        if (services.draining()) {
            return Optional.of("the node is stopping");
        }
        return services.runs(Service.WORKFLOWS) ? services.workflows().unready() : Optional.empty();
    }

    private static void findTasks(Services services, Findings findings) {
        if (services.runs(Service.LOCKS)) {
            findings.add("tasks", () -> services.tasks().notRunning().stream()
                    .map(task -> ProblemKind.TASK_NOT_RUNNING.inCluster(
                            task.kind().name().toLowerCase(Locale.ROOT) + " " + task.name(),
                            task.state() == TaskStatus.State.FAILING
                                    ? "it has failed, and waits for its next start"
                                    : "no node is a candidate for it",
                            1,
                            ""))
                    .toList());
        }
        if (services.node().config().get(ServiceKeys.BACKUP_CRON).isPresent()) {
            findings.add("backups", () -> BackupSchedule.problems(services));
        }
    }
}
