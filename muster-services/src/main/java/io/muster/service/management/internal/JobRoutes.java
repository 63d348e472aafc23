package io.muster.service.management.internal;

import io.muster.json.Json;
import io.muster.service.Services;
import io.muster.service.internal.Names;
import io.muster.service.internal.operations.Operation;
import io.muster.service.job.Jobs;
import io.muster.service.job.internal.JobClient;
import io.muster.service.management.JobOperations;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.WorkflowClient;
import io.muster.service.workflow.internal.journal.JobList;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The routes below {@code jobs}. A single job is an execution, so {@link WorkflowRoutes} shows and repairs it. */
record JobRoutes(Supplier<Services> services) {
    private static final int ARGUMENT_SHOWN = 200;
    private static final String MASK = Json.write("***");

    List<Route> routes() {
        return List.of(
                Route.list(Operation.JOBS, JobOperations.JobInfo.class, _ -> kinds()),
                Route.of(Operation.JOBS_SEARCH, JobOperations.JobPage.class, this::search),
                Route.list(
                        Operation.JOBS_MISSING,
                        JobOperations.MissingJob.class,
                        _ -> services.get().jobs().missing().stream()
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

    private JobOperations.JobPage search(Arguments in) {
        String text = in.text("text").strip().toLowerCase(Locale.ROOT);
        if (!text.isEmpty() && !in.disclosure.showsValues()) {
            throw new Rejection(
                    403, "only an administrator may search the arguments of jobs: filter by type, state or key");
        }
        WorkflowSearch search = WorkflowRoutes.search(in);
        CauseFilter cause = CauseFilter.of(in);
        WorkflowModule module = services.get().unwrap(WorkflowModule.class);
        JobList.Page page = module.jobList()
                .search(
                        search.type() == null ? search : search.withType(typeOf(in)),
                        job -> job.info().key().contains(in.text("key").strip())
                                && cause.accepts(services.get(), job.info())
                                && (text.isEmpty() || contains(job.argument(), text)));
        return new JobOperations.JobPage(
                page.entries().stream()
                        .map(job -> summary(job, in.disclosure, module.jobs()))
                        .toList(),
                page.cursor());
    }

    /** Returns whether masked JSON has a lower-case text, as it is shown or inside a string that escapes it. */
    private static boolean contains(String json, String text) {
        String shown = json.replace(MASK, "\0").toLowerCase(Locale.ROOT);
        String quoted = Json.write(text);
        return (text.indexOf(0) < 0 && shown.contains(text))
                || shown.contains(quoted.substring(1, quoted.length() - 1));
    }

    private static JobOperations.JobSummary summary(JobList.Entry job, Disclosure disclosure, JobClient jobs) {
        WorkflowInfo info = job.info();
        String argument = disclosure.showsValues() ? job.argument() : "";
        Optional<Instant> nextTry =
                Optional.of(job.row().nextTry()).filter(time -> time != 0).map(Instant::ofEpochMilli);
        return new JobOperations.JobSummary(
                info.type(),
                info.key(),
                jobs.callOf(info.type(), argument.isEmpty() ? "..." : Names.shown(argument, ARGUMENT_SHOWN)),
                info.state(),
                job.row().attempts(),
                nextTry,
                info.started(),
                nextTry.isPresent() ? "" : info.waitingFor(),
                info.failure(),
                info.runId());
    }

    private static String typeOf(Arguments in) {
        return in.text("type").startsWith(Jobs.PREFIX) ? in.text("type") : Jobs.PREFIX + in.text("type");
    }

    private JobOperations.EnqueuedJob enqueue(Arguments in) {
        String type = typeOf(in);
        String key = in.optional("key").orElseGet(workflows().starts()::newKey);
        boolean created = workflows()
                .json()
                .start(type, key, in.json("input"), in.startOptions(), null)
                .created();
        return new JobOperations.EnqueuedJob(type, key, created);
    }
}
