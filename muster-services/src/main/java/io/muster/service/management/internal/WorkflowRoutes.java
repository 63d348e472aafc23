package io.muster.service.management.internal;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.Services;
import io.muster.service.internal.operations.Operation;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.RequestRefusedException;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.BulkActions;
import io.muster.service.workflow.internal.JsonCalls;
import io.muster.service.workflow.internal.SearchPages;
import io.muster.service.workflow.internal.WorkflowClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The routes below {@code workflows}. */
record WorkflowRoutes(Supplier<Services> services) {

    /** How much the clock of a parent's shard may be ahead of that of its child. */
    private static final Duration CLOCK_MARGIN = Duration.ofMinutes(1);

    List<Route> routes() {
        return Stream.of(lists(), reads(), repairs(), messages())
                .flatMap(List::stream)
                .toList();
    }

    private List<Route> lists() {
        return List.of(
                Route.of(
                        Operation.WORKFLOWS,
                        WorkflowViews.Page.class,
                        in -> views(in).page(workflows().list(query(in)))),
                Route.of(
                        Operation.WORKFLOWS_SEARCH,
                        WorkflowViews.Page.class,
                        in -> views(in)
                                .page(CauseFilter.of(in).search(services.get(), source(workflows(), in), search(in)))),
                Route.of(Operation.WORKFLOWS_PARENT, WorkflowViews.Page.class, this::parent),
                Route.list(
                        Operation.WORKFLOWS_COUNTS,
                        WorkflowSearch.Count.class,
                        _ -> workflows().counts()),
                Route.list(Operation.WORKFLOWS_TYPES, JsonCalls.Signature.class, _ -> json().signatures()));
    }

    private List<Route> reads() {
        return List.of(
                Route.of(
                        Operation.WORKFLOWS_EXECUTION,
                        WorkflowViews.Execution.class,
                        in -> views(in).execution(details(in))),
                Route.list(Operation.WORKFLOWS_HISTORY, WorkflowViews.Step.class, this::history),
                Route.list(Operation.WORKFLOWS_RETRY_PREVIEW, RetryStep.class, this::previewRetry),
                Route.of(
                        Operation.WORKFLOWS_PUBLISHED,
                        Map.class,
                        in -> views(in).execution(execution(in).details()).published()),
                Route.of(Operation.WORKFLOWS_EXPORT, byte[].class, in -> {
                    byte[] text = execution(in).export().getBytes(StandardCharsets.UTF_8);
                    return ApiResponse.of(200, "application/octet-stream", out -> out.write(text));
                }));
    }

    private List<Route> repairs() {
        return List.of(
                Route.changeIfNeeded(Operation.WORKFLOWS_CANCEL, this::cancel),
                Route.change(
                        Operation.WORKFLOWS_TERMINATE,
                        in -> execution(in)
                                .terminate(in.optional("reason").orElse("terminated by " + in.caller.name()))),
                Route.changeIfNeeded(Operation.WORKFLOWS_RESUME, this::resume),
                Route.change(Operation.WORKFLOWS_RETRY, this::retry),
                Route.change(Operation.WORKFLOWS_RESTART, in -> execution(in).restart()),
                Route.change(Operation.WORKFLOWS_DELETE, in -> execution(in).delete()),
                new BulkRoute(services).route());
    }

    private List<Route> messages() {
        return List.of(
                Route.of(Operation.WORKFLOWS_START, WorkflowViews.Started.class, this::start),
                Route.change(Operation.WORKFLOWS_SIGNAL, in -> json().signal(execution(in), message(in, "name"))),
                Route.of(Operation.WORKFLOWS_REQUEST, WorkflowViews.Answer.class, this::request));
    }

    /** Returns the search for pages that the flag {@code withoutJobs} selects. */
    static Function<WorkflowSearch, WorkflowPage> source(Workflows workflows, Arguments in) {
        return in.flag("withoutJobs") ? withoutJobs(workflows) : workflows::search;
    }

