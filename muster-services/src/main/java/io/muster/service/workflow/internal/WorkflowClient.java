package io.muster.service.workflow.internal;

import io.muster.ServiceException;
import io.muster.service.internal.Blocking;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowFailedException;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/** Implements {@link Workflows} on an engine: it checks names, and encodes and decodes values. */
public final class WorkflowClient implements Workflows {
    private final WorkflowCatalog catalog;
    private final WorkflowEngine engine;

    /** Creates the client of a node. */
    public WorkflowClient(WorkflowCatalog catalog, WorkflowEngine engine) {
        this.catalog = catalog;
        this.engine = engine;
    }

    private WorkflowEngine engine() {
        WorkflowThread.forbid("Workflows");
        return engine;
    }

    @Override
    public <I extends @Nullable Object, O extends @Nullable Object> WorkflowHandle<O> start(
            Class<? extends WorkflowCode<I, O>> type, String key, I input) {
        WorkflowType workflow = catalog.require(type);
        WorkflowEngine target = engine();
        Names.check("workflow execution", key);
        Bytes encoded = workflow.encodeInput(input);
        try {
            return new Handle<>(workflow, key, target.start(workflow, key, encoded));
        } catch (ServiceException refused) {
            if (refused.reason() != ServiceException.Reason.CONFLICT) {
                throw refused;
            }
            // Engines compare bytes, and those of an equal input change when its class gains a field.
            return target.started(workflow.name(), key)
                    .filter(first -> workflow.sameInput(first.input(), encoded))
                    .map(first -> new Handle<O>(workflow, key, first.runId()))
                    .orElseThrow(() -> refused);
        }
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

    @Override
    public Optional<String> unready() {
        return engine.unready();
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
            return Blocking.during(() -> engine().await(type, key, limit)).info();
        }

        @Override
        public void signal(String name, Object value, @Nullable String idempotencyKey) {
            Names.check("signal", name);
            if (idempotencyKey != null) {
                Names.check("signal's idempotency key", idempotencyKey);
            }
            Bytes encoded = catalog.payloads().signal(name, Objects.requireNonNull(value, "the value of a signal"));
            engine().signal(type, key, name, encoded, idempotencyKey);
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
        private final @Nullable String runId;

        Handle(WorkflowType workflow, String key, @Nullable String runId) {
            super(workflow.name(), key);
            this.workflow = workflow;
            this.runId = runId;
        }

        @Override
        public String runId() {
            return runId != null ? runId : describe().runId();
        }

        @Override
        public Optional<@NonNull O> poll() {
            var found = engine().find(type(), key()).orElseThrow(() -> Refusals.unknown(type(), key()));
            return found.info().state().closed() ? Optional.ofNullable(result(found)) : Optional.empty();
        }

        @Override
        public O join(Duration limit) throws InterruptedException, TimeoutException {
            WorkflowEngine.Snapshot found = Blocking.during(() -> engine().await(type(), key(), limit));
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
            return (O) workflow.result(closed.result());
        }
    }
}
