package io.muster.service.management;

import io.muster.service.internal.operations.Operation;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds and enqueues jobs through the management API. A job is an execution, so {@link WorkflowOperations} retries
 * and cancels it. Each call throws {@link ManagementException} if it fails. This class is thread-safe.
 *
 * @see ManagementClient#jobOperations
 */
public final class JobOperations {
    private final Endpoints endpoints;

    /**
     * One kind of job. The numbers cover the jobs that are retained.
     *
     * @param type the name of its workflow
     * @param argument the Java type of its argument, or the empty string if the node lacks its code
     * @param open the jobs that wait or run
     * @param completed the jobs that have succeeded
     * @param failed the jobs that have used up their attempts
     */
    public record JobInfo(String type, String argument, long open, long completed, long failed) {}

    /**
     * An open or scheduled job whose code the node lacks.
     *
     * @param message its name, its numbers and the remedy
     */
    public record MissingJob(String message) {}

    /**
     * The outcome of {@link #enqueue}.
     *
     * @param type the name of the job's workflow
     * @param key its key
     * @param created whether this call has created it
     */
    public record EnqueuedJob(String type, String key, boolean created) {}

    /**
     * One job. Later versions may add components.
     *
     * @param type the name of its workflow
     * @param key its key
     * @param call its method and the beginning of its argument, such as {@code Mailer.send("ann@example.org")}.
     *     Sensitive fields are masked. The argument is {@code ...} for the monitor role, and if it is no longer kept
     * @param state its state
     * @param attempts the attempts that have ended
     * @param nextTry when its delay or its back-off ends
     * @param enqueued when it was enqueued
     * @param waitingFor what it waits for other than a time, or the empty string
     * @param failure its latest failure, or the empty string
     * @param runId the id that tells it from a later job with the same key
     */
    public record JobSummary(
            String type,
            String key,
            String call,
            WorkflowState state,
            int attempts,
            Optional<Instant> nextTry,
            Instant enqueued,
            String waitingFor,
            String failure,
            String runId) {}

    /**
     * One page of a {@linkplain #search search}.
     *
     * @param jobs the jobs, the latest first
     * @param cursor the cursor of the next page, or the empty string after the last
     */
    public record JobPage(List<JobSummary> jobs, String cursor) {}

    JobOperations(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** {@return the kinds of jobs that the first node that answers declares, or that have executions} */
    public List<JobInfo> list() {
        return endpoints.list(JobInfo.class, Operation.JOBS.with());
    }

    /**
     * Finds jobs. One call examines a bounded number of them, so a page may be short or empty although more follow.
     *
     * @param search the filters and the page; its type is the name of a job, with or without its prefix
     * @param text a text in the argument, in any case, or the empty string. A text needs the admin role, and never
     *     matches a masked value
     * @param key a text in the key, or the empty string
     * @return the page
     */
    public JobPage search(WorkflowSearch search, String text, String key) {
        return endpoints.value(
                JobPage.class,
                Operation.JOBS_SEARCH.named(WorkflowOperations.filter(search, "text", text, "key", key)));
    }

    /** {@return the open or scheduled jobs whose code the first node that answers lacks} */
    public List<MissingJob> missing() {
        return endpoints.list(MissingJob.class, Operation.JOBS_MISSING.with());
    }

    /**
     * Enqueues a job.
     *
     * @param type the name of the job, with or without {@link io.muster.service.job.Jobs#PREFIX}
     * @param key its key, or null for a new one. Only a call with a key is safe to repeat
     * @param argument the argument as JSON, or null for a job without one
     * @param options the options of a new job
     * @return the job
     */
    public EnqueuedJob enqueue(String type, @Nullable String key, @Nullable String argument, StartOptions options) {
        List<@Nullable Object> parameters = WorkflowOperations.startParameters(argument, options);
        WorkflowOperations.add(parameters, "type", type, "key", key);
        return endpoints.value(EnqueuedJob.class, Operation.JOBS_ENQUEUE.named(parameters.toArray()));
    }
}
