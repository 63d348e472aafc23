package io.muster.service.workflow.internal;

import io.muster.Host;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.internal.Interruptions;
import io.muster.service.internal.AppliedCallException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.PendingStarts;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.WriteOutcomes;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.RequestRefusedException;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowFailedException;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/** Implements {@link WorkflowExecution} on an engine: it checks names, and encodes and decodes values. */
class ExecutionClient implements WorkflowExecution {
    private final WorkflowClient client;
    private final WorkflowCatalog catalog;
    private final String type;
    private final String key;

    ExecutionClient(WorkflowClient client, String type, String key) {
        this.client = client;
        this.catalog = client.catalog();
        this.type = type;
        this.key = Names.check("workflow execution", key);
    }

    final WorkflowEngine engine() {
        return client.engine();
    }

    private StoredExecution stored() {
        return in(engine());
    }

    final StoredExecution in(WorkflowEngine target) {
        return target.execution(type, key).boundTo(firstRunId());
    }

    /** Returns the id of the work that this handle follows, or null if it follows its key. */
    @Nullable
    String firstRunId() {
        return null;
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
        try {
            return snapshot().map(WorkflowEngine.Snapshot::info);
        } catch (ServiceException e) {
            if (e.code().equals(ServiceCodes.NO_SUCH_EXECUTION)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    final Optional<WorkflowEngine.Snapshot> snapshot() {
        Optional<WorkflowEngine.Snapshot> found = firstRunId() == null ? engine().find(type, key) : findOwn();
        if (found.isPresent() && !found.get().info().state().closed()) {
            catalog.contexts().gate().onPoll(type, key);
        }
        return found;
    }

    private Optional<WorkflowEngine.Snapshot> findOwn() {
        try {
            return stored().find();
        } catch (ServiceException gone) {
            StoredExecution successor = successor(engine(), gone);
            return successor.lastEnded().or(successor::find);
        }
    }

    final WorkflowEngine.Snapshot awaitIn(WorkflowEngine target, Duration limit) throws InterruptedException {
        long deadline = Waits.deadline(catalog.monitor().host(), limit);
        try {
            return in(target).await(limit);
        } catch (ServiceException gone) {
            StoredExecution successor = successor(target, gone);
            Optional<WorkflowEngine.Snapshot> ended = successor.lastEnded();
            return ended.isPresent()
                    ? ended.get()
                    : successor.await(Waits.left(catalog.monitor().host(), deadline));
        }
    }

    /**
     * Returns the calls on whatever has replaced a refresh, or throws the failure of a read. A refresh asks for any run
     * that begins after it, so a later run stands for one whose outcome the shard no longer has.
     */
    private StoredExecution successor(WorkflowEngine target, ServiceException failure) {
        if (!isRefresh() || !failure.code().equals(ServiceCodes.NO_SUCH_EXECUTION)) {
            throw failure;
        }
        return target.execution(type, key);
    }

    /** Returns whether this handle comes from an enqueue with {@code IfClosed.REPLACE}. */
    boolean isRefresh() {
        return false;
    }

    @Override
    public WorkflowInfo describe() {
        return snapshot().orElseThrow(() -> Refusals.unknown(type, key)).info();
    }

    @Override
    public List<HistoryEntry> history() {
        return stored().history();
    }

    @Override
    public WorkflowInfo await(Duration limit) throws InterruptedException {
        WorkflowEngine target = engine();
        return startWait()
                .run(limit, left -> awaitIn(target, left), StartWait::notYet)
                .info();
    }

    StartWait startWait() {
        catalog.contexts().gate().beforeWait();
        List<PendingStarts> pending = Stream.concat(
                        Stream.ofNullable(catalog.contexts().pendingStarts()), backlogs(false).stream())
                .toList();
        return new StartWait(catalog.monitor().host(), started() ? List.of() : pending, type, key);
    }

    /**
     * Returns the backlogs for which a call must wait. An open execution is usually reached at once, because a backlog
     * may need its end to move on.
     */
    private List<PendingStarts> backlogs(boolean evenIfOpen) {
        PendingStarts backlogs = started() ? null : catalog.contexts().writeBacklogs();
        return backlogs != null && backlogs.mayReplace(type, key) && (evenIfOpen || !isOpen())
                ? List.of(backlogs)
                : List.of();
    }

    private boolean isOpen() {
        return engine().find(type, key)
                .filter(found -> !found.info().state().closed())
                .isPresent();
    }

    /** Waits until a start that a write has requested has arrived, so that a change does not miss it. */
    final void awaitArrival(boolean evenIfOpen) {
        new StartWait(catalog.monitor().host(), backlogs(evenIfOpen), type, key).awaitArrival();
    }

    private StoredExecution arrived(boolean evenIfOpen) {
        WorkflowEngine target = engine();
        awaitArrival(evenIfOpen);
        return in(target);
    }

    /** Returns whether a start call has returned this handle, so that the execution is known to have started. */
    boolean started() {
        return false;
    }

    @Override
    public void signal(String name, Object value, @Nullable String idempotencyKey) {
        catalog.contexts().transactions().check("signal");
        WorkflowThread.forbid("Workflows");
        Bytes encoded = client.encodeSignal(name, value, idempotencyKey);
        StoredExecution target = arrived(false);
        RequestKey.write("the signal '" + name + "' to " + key, idempotencyKey, once -> {
            target.signal(name, encoded, once);
            return true;
        });
    }

    @Override
    public <R> R request(
            String name, Object value, Class<R> answerType, @Nullable String idempotencyKey, Duration limit)
            throws InterruptedException, TimeoutException {
        Bytes answer = ask(name, value, idempotencyKey, limit);
        try {
            return catalog.payloads().checked("the answer to '" + name + "'", answerType, answer);
        } catch (ServiceException unreadable) {
            throw new AppliedCallException(this + " has handled the request", unreadable);
        }
    }

    Bytes ask(String name, Object value, @Nullable String idempotencyKey, Duration limit)
            throws InterruptedException, TimeoutException {
        catalog.contexts().transactions().check("request");
        try {
            return RequestKey.<Bytes, Exception>write(
                    "the request '" + name + "' to " + key, idempotencyKey, once -> askOnce(name, value, once, limit));
        } catch (InterruptedException | TimeoutException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("a request throws no other checked exception", e);
        }
    }

    private Bytes askOnce(String name, Object value, @Nullable String idempotencyKey, Duration limit)
            throws InterruptedException, TimeoutException {
        WorkflowEngine target = engine();
        String id = idempotencyKey != null ? idempotencyKey : catalog.monitor().newId();
        Bytes encoded = Payloads.Signal.of(client.encodeSignal(name, value, idempotencyKey))
                .asRequest(id);
        Optional<WorkflowEngine.Answer> found = startWait()
                .run(
                        limit,
                        left -> Optional.ofNullable(
                                in(target).request(new WorkflowEngine.Message(name, encoded, id), left)),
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
            return awaitPublished(name, valueType, _ -> true, Duration.ZERO);
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("a read");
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
                    .run(Waits.left(host, deadline), left -> in(target).published(name, seen, left), StartWait::notYet);
            known = found.value();
            Optional<T> value = Optional.ofNullable(known)
                    .map(bytes -> catalog.payloads().checked("the published value '" + name + "'", valueType, bytes))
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
        return stored().details();
    }

    @Override
    public String export() {
        return stored().export();
    }

    @Override
    public void retry() {
        retry(-1, false);
    }

    @Override
    public void retry(int slot) {
        retry(checked(slot), false);
    }

    @Override
    public void retryAnew(int slot) {
        retry(checked(slot), true);
    }

    private void retry(int slot, boolean anew) {
        RequestKey.refuse("the retry of " + this);
        WriteOutcomes.run(() -> repairable().retry(slot, anew));
    }

    @Override
    public List<RetryStep> previewRetry() {
        return repairable().previewRetry(-1, false);
    }

    @Override
    public List<RetryStep> previewRetry(int slot, boolean anew) {
        return repairable().previewRetry(checked(slot), anew);
    }

    private static int checked(int slot) {
        if (slot < 0) {
            throw new IllegalArgumentException("a retry from slot " + slot + ": use a slot of the history");
        }
        return slot;
    }

    /** Returns the stored execution for a retry. Throws for a failed child, whose parent must be retried. */
    private StoredExecution repairable() {
        if (engine().find(type, key)
                .filter(found -> BulkActions.isFailedChild(found.info()))
                .isPresent()) {
            throw Refusals.unfit(
                    type,
                    key,
                    "is a failed child, which continues when its parent is retried: retry its"
                            + " parent, or restart it if the parent has handled the failure");
        }
        return stored();
    }

    @Override
    public void restart() {
        change("restart", stored(), StoredExecution::restart);
    }

    @Override
    public void delete() {
        change("deletion", stored(), StoredExecution::delete);
    }

    @Override
    public void cancel() {
        // A repeated start that arrives later would replace a cancelled job.
        change("cancellation", arrived(true), StoredExecution::cancel);
    }

    @Override
    public void terminate(String reason) {
        String shown = reason.isBlank() ? "terminated" : Names.shown(reason, Fault.TEXT_MAX);
        change("termination", arrived(false), execution -> execution.terminate(shown));
    }

    @Override
    public void resume() {
        change("resumption", stored(), StoredExecution::resume);
    }

    private void change(String action, StoredExecution execution, Consumer<StoredExecution> call) {
        String name = "the " + action + " of " + this;
        if (!execution.takesRequestKey()) {
            RequestKey.refuse(name);
        }
        RequestKey.write(name, () -> {
            call.accept(execution);
            return true;
        });
    }

    @Override
    public String toString() {
        return "workflow " + type + "/" + key;
    }

    /** An execution whose code this node has, so that it can decode the result. */
    static final class Handle<O extends @Nullable Object> extends ExecutionClient implements WorkflowHandle<O> {
        private final WorkflowType workflow;
        private final WorkflowEngine.@Nullable Launched launched;

        private final boolean refresh;

        Handle(WorkflowClient client, WorkflowType workflow, String key, WorkflowEngine.@Nullable Launched launched) {
            this(client, workflow, key, launched, false);
        }

        Handle(
                WorkflowClient client,
                WorkflowType workflow,
                String key,
                WorkflowEngine.@Nullable Launched launched,
                boolean refresh) {
            super(client, workflow.name(), key);
            this.refresh = refresh;
            this.workflow = workflow;
            this.launched = launched;
        }

        @Override
        public String runId() {
            return launched != null ? launched.runId() : describe().runId();
        }

        @Override
        @Nullable
        String firstRunId() {
            return launched == null ? null : launched.firstRunId();
        }

        WorkflowEngine.Snapshot awaitCreated(Duration limit) throws InterruptedException {
            return engine().awaitCreated(type(), key(), Objects.requireNonNull(launched), limit);
        }

        @Override
        boolean isRefresh() {
            return refresh;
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
            var found = snapshot().orElseThrow(() -> Refusals.unknown(type(), key()));
            return found.info().state().closed() ? Optional.ofNullable(result(found)) : Optional.empty();
        }

        @Override
        public O join(Duration limit) throws InterruptedException, TimeoutException {
            WorkflowEngine target = engine();
            return joined(startWait().run(limit, left -> awaitIn(target, left), TimeoutException::new), limit);
        }

        O joined(WorkflowEngine.Snapshot found, Duration limit) throws TimeoutException {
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
