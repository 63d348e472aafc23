package io.muster.service.management;

import io.muster.service.internal.operations.Operation;
import io.muster.service.workflow.StartOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists and enqueues jobs through the management API. A job is an execution, so {@link WorkflowOperations} finds and
 * retries it. Each call throws {@link ManagementException} if it fails. This class is thread-safe.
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

    JobOperations(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** {@return the kinds of jobs that the first node that answers declares, or that have executions} */
    public List<JobInfo> list() {
        return endpoints.list(JobInfo.class, Operation.JOBS.with());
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
