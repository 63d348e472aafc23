package io.muster.service.internal.problems;

import io.muster.service.internal.Names;
import io.muster.status.Redaction;
import java.util.Locale;

/** The kinds of problems, the most urgent first. Each has a section in problems.md and a rule in alerts.yaml. */
public enum ProblemKind {
    NO_QUORUM("No quorum", true),
    FORK("Fork", true),
    SWITCH_WAITING("Switch waiting", true),
    NODE_ABSENT("Node absent", true),
    NODE_UNREADY("Node unready", true),
    RELAY_STALLED("Relay stalled", true),
    WORK_PAUSED("Work paused", true),
    TASK_NOT_RUNNING("Task not running", true),
    STUCK_WORK("Stuck work", true),
    WRONG_CLOCK("Wrong clock", true),
    LASTING_STANDBY("Lasting standby", false),
    BUDGET_FILLING("Budget filling", false),
    OVERLOAD("Overload", false),
    SNAPSHOT_FAILING("Snapshot failing", false),
    BACKUP_FAILING("Backup failing", false),
    CREDENTIALS_EXPIRING("Credentials expiring", false),
    STRANDED_WORK("Stranded work", false),
    PARKED_WORK("Parked work", false),
    FAILED_WORK("Failed work", false),
    FAILURE_DROPPED("Failure dropped", false),
    COMPENSATION_SKIPPED("Compensation skipped", false),
    ENTITY_DEAD_LETTERS("Entity dead letters", false),
    OUTBOX_DEAD_LETTERS("Outbox dead letters", false),
    NODE_WARNING("Node warning", false);

    private final String title;
    private final boolean critical;

    ProblemKind(String title, boolean critical) {
        this.title = title;
        this.critical = critical;
    }

    /** Returns the kind's name in JSON and in metrics, which is also the anchor of its section in problems.md. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns a problem of one node, with {@code message} as its cause. Only administrators see file paths in the
     * message.
     */
    public Problem onNode(String node, String subject, String message) {
        String cause = Redaction.withoutPaths(message);
        return create(node, subject, cause, 1, cause.equals(message) ? "" : message);
    }

    /** Returns a problem of the cluster that affects {@code count} things. Only administrators see the example. */
    public Problem inCluster(String subject, String cause, long count, String example) {
        return create("", subject, cause, count, example);
    }

    Problem create(String node, String subject, String cause, long count, String example) {
        return new Problem(
                label(),
                title,
                critical,
                node,
                subject,
                Names.shown(cause, 600),
                count,
                Names.shown(example, 600),
                "problems.md#" + label());
    }
}
