package io.muster.temporal;

import io.grpc.StatusRuntimeException;
import io.muster.Host;
import io.muster.IdempotencyConflictException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.StoredExecution;
import io.muster.service.workflow.internal.ValueText;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.api.workflowservice.v1.DeleteWorkflowExecutionRequest;
import io.temporal.api.workflowservice.v1.RequestCancelWorkflowExecutionRequest;
import io.temporal.api.workflowservice.v1.SignalWorkflowExecutionRequest;
import io.temporal.api.workflowservice.v1.TerminateWorkflowExecutionRequest;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The calls on one execution in Temporal. Unless {@code firstRunId} is null, they are bound to that work. */
record TemporalExecution(
        Host host,
        Server server,
        Executions executions,
        WorkflowCatalog catalog,
        Starter starter,
        String type,
        String key,
        @Nullable String firstRunId)
        implements StoredExecution {
    private static final Duration LONGEST_POLL = Duration.ofSeconds(20);
    private static final Duration BETWEEN_POLLS = Duration.ofMillis(100);
    private static final int SENDS_MAX = 100;

    @Override
    public StoredExecution boundTo(@Nullable String first) {
        return new TemporalExecution(host, server, executions, catalog, starter, type, key, first);
    }

    @Override
    public Optional<WorkflowEngine.Snapshot> find() {
        return own().map(Executions.Found::snapshot);
    }

    private Optional<Executions.Found> own() {
        Optional<Executions.Found> found = executions.find(type, key);
        if (found.isPresent() && !found.get().snapshot().belongsTo(firstRunId)) {
            throw Refusals.replaced(type, key);
        }
        return found;
    }

    @Override
    public Optional<WorkflowEngine.Started> started() {
        return executions
                .find(type, key)
                .flatMap(found -> executions
                        .firstInput(found)
                        .map(input -> new WorkflowEngine.Started(
                                found.origin().runId(), found.origin().firstRunId(), input)));
    }

    @Override
    public WorkflowEngine.Snapshot await(Duration limit) throws InterruptedException {
        long deadline = Waits.deadline(host, limit);
        while (true) {
            Executions.Found found = require();
            Duration left = Waits.left(host, deadline);
            if (found.state().closed() || !left.isPositive()) {
                return found.snapshot();
            }
            boolean ended = false;
            try {
                ended = server.stub(Waits.min(left, LONGEST_POLL))
                                .getWorkflowExecutionHistory(executions.closeEvent(found.run(), true))
                                .getHistory()
                                .getEventsCount()
                        > 0;
            } catch (StatusRuntimeException e) {
                // The next read reports a server that has gone.
                Driver.LOG.log(Level.TRACE, () -> "a wait for Temporal ended with " + e.getMessage());
            }
            host.sleep(ended ? Duration.ZERO : Waits.min(BETWEEN_POLLS, Waits.left(host, deadline)));
        }
    }

    @Override
    public List<HistoryEntry> history() {
        return new HistoryDetails(executions.events(require().run()), new ValueText(catalog, List.of())).entries();
    }

    @Override
    public void signal(String name, Bytes value, @Nullable String idempotencyKey) {
        String hash = idempotencyKey == null ? "" : Starter.hash(idempotencyKey);
        long nonce = idempotencyKey == null ? UUID.randomUUID().getLeastSignificantBits() : 0;
        Stored.Signal signal = new Stored.Signal(name, value, hash, nonce);
        Executions.Found found = require();
        if (!hash.isEmpty() && hash.equals(found.origin().given().firstSignalKey())) {
            return;
        }
        if (send(found, request(Stored.SIGNAL).setInput(Stored.payloads(signal)))) {
            return;
        }
        if (idempotencyKey == null) {
            throw Refusals.closed(type, key);
        }
        // The signal itself may have ended the execution, and its sender may not have had the answer.
        Stored.Signal first = executions.events(require().run()).stream()
                .map(HistoryEvent::getWorkflowExecutionSignaledEventAttributes)
                .filter(event -> event.getSignalName().equals(Stored.SIGNAL))
                .map(event ->
                        Stored.decode(Stored.Signal.class, event.getInput().getPayloads(0)))
                .filter(earlier -> earlier.key().equals(hash))
                .findFirst()
                .orElseThrow(() -> Refusals.closed(type, key));
        if (!first.equals(signal)) {
            throw new IdempotencyConflictException(idempotencyKey, null);
        }
    }

    @Override
    public void cancel() {
        cancel(true);
    }

    @Override
    public void terminate(String reason) {
        Executions.Found found = requireOpen();
        var request = TerminateWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setWorkflowExecution(Executions.latest(found.run().getWorkflowId()))
                .setFirstExecutionRunId(chainOf(found))
                .setReason(reason)
                .build();
        if (server.write(stub -> stub.terminateWorkflowExecution(request)).isEmpty()) {
            throw Refusals.closed(type, key);
        }
    }

    @Override
    public void resume() {
        Executions.Found found = requireOpen();
        if (found.state() == WorkflowState.PARKED) {
            send(found, request(Stored.RESUME));
        }
    }

    @Override
    public WorkflowDetails details() {
        Executions.Found found = require();
        if (catalog.workflow(type) == null) {
            // Temporal has no record of which fields are sensitive.
            throw Refusals.unsupported("showing values on a node that lacks the workflow");
        }
        return new HistoryDetails(executions.events(found.run()), new ValueText(catalog, List.of())).build(found);
    }

    @Override
    public void retry(int slot, boolean anew) {
        var _ = previewRetry(slot, anew);
        resume();
    }

    /** A resumption keeps all results and keys. */
    @Override
    public List<RetryStep> previewRetry(int slot, boolean anew) {
        if (slot >= 0 || require().state() != WorkflowState.PARKED) {
            throw Refusals.unsupported("a retry from a step");
        }
        return List.of();
    }

    /** Temporal passes on only the first request, whether an operator or a parent makes it. */
    @Override
    public void cancelOnce(WorkflowInfo info, WorkflowSearch search) {
        cancel(info.state() == WorkflowState.PARKED);
    }

    @Override
    public void restart() {
        Executions.Found found = requireClosed("restart");
        WorkflowType code = catalog.workflow(type);
        starter.restart(
                found, code == null ? found.origin().version() : code.options().version());
    }

    @Override
    public void delete() {
        var request = DeleteWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setWorkflowExecution(requireClosed("delete").run())
                .build();
        var _ = server.write(stub -> stub.deleteWorkflowExecution(request));
    }

    @Override
    public WorkflowEngine.Published published(String name, @Nullable Bytes known, Duration limit)
            throws InterruptedException {
        Executions.Found found =
                poll(limit, now -> !Objects.equals(known, now.told().published().get(name)));
        return new WorkflowEngine.Published(
                found.told().published().get(name), found.state().closed());
    }

    @Override
    public WorkflowEngine.@Nullable Answer request(WorkflowEngine.Message request, Duration limit)
            throws InterruptedException {
        String id = request.idempotencyKey();
        if (require().told().answer(id) == null) {
            signal(request.name(), request.value(), "\0" + id);
        }
        Executions.Found found = poll(limit, now -> now.told().answer(id) != null);
        WorkflowEngine.Answer answer = found.told().answer(id);
        if (answer == null && found.state().closed()) {
            throw Refusals.unanswered(type, key, request.name());
        }
        return answer;
    }

    private Executions.Found require() {
        return own().orElseThrow(() -> Refusals.unknown(type, key));
    }

    private Executions.Found requireOpen() {
        Executions.Found found = require();
        if (found.state().closed()) {
            throw Refusals.closed(type, key);
        }
        return found;
    }

    private Executions.Found requireClosed(String verb) {
        Executions.Found found = require();
        if (!found.state().closed()) {
            throw Refusals.unfit(type, key, "is open: cancel or terminate it before you " + verb + " it");
        }
        return found;
    }

    /** Returns an execution once it meets a condition or is closed, or at the limit. */
    private Executions.Found poll(Duration limit, Predicate<Executions.Found> condition) throws InterruptedException {
        long deadline = Waits.deadline(host, limit);
        while (true) {
            Executions.Found found = require();
            Duration left = Waits.left(host, deadline);
            if (found.state().closed() || condition.test(found) || !left.isPositive()) {
                return found;
            }
            host.sleep(Waits.min(BETWEEN_POLLS, left));
        }
    }

    /** Returns what makes Temporal refuse a request once another execution has the key, or the empty string. */
    private String chainOf(Executions.Found found) {
        return firstRunId == null ? "" : found.chain();
    }

    private SignalWorkflowExecutionRequest.Builder request(String signal) {
        return SignalWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setRequestId(UUID.randomUUID().toString())
                .setSignalName(signal);
    }

    /**
     * Sends a signal, and returns false if the execution has closed. A signal cannot name a chain of runs, so a bound
     * one names a run, and is sent again if that has continued as new.
     */
    private boolean send(Executions.Found first, SignalWorkflowExecutionRequest.Builder request) {
        Executions.Found found = first;
        for (int i = 0; i < SENDS_MAX; i++) {
            if (found.state().closed()) {
                return false;
            }
            request.setWorkflowExecution(
                    firstRunId == null ? Executions.latest(found.run().getWorkflowId()) : found.run());
            if (server.write(stub -> stub.signalWorkflowExecution(request.build()))
                    .isPresent()) {
                return true;
            }
            found = require();
        }
        throw new ServiceException(
                ServiceCodes.TEMPORAL_FAILED,
                ServiceException.Reason.UNAVAILABLE,
                "workflow " + type + "/" + key + " has continued as new during each of " + SENDS_MAX
                        + " attempts to signal it: retry, or get a handle by key");
    }

    private void cancel(boolean again) {
        Executions.Found found = requireOpen();
        var request = RequestCancelWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setWorkflowExecution(Executions.latest(found.run().getWorkflowId()))
                .setFirstExecutionRunId(chainOf(found))
                .setRequestId(UUID.randomUUID().toString())
                .build();
        boolean accepted = (again && found.snapshot().info().cancelRequested())
                ? send(found, request(Stored.CANCEL))
                : server.write(stub -> stub.requestCancelWorkflowExecution(request))
                        .isPresent();
        if (!accepted) {
            throw Refusals.closed(type, key);
        }
    }
}
