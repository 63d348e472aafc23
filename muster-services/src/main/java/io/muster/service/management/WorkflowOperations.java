package io.muster.service.management;

import io.muster.Outcome;
import io.muster.json.Json;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowSearch;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds, inspects, repairs, starts and asks workflow executions through the management API. Values are JSON text, which
 * the node checks against the Java types of the workflow. Each call throws {@link ManagementException} if it fails.
 * This class is thread-safe.
 *
 * @see ManagementClient#workflowOperations
 */
public final class WorkflowOperations {
    /** How long a throttled call is retried. A node's rate limit for changes refills within a minute. */
    private static final int THROTTLED_SECONDS_MAX = 90;

    private final Endpoints endpoints;

    /**
     * A signal or a request.
     *
     * @param name its name
     * @param json its value
     * @param valueType the simple name of its class, if the code receives several under this name; otherwise null
     * @param idempotencyKey a key that is unique within the execution, or null
     */
    public record Message(
            String name,
            String json,
            @Nullable String valueType,
            @Nullable String idempotencyKey) {}

    /**
     * The outcome of a start.
     *
     * @param runId the id of the execution
     * @param created whether this call has created it
     */
    public record Started(String runId, boolean created) {}

    /**
     * What a workflow takes.
     *
     * @param type its name
     * @param input the Java type of its input
     * @param signals the simple names of the classes of its signals and requests, by name
     */
    public record Signature(String type, String input, Map<String, List<String>> signals) {}

