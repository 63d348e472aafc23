package io.muster.service.management.internal;

import io.muster.service.Services;
import io.muster.service.internal.operations.Operation;
import io.muster.service.job.Jobs;
import io.muster.service.management.JobOperations;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.WorkflowClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The routes below {@code jobs}. A single job is an execution, so {@link WorkflowRoutes} shows and repairs it. */
record JobRoutes(Supplier<Services> services) {
    List<Route> routes() {
        return List.of(
                Route.list(Operation.JOBS, JobOperations.JobInfo.class, in -> kinds()),
                Route.list(
                        Operation.JOBS_MISSING,
                        JobOperations.MissingJob.class,
                        in -> services.get().jobs().missing().stream()
                                .map(JobOperations.MissingJob::new)
                                .toList()),
                Route.of(Operation.JOBS_ENQUEUE, JobOperations.EnqueuedJob.class, this::enqueue));
    }

    private WorkflowClient workflows() {
        return (WorkflowClient) services.get().workflows();
    }

    private List<JobOperations.JobInfo> kinds() {
        Map<String, String> arguments = new TreeMap<>();
        List<WorkflowSearch.Count> counts = workflows().counts();
        counts.forEach(count -> arguments.put(count.type(), ""));
        workflows().json().signatures().forEach(code -> arguments.put(code.type(), code.input()));
        return arguments.entrySet().stream()
                .filter(kind -> kind.getKey().startsWith(Jobs.PREFIX))
                .map(kind -> new JobOperations.JobInfo(
                        kind.getKey(),
                        kind.getValue(),
                        sum(counts, kind.getKey(), state -> !state.closed()),
                        sum(counts, kind.getKey(), WorkflowState.COMPLETED::equals),
                        sum(counts, kind.getKey(), WorkflowState.FAILED::equals)))
                .toList();
    }

    private static long sum(List<WorkflowSearch.Count> counts, String type, Predicate<WorkflowState> states) {
        return counts.stream()
                .filter(count -> count.type().equals(type) && states.test(count.state()))
                .mapToLong(WorkflowSearch.Count::count)
                .sum();
    }

    private JobOperations.EnqueuedJob enqueue(Arguments in) {
        String type = in.text("type").startsWith(Jobs.PREFIX) ? in.text("type") : Jobs.PREFIX + in.text("type");
        String key = in.optional("key").orElseGet(workflows().starts()::newKey);
        boolean created = workflows()
                .json()
                .start(type, key, in.json("input"), in.startOptions(), null)
                .created();
        return new JobOperations.EnqueuedJob(type, key, created);
    }
}