    /** Searches each type of workflow by itself, because a scan might have to pass millions of jobs. */
    private static Function<WorkflowSearch, WorkflowPage> withoutJobs(Workflows workflows) {
        List<String> types = workflows.counts().stream()
                .map(WorkflowSearch.Count::type)
                .filter(type -> !type.startsWith(Jobs.PREFIX))
                .distinct()
                .toList();
        return search -> {
            List<WorkflowPage> pages = types.stream()
                    .filter(type -> search.type() == null || type.equals(search.type()))
                    .map(type -> workflows.search(search.withType(type)))
                    .toList();
            return SearchPages.first(
                    pages.stream().flatMap(page -> page.executions().stream()),
                    search.limit(),
                    pages.stream().anyMatch(page -> !page.cursor().isEmpty()));
        };
    }

    private WorkflowViews views(Arguments in) {
        return new WorkflowViews(in.disclosure, ((WorkflowClient) workflows())::hasJournal);
    }

    private static WorkflowQuery query(Arguments in) {
        return WorkflowQuery.ALL
                .withType(in.text("type"))
                .withState(in.choice("state", WorkflowState.class).orElse(null))
                .withKeyPrefix(in.text("prefix"))
                .withCursor(in.text("after"))
                .withLimit(in.number("limit", 100));
    }

    static WorkflowSearch search(Arguments in) {
        WorkflowSearch search = WorkflowSearch.ALL
                .withType(in.text("type"))
                .withState(in.choice("state", WorkflowState.class).orElse(null))
                .withSince(in.instant("since").orElse(null))
                .withBefore(in.instant("before").orElse(null))
                .withCursor(in.text("after"))
                .withLimit(in.number("limit", 100));
        for (Map.Entry<String, String> attribute : in.attributes.entrySet()) {
            search = search.withAttribute(attribute.getKey(), attribute.getValue());
        }
        return search;
    }

    private List<WorkflowViews.Step> history(Arguments in) {
        List<WorkflowDetails.Step> steps = details(in).steps();
        if (steps.isEmpty()) {
            // Call history() only for its exception: it throws if the steps are missing because they were evicted.
            var _ = execution(in).history();
        }
        return steps.stream().map(views(in)::step).toList();
    }

    private WorkflowDetails details(Arguments in) {
        WorkflowExecution execution = execution(in);
        try {
            return execution.details();
        } catch (ServiceException e) {
            if (!e.code().equals(ServiceCodes.NOT_ON_TEMPORAL)) {
                throw e;
            }
            List<WorkflowDetails.Step> steps =
                    execution.history().stream().map(WorkflowRoutes::bare).toList();
            return new WorkflowDetails(
                    execution.describe(), Map.of(), Optional.empty(), "", "", "", steps, List.of(), Map.of(), 0);
        }
    }

    private static WorkflowDetails.Step bare(HistoryEntry entry) {
        return new WorkflowDetails.Step(entry, 0, false, false, entry.time(), 0, "", "", "", "", "", "", List.of());
    }

    /** Reads the flag {@code anew}. Unlike with other flags, an empty value does not count as true. */
    private static boolean anew(Arguments in) {
        boolean anew = in.flag("anew") && !in.text("anew").isEmpty();
        if (anew && in.text("slot").isEmpty()) {
            throw new IllegalArgumentException(
                    "anew needs the slot of the first step that gets a new key: add slot (--from)");
        }
        return anew;
    }

    private List<RetryStep> previewRetry(Arguments in) {
        boolean anew = anew(in);
        return in.text("slot").isEmpty()
                ? execution(in).previewRetry()
                : execution(in).previewRetry(in.number("slot", 0), anew);
    }

    private void retry(Arguments in) {
        if (anew(in)) {
            execution(in).retryAnew(in.number("slot", 0));
        } else if (in.text("slot").isEmpty()) {
            execution(in).retry();
        } else {
            execution(in).retry(in.number("slot", 0));
        }
    }

