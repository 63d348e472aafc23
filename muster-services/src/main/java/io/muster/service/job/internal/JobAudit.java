package io.muster.service.job.internal;

import io.muster.Host;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.internal.WorkflowCatalog;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the jobs that the cluster has stored and that this node's code lacks, as after a method was renamed. */
public final class JobAudit {
    /** The delay of the check, because a program without CDI registers its jobs after its node has started. */
    private static final Duration AFTER_START = Duration.ofSeconds(5);

    private static final Duration AFTER_FAILURE = Duration.ofSeconds(30);

    private final WorkflowCatalog catalog;
    private volatile @Nullable Sources sources;
    private long notBefore;

    private record Sources(
            Driver driver, Supplier<List<WorkflowSearch.Count>> executions, Supplier<Map<String, Long>> schedules) {}

    JobAudit(WorkflowCatalog catalog) {
        this.catalog = catalog;
    }

    /** Sets the sources of the audit: the counts of executions, and the number of stored schedules for each type. */
    public void use(Host host, Supplier<List<WorkflowSearch.Count>> executions, Supplier<Map<String, Long>> schedules) {
        sources = new Sources(new Driver(host, "muster-job-audit"), executions, schedules);
    }

    /**
     * Logs the missing jobs once in the background, as soon as the application has registered its jobs and the shards
     * answer.
     */
    public void start(Host host) {
        Driver driver = Objects.requireNonNull(sources).driver();
        notBefore = Waits.deadline(host, AFTER_START);
        driver.start(() -> {
            if (!catalog.held() && !Waits.left(host, notBefore).isPositive()) {
                notBefore = Waits.deadline(host, AFTER_FAILURE);
                missing().forEach(message -> Driver.LOG.log(Level.ERROR, message));
                driver.stop();
            }
            return Driver.IDLE;
        });
    }

    /** Ends the thread of the check. */
    public void stop() {
        Objects.requireNonNull(sources).driver().stop();
    }

    List<String> missing() {
        Sources known = Objects.requireNonNull(sources, "the workflows have not started");
        Map<String, Long> open = new TreeMap<>();
        known.executions().get().stream()
                .filter(count -> !count.state().closed() && count.type().startsWith(Jobs.PREFIX))
                .forEach(count -> open.merge(count.type(), count.count(), Long::sum));
        Map<String, Long> scheduled = known.schedules().get();
        return Stream.concat(open.keySet().stream(), scheduled.keySet().stream())
                .distinct()
                .filter(type -> catalog.workflow(type) == null)
                .map(type -> ServiceCodes.JOB_CODE_ABSENT + " this node lacks the code of '" + type + "', which has "
                        + open.getOrDefault(type, 0L)
                        + " open jobs and " + scheduled.getOrDefault(type, 0L)
                        + " stored schedules. After a rename, declare it"
                        + " with name = \"" + type.replaceFirst("^" + Jobs.PREFIX, "")
                        + "\"; otherwise terminate and delete them")
                .toList();
    }
}
