package io.muster.service.workflow.internal;

import io.muster.CallInterruptedException;
import io.muster.Host;
import io.muster.release.OpenWork;
import io.muster.service.internal.Blocking;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.PendingStarts;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.RequestRefusedException;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.StartOutcome;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowFailedException;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/** Implements {@link Workflows} on an engine: it checks names, and encodes and decodes values. */
public final class WorkflowClient implements Workflows {
    private final WorkflowCatalog catalog;
    private final WorkflowEngine engine;
    private final Starts starts;

    /** Creates the client of a node. */
    public WorkflowClient(WorkflowCatalog catalog, WorkflowEngine engine) {
        this.catalog = catalog;
        this.engine = engine;
        this.starts = new Starts(catalog, engine);
    }

    private WorkflowEngine engine() {
        WorkflowThread.forbid("Workflows");
        return engine;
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

    /** Starts a workflow or a job, with a new key for null. The caller must know that the values have its types. */
    public <O extends @Nullable Object> WorkflowHandle<O> start(
            WorkflowType type, @Nullable String key, @Nullable Object input, StartOptions options) {
        catalog.contexts().noteDirectCall(type.job() ? "enqueue" : "start");
        String name = key != null ? key : starts.newKey();
        return new Handle<>(type, name, starts.start(type, name, key == null, input, options));
    }

    @Override
    public <I extends @Nullable Object, O extends @Nullable Object> O execute(
            Class<? extends WorkflowCode<I, O>> type, String key, I input, Duration limit)
            throws InterruptedException, TimeoutException {
        Handle<O> run = (Handle<O>) this.<I, O>start(type, key, input);
        return run.created()
                ? run.joined(Blocking.during(() -> engine.awaitCreated(run.type(), key, run.runId(), limit)), limit)
                : run.join(limit);
    }

    @Override
    public <I extends @Nullable Object, O extends @Nullable Object> Map<String, StartOutcome> startAll(
            Class<? extends WorkflowCode<I, O>> type, Map<String, ? extends I> inputs, StartOptions options) {
        return starts.startAll(catalog.require(type), inputs, options);
    }

    /** Returns the handle of a workflow or a job, without checking that the execution exists. */
    public <O extends @Nullable Object> WorkflowHandle<O> handle(WorkflowType type, String key) {
        return new Handle<>(type, key, null);
    }

    /** Returns the starts that need no handle. */
    public Starts starts() {
        return starts;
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
        catalog.contexts().noteDirectCall("signal");
        WorkflowEngine target = engine();
        Names.check("workflow execution", key);
        Bytes encoded = encodeSignal(signal, value, idempotencyKey);
        var first = new WorkflowEngine.Message(signal, encoded, Objects.requireNonNullElse(idempotencyKey, ""));
        return new Handle<>(
                workflow, key, target.start(workflow, key, workflow.encodeInput(input), starts.launch(options, first)));
    }

    /** Sends an encoded signal, once for each idempotency key. */
    public void deliverSignal(String type, String key, String name, Bytes value, String idempotencyKey) {
        engine().signal(type, key, name, value, idempotencyKey);
    }

    /** Checks and encodes a signal. It needs no quorum. */
    public Bytes encodeSignal(String name, Object value, @Nullable String idempotencyKey) {
        Names.check("signal", name);
        if (idempotencyKey != null) {
            Names.check("signal's idempotency key", idempotencyKey);
        }
        return catalog.payloads()
                .typed("signal '" + name + "'", Objects.requireNonNull(value, "the value of a signal"));
    }

    @Override
    public WorkflowPage search(WorkflowSearch search) {
        return engine().search(search);
    }

    @Override
    public List<WorkflowSearch.Count> counts() {
        Map<String, Map<WorkflowState, Long>> sums = new TreeMap<>();
        for (WorkflowSearch.Count count : engine().counts()) {
            sums.computeIfAbsent(count.type(), type -> new EnumMap<>(WorkflowState.class))
                    .merge(count.state(), count.count(), Long::sum);
        }
        List<WorkflowSearch.Count> counts = new ArrayList<>();
        sums.forEach((type, states) ->
                states.forEach((state, sum) -> counts.add(new WorkflowSearch.Count(type, state, sum))));
        return counts;
    }

    @Override
    public WorkflowSearch.Progress applyToPage(WorkflowSearch.Action action, WorkflowSearch page, boolean dryRun) {
        return applyToPage(action, page, info -> true, dryRun);
    }

    /** Like the other {@code applyToPage}, for some of the executions on the page. */
    public WorkflowSearch.Progress applyToPage(
            WorkflowSearch.Action action, WorkflowSearch page, Predicate<WorkflowInfo> only, boolean dryRun) {
        return BulkActions.apply(engine(), action, page, only, dryRun);
    }

    @Override
    public Optional<WorkflowMismatch> verify(String history) {
        return engine().verify(history);
    }

    @Override
    public <I extends @Nullable Object> String keyOf(Class<? extends WorkflowCode<I, ?>> type, I input) {
        return HexFormat.of()
                .formatHex(
                        Payloads.sha256(catalog.require(type).encodeInput(input).array()));
    }

    @Override
    public <O extends @Nullable Object> WorkflowHandle<O> handle(Class<? extends WorkflowCode<?, O>> type, String key) {
        return new Handle<>(catalog.require(type), key, null);
    }

    @Override
    public WorkflowExecution execution(String type, String key) {
        return new Execution(Names.check("workflow", type), key);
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
        return engine.unready();
    }

    /** Returns the calls that take their values as JSON. */
    public JsonCalls json() {
        return new JsonCalls(catalog, this);
    }

    String requestAsJson(
            String type, String key, String name, Object value, @Nullable String idempotencyKey, Duration limit)
            throws InterruptedException, TimeoutException {
        Bytes answer = new Execution(type, key).ask(name, value, idempotencyKey, limit);
        return new ValueText(catalog, engine.sensitiveFields(type, key)).typed(answer);
    }

    private class Execution implements WorkflowExecution {
        private final String type;
        private final String key;

        Execution(String type, String key) {
            this.type = type;
            this.key = Names.check("workflow execution", key);
        }

        @Override
        public String type() {
            return type;
        }

        @Override
        public String key() {
            return key;
        }

        @Override
        public Optional<WorkflowInfo> find() {
            return engine().find(type, key).map(WorkflowEngine.Snapshot::info);
        }

        @Override
        public WorkflowInfo describe() {
            return find().orElseThrow(() -> Refusals.unknown(type, key));
        }

        @Override
        public List<HistoryEntry> history() {
            return engine().history(type, key);
        }

        @Override
        public WorkflowInfo await(Duration limit) throws InterruptedException {
            WorkflowEngine target = engine();
            return startWait()
                    .run(limit, left -> target.await(type, key, left), StartWait::notYet)
                    .info();
        }

        StartWait startWait() {
            PendingStarts pending = started() ? null : catalog.contexts().pendingStarts();
            return new StartWait(catalog.monitor().host(), pending, type, key);
        }

        /** Returns whether a direct start has returned this object. */
        boolean started() {
            return false;
        }

        @Override
        public void signal(String name, Object value, @Nullable String idempotencyKey) {
            catalog.contexts().noteDirectCall("signal");
            engine().signal(type, key, name, encodeSignal(name, value, idempotencyKey), idempotencyKey);
        }

        @Override
        public <R> R request(
                String name, Object value, Class<R> answerType, @Nullable String idempotencyKey, Duration limit)
                throws InterruptedException, TimeoutException {
            return catalog.payloads()
                    .checked("the answer to '" + name + "'", answerType, ask(name, value, idempotencyKey, limit));
        }

        Bytes ask(String name, Object value, @Nullable String idempotencyKey, Duration limit)
                throws InterruptedException, TimeoutException {
            WorkflowEngine target = engine();
            String id =
                    idempotencyKey != null ? idempotencyKey : catalog.monitor().newId();
            Bytes encoded = Payloads.Signal.of(encodeSignal(name, value, idempotencyKey))
                    .asRequest(id);
            Optional<WorkflowEngine.Answer> found = startWait()
                    .run(
                            limit,
                            left -> Optional.ofNullable(
                                    target.request(type, key, new WorkflowEngine.Message(name, encoded, id), left)),
                            TimeoutException::new);
            WorkflowEngine.Answer answer =
                    found.orElseThrow(() -> new TimeoutException(this + " has not answered the request '" + name
                            + "' within " + limit + ". The request stays: repeat the call only with the same key"));
            if (answer.refusal() != null) {
                throw new RequestRefusedException(answer.refusal());
            }
            return answer.value();
        }

        @Override
        public <T> Optional<T> published(String name, Class<T> valueType) {
            try {
                return awaitPublished(name, valueType, value -> true, Duration.ZERO);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CallInterruptedException("a read", null);
            }
        }

        @Override
        public <T> Optional<T> awaitPublished(
                String name, Class<T> valueType, Predicate<? super T> condition, Duration limit)
                throws InterruptedException {
            WorkflowEngine target = engine();
            Names.check("published value", name);
            Host host = catalog.monitor().host();
            long deadline = Waits.deadline(host, limit);
            for (Bytes known = null; ; ) {
                Bytes seen = known;
                WorkflowEngine.Published found = startWait()
                        .run(
                                Waits.left(host, deadline),
                                left -> target.published(type, key, name, seen, left),
                                StartWait::notYet);
                known = found.value();
                Optional<T> value = Optional.ofNullable(known)
                        .map(bytes ->
                                catalog.payloads().checked("the published value '" + name + "'", valueType, bytes))
                        .filter(condition);
                if (value.isPresent()
                        || found.closed()
                        || !Waits.left(host, deadline).isPositive()) {
                    return value;
                }
            }
        }

        @Override
        public WorkflowDetails details() {
            return engine().details(type, key);
        }

        @Override
        public String export() {
            return engine().export(type, key);
        }

        @Override
        public void retry() {
            repairable().retry(type, key, -1, false);
        }

        @Override
        public void retry(int slot) {
            repairable().retry(type, key, checked(slot), false);
        }

        @Override
        public void retryAnew(int slot) {
            repairable().retry(type, key, checked(slot), true);
        }

        @Override
        public List<RetryStep> previewRetry() {
            return repairable().previewRetry(type, key, -1, false);
        }

        @Override
        public List<RetryStep> previewRetry(int slot, boolean anew) {
            return repairable().previewRetry(type, key, checked(slot), anew);
        }

        private static int checked(int slot) {
            if (slot < 0) {
                throw new IllegalArgumentException("a retry from slot " + slot + ": use a slot of the history");
            }
            return slot;
        }

        /** Returns the engine, unless this execution is a failed child. */
        private WorkflowEngine repairable() {
            if (engine().find(type, key)
                    .filter(found -> BulkActions.isFailedChild(found.info()))
                    .isPresent()) {
                throw Refusals.unfit(
                        type,
                        key,
                        "is a failed child, which continues when its parent is retried: retry its"
                                + " parent, or restart it if the parent has handled the failure");
            }
            return engine();
        }

        @Override
        public void restart() {
            engine().restart(type, key);
        }

        @Override
        public void delete() {
            engine().delete(type, key);
        }

        @Override
        public void cancel() {
            engine().cancel(type, key);
        }

        @Override
        public void terminate(String reason) {
            engine().terminate(type, key, reason.isBlank() ? "terminated" : Names.shown(reason, Fault.TEXT_MAX));
        }

        @Override
        public void resume() {
            engine().resume(type, key);
        }

        @Override
        public String toString() {
            return "workflow " + type + "/" + key;
        }
    }

    private final class Handle<O extends @Nullable Object> extends Execution implements WorkflowHandle<O> {
        private final WorkflowType workflow;
        private final WorkflowEngine.@Nullable Launched launched;

        Handle(WorkflowType workflow, String key, WorkflowEngine.@Nullable Launched launched) {
            super(workflow.name(), key);
            this.workflow = workflow;
            this.launched = launched;
        }

        @Override
        public String runId() {
            return launched != null ? launched.runId() : describe().runId();
        }

        @Override
        boolean started() {
            return launched != null;
        }

        @Override
        public boolean created() {
            return launched != null && launched.created();
        }

        @Override
        public Optional<@NonNull O> poll() {
            var found = engine().find(type(), key()).orElseThrow(() -> Refusals.unknown(type(), key()));
            return found.info().state().closed() ? Optional.ofNullable(result(found)) : Optional.empty();
        }

        @Override
        public O join(Duration limit) throws InterruptedException, TimeoutException {
            WorkflowEngine target = engine();
            return joined(
                    startWait().run(limit, left -> target.await(type(), key(), left), TimeoutException::new), limit);
        }

        private O joined(WorkflowEngine.Snapshot found, Duration limit) throws TimeoutException {
            WorkflowInfo info = found.info();
            if (!info.state().closed()) {
                String cause = info.state() == WorkflowState.PARKED ? info.failure() : info.waitingFor();
                throw new TimeoutException(
                        this + " is still " + info.state() + " after " + limit + (cause.isEmpty() ? "" : ": " + cause));
            }
            return result(found);
        }

        @SuppressWarnings({"unchecked", "NullAway"}) // decoded by the codec of O, which decides about null
        private O result(WorkflowEngine.Snapshot closed) {
            if (closed.info().state() != WorkflowState.COMPLETED) {
                Fault fault = closed.fault();
                throw new WorkflowFailedException(closed.info(), fault == null ? null : fault.recorded());
            }
            if (closed.evicted()) {
                throw Refusals.evicted(closed.info());
            }
            return (O) workflow.result(closed.result());
        }
    }
}