    /** A repeated cancellation ends a cleanup in the code, but has no effect once the compensations run. */
    private boolean cancel(Arguments in) {
        Optional<WorkflowInfo> before = execution(in).find();
        before.ifPresent(BulkActions::requireCancellable);
        boolean compensates = before.filter(info -> !BulkActions.applies(WorkflowSearch.Action.CANCEL, info))
                        .filter(info -> !info.state().closed())
                        .isPresent()
                && WorkflowViews.compensates(details(in));
        execution(in).cancel();
        return !compensates;
    }

    private boolean resume(Arguments in) {
        boolean parked = execution(in).describe().state() == WorkflowState.PARKED;
        execution(in).resume();
        return parked;
    }

    /** Searches for the execution whose run id begins the key of a child. Both engines form the key in that way. */
    private WorkflowViews.Page parent(Arguments in) {
        WorkflowInfo child = execution(in).describe();
        if (!BulkActions.isChild(child)) {
            return new WorkflowViews.Page(List.of(), "");
        }
        WorkflowPage page = withoutJobs(workflows())
                .apply(WorkflowSearch.ALL
                        .withBefore(child.started().plus(CLOCK_MARGIN))
                        .withCursor(in.text("after"))
                        .withLimit(1000));
        List<WorkflowInfo> found = page.executions().stream()
                .filter(each -> child.key().startsWith(each.runId()))
                .toList();
        return views(in).page(new WorkflowPage(found, found.isEmpty() ? page.cursor() : ""));
    }

    private WorkflowViews.Started start(Arguments in) {
        boolean signals = !in.text("signal").isEmpty();
        if (signals == in.json("value").isEmpty()
                || (!signals && !(in.text("valueType") + in.text("idempotencyKey")).isEmpty())) {
            throw new Rejection(400, "a start with a signal needs both 'signal' and 'value': give both or neither");
        }
        WorkflowHandle<?> started = json().start(
                        in.text("type"),
                        in.text("key"),
                        in.json("input"),
                        in.startOptions(),
                        signals ? message(in, "signal") : null);
        return new WorkflowViews.Started(started.runId(), started.created());
    }

    private static JsonCalls.Message message(Arguments in, String name) {
        return new JsonCalls.Message(
                in.text(name),
                in.json("value"),
                in.text("valueType"),
                in.optional("idempotencyKey").orElse(null));
    }

    private WorkflowViews.Answer request(Arguments in) {
        String id =
                in.optional("idempotencyKey").orElseGet(() -> UUID.randomUUID().toString());
        var request = new JsonCalls.Message(in.text("name"), in.json("value"), in.text("valueType"), id);
        try {
            String answer = json().request(execution(in), request, in.timeout());
            return new WorkflowViews.Answer(in.disclosure.value(answer), id);
        } catch (RequestRefusedException e) {
            throw new ServiceException(
                    ServiceCodes.REQUEST_REFUSED,
                    ServiceException.Reason.CONFLICT,
                    "the workflow has refused the request: " + e.getMessage());
        } catch (TimeoutException e) {
            throw unanswered(id);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unanswered(id);
        }
    }

    private static ServiceException unanswered(String id) {
        return new ServiceException(
                ServiceCodes.REQUEST_UNANSWERED,
                ServiceException.Reason.UNKNOWN,
                "the request has no answer yet, and stays: to wait again, repeat it with the idempotency key " + id);
    }

    private JsonCalls json() {
        return ((WorkflowClient) workflows()).json();
    }

    private WorkflowExecution execution(Arguments in) {
        return !in.values.containsKey("runId")
                ? workflows().execution(in.text("type"), in.text("key"))
                : ((WorkflowClient) workflows()).run(in.text("type"), in.text("key"), in.text("runId"));
    }

    private Workflows workflows() {
        return services.get().workflows();
    }
}
