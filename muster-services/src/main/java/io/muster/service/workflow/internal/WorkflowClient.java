package io.muster.service.workflow.internal;

import io.muster.CommandTimeoutException;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.release.OpenWork;
import io.muster.service.internal.AppliedCallException;
import io.muster.service.internal.Blocking;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.ServiceModule;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.WriteOutcomes;
import io.muster.service.internal.WriteScope;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.StartOutcome;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.ExecutionClient.Handle;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link Workflows} on an engine: it checks names, and encodes and decodes values. */
public final class WorkflowClient implements Workflows {
    private final WorkflowCatalog catalog;
    private volatile @Nullable Started started;

    private record Started(WorkflowEngine engine, Starts starts) {}

    /** Creates the client of a node. Only writes can use it before {@link #attach}. */
    public WorkflowClient(WorkflowCatalog catalog) {
        this.catalog = catalog;
    }

    /** Sets the engine of the started node. */
    public void attach(WorkflowEngine engine) {
        started = new Started(engine, new Starts(catalog, engine));
    }

    private Started started() {
        return ServiceModule.started(started);
    }

    WorkflowCatalog catalog() {
        return catalog;
    }

    WorkflowEngine engine() {
        WorkflowThread.forbid("Workflows");
        return started().engine();
    }

    @Override
    public <I extends @Nullable Object, O extends @Nullable Object> WorkflowHandle<O> start(
            Class<? extends WorkflowCode<I, O>> type, String key, I input) {
        return start(type, key, input, StartOptions.DEFAULT);
    }

    @Override
    public <I extends @Nullable Object, O extends @Nullable Object> WorkflowHandle<O> start(
            Class<? extends WorkflowCode<I, O>> type, String key, I input, StartOptions options) {
        return start(catalog.require(type), Names.check("workflow execution", key), input, options);
    }

    /** Starts a workflow or a job. A null key is generated. The caller must ensure the input and result types. */
    public <O extends @Nullable Object> WorkflowHandle<O> start(
            WorkflowType type, @Nullable String key, @Nullable Object input, StartOptions options) {
        WriteScope write = WriteScope.current();
        if (write != null) {
            return handleOf(type, RequestedStart.addTo(write, type, key, input, options, false));
        }
        Starts starts = starts();
        catalog.contexts().transactions().check(type.job() ? "enqueue" : "start");
        if (key != null && !Starts.replaces(options.ifClosed())) {
            return new Handle<>(this, type, key, starts.start(type, key, false, input, options, null));
        }
        return RequestKey.write("the start of " + type.name() + (key == null ? "" : "/" + key), null, once -> {
            // A repetition must reach the same shard.
            String name = key != null ? key : once == null ? starts.newKey() : hashed(once);
            return new Handle<O>(
                    this,
                    type,
                    name,
                    starts.start(type, name, key == null, input, options, scoped(once, type, name)),
                    type.job() && options.ifClosed() == StartOptions.IfClosed.REPLACE);
        });
    }