    WorkflowOperations(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** Returns a page of executions, the latest start first. */
    public WorkflowPage search(WorkflowSearch search) {
        return endpoints.value(WorkflowPage.class, Operation.WORKFLOWS_SEARCH.named(filter(search)));
    }

    /** {@return the numbers of executions by type and state} */
    public List<WorkflowSearch.Count> counts() {
        return endpoints.list(WorkflowSearch.Count.class, Operation.WORKFLOWS_COUNTS.with());
    }

    /** {@return the workflows of the first node that answers} */
    public List<Signature> types() {
        return endpoints.list(Signature.class, Operation.WORKFLOWS_TYPES.with());
    }

    /**
     * Returns an execution with its data. Values and stack traces are empty for a caller with the monitor role.
     * The steps are read after the description, so they may be newer.
     */
    public WorkflowDetails details(String type, String key) {
        Map<?, ?> run = endpoints.value(Map.class, Operation.WORKFLOWS_EXECUTION.with(type, key));
        List<?> steps = endpoints.value(List.class, Operation.WORKFLOWS_HISTORY.with(type, key));
        Map<String, String> attributes = new TreeMap<>();
        Map<?, ?> given = field(run, "attributes", Map.class, Map.of());
        given.forEach((name, value) -> attributes.put(String.valueOf(name), String.valueOf(value)));
        List<?> unread = field(run, "unreadSignals", List.class, List.of());
        return new WorkflowDetails(
                Json.as(run, WorkflowInfo.class),
                attributes,
                Optional.ofNullable(run.get("deadline")).map(time -> Json.as(time, Instant.class)),
                text(run.get("input")),
                text(run.get("result")),
                field(run, "stackTrace", String.class, ""),
                steps.stream().map(step -> step((Map<?, ?>) step)).toList(),
                unread.stream().map(signal -> unread((Map<?, ?>) signal)).toList(),
                texts(field(run, "published", Map.class, Map.of())),
                field(run, "retries", Long.class, 0L).intValue());
    }

    private static WorkflowDetails.Step step(Map<?, ?> step) {
        HistoryEntry entry = Json.as(step, HistoryEntry.class);
        List<?> failures = field(step, "failures", List.class, List.of());
        return new WorkflowDetails.Step(
                entry,
                field(step, "round", Long.class, 0L).intValue(),
                field(step, "replaced", Boolean.class, false),
                field(step, "compensation", Boolean.class, false),
                field(step, "started", Instant.class, entry.time()),
                field(step, "durationMillis", Long.class, 0L),
                field(step, "node", String.class, ""),
                field(step, "key", String.class, ""),
                text(step.get("arguments")),
                text(step.get("result")),
                text(step.get("answer")),
                text(step.get("checkpoint")),
                failures.stream()
                        .map(each -> Json.as(each, WorkflowDetails.Failure.class))
                        .toList());
    }

    private static WorkflowDetails.Signal unread(Map<?, ?> signal) {
        return new WorkflowDetails.Signal(
                field(signal, "name", String.class, ""),
                field(signal, "type", String.class, ""),
                text(signal.get("value")),
                field(signal, "request", Boolean.class, false));
    }

    /**
     * Returns a field, or {@code absent} if it is missing. A node sends only the fields that its version of Muster
     * knows.
     */
    private static <T> T field(Map<?, ?> object, String name, Class<T> type, T absent) {
        Object value = object.get(name);
        return value == null ? absent : Json.as(value, type);
    }

    private static String text(@Nullable Object value) {
        return value == null ? "" : Json.write(value);
    }

    private static Map<String, String> texts(Map<?, ?> values) {
        Map<String, String> texts = new TreeMap<>();
        values.forEach((name, value) -> texts.put(String.valueOf(name), text(value)));
        return texts;
    }

    /** Returns the published values of an execution by name. For the monitor role, they are empty strings. */
    public Map<String, String> published(String type, String key) {
        return texts(endpoints.value(Map.class, Operation.WORKFLOWS_PUBLISHED.with(type, key)));
    }

    /** Returns the history for {@link io.muster.service.workflow.Workflows#verify(String)}, with no value masked. */
    public String export(String type, String key) {
        return endpoints.download(Operation.WORKFLOWS_EXPORT.with(type, key));
    }

    /** Continues a failed or parked execution from its failed step. */
    public void retry(String type, String key) {
        endpoints.run(Operation.WORKFLOWS_RETRY.with(type, key));
    }

    /** Continues a failed or parked execution, and runs the steps from a slot on again. */
    public void retry(String type, String key, int slot) {
        endpoints.run(Operation.WORKFLOWS_RETRY.with(type, key, slot));
    }

    /** Like a retry from a slot, but all steps from there on get new idempotency keys. */
    public void retryAnew(String type, String key, int slot) {
        endpoints.run(Operation.WORKFLOWS_RETRY.with(type, key, slot, true));
    }

    /** Returns the recorded steps that a retry from the failed step would run again. */
    public List<RetryStep> previewRetry(String type, String key) {
        return endpoints.list(RetryStep.class, Operation.WORKFLOWS_RETRY_PREVIEW.with(type, key));
    }

    /** Returns the recorded steps that a retry from a slot would run again, with new keys for all if {@code anew}. */
    public List<RetryStep> previewRetry(String type, String key, int slot, boolean anew) {
        return endpoints.list(RetryStep.class, Operation.WORKFLOWS_RETRY_PREVIEW.with(type, key, slot, anew));
    }

    /** Runs a closed or parked execution again from the top. */
    public void restart(String type, String key) {
        endpoints.run(Operation.WORKFLOWS_RESTART.with(type, key));
    }

    /** Deletes a closed execution. */
    public void delete(String type, String key) {
        endpoints.run(Operation.WORKFLOWS_DELETE.with(type, key));
    }

    /**
     * Applies an action to all executions that a search finds, page by page. It waits if the node limits the rate of
     * changes. If the call fails, continue from the last cursor that was reported.
     *
     * @param action the action
     * @param search the filters and the size of a page
     * @param all confirms that a search without filters is meant
     * @param dryRun whether to count the executions and change nothing
     * @param onProgress gets the sums after each page
     * @return the final sums
     * @throws InterruptedException if the thread is interrupted
     */
    public WorkflowSearch.Progress applyToAll(
            WorkflowSearch.Action action,
            WorkflowSearch search,
            boolean all,
            boolean dryRun,
            Consumer<WorkflowSearch.Progress> onProgress)
            throws InterruptedException {
        return onAllPages(action.name(), search, all, dryRun, onProgress);
    }

    /**
     * Deletes all closed executions that a search finds, like {@link #applyToAll}. A search by at most a type and a
     * state also removes the matching dropped failures and skipped compensations from the list of problems. On the
     * built-in engine, a search for the state {@code FAILED} leaves the executions whose own code has thrown a
     * {@code WorkflowFailure}.
     */
    public WorkflowSearch.Progress deleteAll(
            WorkflowSearch search, boolean all, boolean dryRun, Consumer<WorkflowSearch.Progress> onProgress)
            throws InterruptedException {
        return onAllPages("DELETE", search, all, dryRun, onProgress);
    }

    private WorkflowSearch.Progress onAllPages(
            String action,
            WorkflowSearch search,
            boolean all,
            boolean dryRun,
            Consumer<WorkflowSearch.Progress> onProgress)
            throws InterruptedException {
        WorkflowSearch.Progress sum = new WorkflowSearch.Progress(0, 0, 0, List.of(), search.cursor());
        do {
            sum = sum.plus(applyToPage(
                    filter(search.withCursor(sum.cursor()), "action", action, "all", all, "dryRun", dryRun)));
            onProgress.accept(sum);
        } while (!sum.cursor().isEmpty());
        return sum;
    }

    private WorkflowSearch.Progress applyToPage(@Nullable Object[] parameters) throws InterruptedException {
        for (int waited = 0; ; waited++) {
            try {
                return endpoints.value(WorkflowSearch.Progress.class, Operation.WORKFLOWS_APPLY.named(parameters));
            } catch (ManagementException e) {
                if (e.status() != 429 || e.outcome() != Outcome.DEFINITE || waited == THROTTLED_SECONDS_MAX) {
                    throw e;
                }
                Thread.sleep(Duration.ofSeconds(1));
            }
        }
    }

    /**
     * Starts an execution. With a signal, it sends that to an open execution instead, if there is one.
     *
     * @param type the name of the workflow
     * @param key the key
     * @param input the input as JSON, or null for a workflow without one
     * @param options the options of a new execution
     * @param signal the signal, or null
     * @return the execution
     */
    public Started start(
            String type, String key, @Nullable String input, StartOptions options, @Nullable Message signal) {
        List<@Nullable Object> parameters = startParameters(input, options);
        if (signal == null) {
            add(parameters, "type", type, "key", key);
        } else {
            add(parameters, message(type, key, "signal", signal));
        }
        return endpoints.value(Started.class, Operation.WORKFLOWS_START.named(parameters.toArray()));
    }

    /**
     * Returns the parameters of a start. It omits options with default values, because a node refuses the parameters
     * that its version of Muster does not know.
     */
    static List<@Nullable Object> startParameters(@Nullable String input, StartOptions options) {
        String deadline = options.deadline()
                .map(Instant::toString)
                .or(() -> options.timeLimit().map(limit -> limit.toMillis() + "ms"))
                .orElse(null);
        List<@Nullable Object> parameters = new ArrayList<>();
        add(parameters, "input", input == null ? null : new OperationSender.Value(input));
        add(parameters, "delay", options.delay().toMillis() + "ms", "deadline", deadline);
        add(
                parameters,
                "attribute",
                pairs(options.attributes()),
                "startAt",
                options.startAt().orElse(null));
        add(parameters, "ifClosed", options.ifClosed() == StartOptions.IfClosed.KEEP ? null : options.ifClosed());
        add(parameters, "queue", options.queue().isEmpty() ? null : options.queue());
        add(parameters, "queueKey", options.queueKey().isEmpty() ? null : options.queueKey());
        add(parameters, "priority", options.priority() == 0 ? null : options.priority());
        return parameters;
    }

    /** Sends a signal. */
    public void signal(String type, String key, Message signal) {
        endpoints.run(Operation.WORKFLOWS_SIGNAL.named(message(type, key, "name", signal)));
    }

    /**
     * Sends a request, and waits for the answer as long as this client's timeout allows.
     *
     * @param type the name of the workflow
     * @param key the key
     * @param request the request
     * @return the answer as JSON
     * @throws ManagementException with MUSTER-0964 if the workflow refuses, or MUSTER-0965 if it has not answered yet
     */
    public String request(String type, String key, Message request) {
        return Json.write(endpoints
                .value(Map.class, Operation.WORKFLOWS_REQUEST.named(message(type, key, "name", request)))
                .get("answer"));
    }

    private static @Nullable Object[] message(String type, String key, String nameParameter, Message message) {
        List<@Nullable Object> parameters = new ArrayList<>();
        add(parameters, "type", type, "key", key, nameParameter, message.name());
        add(parameters, "value", new OperationSender.Value(message.json()), "valueType", message.valueType());
        add(parameters, "idempotencyKey", message.idempotencyKey());
        return parameters.toArray();
    }

    static @Nullable Object[] filter(WorkflowSearch search, Object... more) {
        List<@Nullable Object> parameters = new ArrayList<>(List.of(more));
        add(parameters, "type", search.type(), "state", search.state(), "attribute", pairs(search.attributes()));
        add(parameters, "since", search.since(), "before", search.before());
        add(parameters, "after", search.cursor(), "limit", search.limit());
        return parameters.toArray();
    }

    static void add(List<@Nullable Object> parameters, @Nullable Object... namesAndValues) {
        parameters.addAll(Arrays.asList(namesAndValues));
    }

    private static List<String> pairs(Map<String, String> attributes) {
        return attributes.entrySet().stream()
                .map(attribute -> attribute.getKey() + "=" + attribute.getValue())
                .toList();
    }
}