    private static String hashed(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Limits a request's key to the starts of one execution, so that a result under it belongs to that execution. */
    private static @Nullable String scoped(@Nullable String once, WorkflowType type, String key) {
        return once == null ? null : hashed(once + "\0" + type.name() + "\0" + key);
    }

    /** Replaces the job that has a key, or enqueues it. The caller must ensure the type of the argument. */
    public WorkflowHandle<@Nullable Void> reschedule(
            WorkflowType job, String key, @Nullable Object argument, StartOptions options) {
        Names.check("job", key);
        StartOptions replacing = Objects.requireNonNull(options, "options").withIfClosed(StartOptions.IfClosed.REPLACE);
        WriteScope write = WriteScope.current();
        if (write != null) {
            return this.<@Nullable Void>handleOf(job, RequestedStart.addTo(write, job, key, argument, replacing, true));
        }
        catalog.contexts().transactions().check("reschedule");
        StoredStart start = starts().prepare(job, argument, replacing);
        // A start that an earlier write has requested must not arrive after this call.
        new ExecutionClient(this, job.name(), key).awaitArrival(true);
        WorkflowEngine.Launched launched = RequestKey.write("the start of " + job.name() + "/" + key, null, request -> {
            String once = scoped(request, job, key);
            return starts().once(job, key, start.input(), once, () -> engine().reschedule(key, start, once));
        });
        return new Handle<@Nullable Void>(this, job, key, launched);
    }

    private <O extends @Nullable Object> WorkflowHandle<O> handleOf(WorkflowType type, RequestedStart requested) {
        var launched = new WorkflowEngine.Launched(requested.runId().toString(), false, null);
        return new Handle<>(this, type, requested.key(), launched);
    }

    @Override
    public <I extends @Nullable Object, O extends @Nullable Object> O execute(
            Class<? extends WorkflowCode<I, O>> type, String key, I input, Duration limit)
            throws InterruptedException, TimeoutException {
        Handle<O> run = (Handle<O>) this.<I, O>start(type, key, input);
        catalog.contexts().gate().beforeWait();
        if (!run.created()) {
            return run.join(limit);
        }
        try {
            return run.joined(Blocking.during(() -> run.awaitCreated(limit)), limit);
        } catch (MusterException e) {
            if (e.outcome() != Outcome.DEFINITE) {
                throw e;
            }
            if (e instanceof ServiceException refusal && (!e.retryable() || e instanceof Unreadable)) {
                throw new AppliedCallException(run + " was started", refusal);
            }
            throw new CommandTimeoutException(
                    run + " was started, so repeat the call only with the same key: " + e.getMessage(), null);
        }
    }

    @Override
    public <I extends @Nullable Object, O extends @Nullable Object> Map<String, StartOutcome> startAll(
            Class<? extends WorkflowCode<I, O>> type, Map<String, ? extends I> inputs, StartOptions options) {
        return starts().startAll(catalog.require(type), inputs, options);
    }

    /** Returns the handle of a workflow or a job, without checking that the execution exists. */
    public <O extends @Nullable Object> WorkflowHandle<O> handle(WorkflowType type, String key) {
        return new Handle<>(this, type, key, null);
    }

    /** Returns the object that starts executions in bulk, or encodes a start for a schedule or the outbox. */
    public Starts starts() {
        return started().starts();
    }

    @Override
    public <I extends @Nullable Object, O extends @Nullable Object> WorkflowHandle<O> signalWithStart(
            Class<? extends WorkflowCode<I, O>> type,
            String key,
            I input,
            String signal,
            Object value,
            @Nullable String idempotencyKey,
            StartOptions options) {
        WorkflowType workflow = catalog.require(type);
        catalog.contexts().transactions().check("signalWithStart");
        WorkflowEngine target = engine();
        Names.check("workflow execution", key);
        Bytes encoded = encodeSignal(signal, value, idempotencyKey);
        Bytes first = workflow.encodeInput(input);
        WorkflowEngine.Launched launched =
                RequestKey.write("the signal '" + signal + "' to " + key, idempotencyKey, once -> {
                    var message = new WorkflowEngine.Message(signal, encoded, Objects.requireNonNullElse(once, ""));
                    return target.start(workflow, key, first, starts().launch(options, message));
                });
        return new Handle<>(this, workflow, key, launched);
    }

    /** Sends an encoded signal, once for each idempotency key. */
    public void deliverSignal(String type, String key, String name, Bytes value, String idempotencyKey) {
        engine().execution(type, key).signal(name, value, idempotencyKey);
    }

    /** Checks and encodes a signal. It needs no quorum. */
    public Bytes encodeSignal(String name, Object value, @Nullable String idempotencyKey) {
        Names.check("signal", name);
        if (idempotencyKey != null) {
            Names.check("signal's idempotency key", idempotencyKey);
        }
        return catalog.payloads().signal(name, Objects.requireNonNull(value, "the value of a signal"));
    }

    @Override
    public WorkflowPage search(WorkflowSearch search) {
        return engine().search(search);
    }

    @Override
    public List<WorkflowSearch.Count> counts() {
        Map<String, Map<WorkflowState, Long>> sums = new TreeMap<>();
        for (WorkflowSearch.Count count : engine().counts()) {
            sums.computeIfAbsent(count.type(), _ -> new EnumMap<>(WorkflowState.class))
                    .merge(count.state(), count.count(), Long::sum);
        }
        List<WorkflowSearch.Count> counts = new ArrayList<>();
        sums.forEach((type, states) ->
                states.forEach((state, sum) -> counts.add(new WorkflowSearch.Count(type, state, sum))));
        return counts;
    }

    @Override
    public WorkflowSearch.Progress applyToPage(WorkflowSearch.Action action, WorkflowSearch page, boolean dryRun) {
        return applyToPage(action, () -> search(page), _ -> page, dryRun).progress();
    }

    /** Applies an action to a page. {@code scope} gives the search that selects the ancestors to cancel first. */
    public BulkActions.Result applyToPage(
            WorkflowSearch.Action action,
            Supplier<WorkflowPage> page,
            Function<WorkflowInfo, WorkflowSearch> scope,
            boolean dryRun) {
        if (!dryRun) {
            RequestKey.refuse("an action on the results of a search");
            return WriteOutcomes.record(() -> BulkActions.apply(engine(), action, page.get(), scope, false));
        }
        return BulkActions.apply(engine(), action, page.get(), scope, true);
    }

    /** Returns whether the engine of an execution can retry it from a step, and export its history. */
    public boolean hasJournal(WorkflowInfo info) {
        return engine().execution(info.type(), info.key()).hasJournal();
    }

    @Override
    public Optional<WorkflowMismatch> verify(String history) {
        return engine().verify(history);
    }

    @Override
    public <I extends @Nullable Object> String keyOf(Class<? extends WorkflowCode<I, ?>> type, I input) {
        return HexFormat.of()
                .formatHex(Bytes.sha256(catalog.require(type).encodeInput(input).array()));
    }

    @Override
    public <O extends @Nullable Object> WorkflowHandle<O> handle(Class<? extends WorkflowCode<?, O>> type, String key) {
        return new Handle<>(this, catalog.require(type), key, null);
    }

    @Override
    public WorkflowExecution execution(String type, String key) {
        return new ExecutionClient(this, Names.check("workflow", type), key);
    }

    /** Like {@link #execution}, for one run. Its calls cannot reach a later start that has taken the key. */
    public WorkflowExecution run(String type, String key, String runId) {
        String first =
                engine().firstRunIdOf(Names.check("workflow", type), Names.check("workflow execution", key), runId);
        return new ExecutionClient(this, type, key) {
            @Override
            String firstRunId() {
                return first;
            }
        };
    }

    @Override
    public WorkflowPage list(WorkflowQuery query) {
        return engine().list(query);
    }

    @Override
    public List<WorkflowMismatch> verify() {
        return engine().verify();
    }

    /** Replays the open executions that this node's replicas hold, without effects and without a leader. */
    public void replayLocally(OpenWork.Listener listener) {
        engine().replayLocally(listener);
    }

    @Override
    public Optional<String> unready() {
        // Before the start, no engine has added its check.
        var _ = started();
        return catalog.checks().ofWorkflows();
    }

    /** Returns an object that starts and signals executions with values given as JSON. */
    public JsonCalls json() {
        return new JsonCalls(catalog, this);
    }

    String requestAsJson(
            WorkflowExecution target, String name, Object value, @Nullable String idempotencyKey, Duration limit)
            throws InterruptedException, TimeoutException {
        Bytes answer = ((ExecutionClient) target).ask(name, value, idempotencyKey, limit);
        StoredExecution stored = engine().execution(target.type(), target.key());
        return new ValueText(catalog, stored.sensitiveFields()).typed(answer);
    }
}
