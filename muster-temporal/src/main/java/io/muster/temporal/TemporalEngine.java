package io.muster.temporal;

import io.grpc.StatusRuntimeException;
import io.muster.Host;
import io.muster.IdempotencyConflictException;
import io.muster.ServiceException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Pages;
import io.muster.service.workflow.internal.Refusals;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Temporal as callers see it. */
final class TemporalEngine implements WorkflowEngine {
    private static final Duration LONGEST_POLL = Duration.ofSeconds(20);
    private static final int STARTS_MAX = 10;
    private static final Duration BETWEEN_POLLS = Duration.ofMillis(100);

    private final Host host;
    private final Server server;
    private final Executions executions;
    private final Workers workers;
    private final WorkflowCatalog catalog;
    private final Starter starter;

    TemporalEngine(Host host, Server server, Executions executions, Workers workers, WorkflowCatalog catalog) {
        this.catalog = catalog;
        this.starter = new Starter(host, server, executions);
        this.host = host;
        this.server = server;
        this.executions = executions;
        this.workers = workers;
    }

    private Executions.Found require(String type, String key) {
        return executions.find(type, key).orElseThrow(() -> Refusals.unknown(type, key));
    }

    private Executions.Found requireOpen(String type, String key) {
        Executions.Found found = require(type, key);
        if (found.state().closed()) {
            throw Refusals.closed(type, key);
        }
        return found;
    }

    @Override
    public Launched start(WorkflowType type, String key, Bytes input, Launch launch) {
        Message signal = launch.signal();
        for (int attempt = 1; ; attempt++) {
            Launched launched = starter.start(type, key, input, launch);
            String id = signal == null ? "" : signal.idempotencyKey();
            if (signal == null || launched.created()) {
                return launched;
            }
            try {
                signal(type.name(), key, signal.name(), signal.value(), id.isEmpty() ? null : id);
                return launched;
            } catch (ServiceException e) {
                // The execution has closed since the start found it, so the rule for a closed one applies.
                if (e.reason() != ServiceException.Reason.CLOSED || attempt == STARTS_MAX) {
                    throw e;
                }
            }
        }
    }

    @Override
    public Optional<Started> started(String type, String key) {
        return executions.find(type, key).flatMap(found -> executions
                .firstInput(found)
                .map(input -> new Started(found.origin().runId(), input)));
    }

    @Override
    public Optional<Snapshot> find(String type, String key) {
        return executions.find(type, key).map(Executions.Found::snapshot);
    }

    @Override
    public Snapshot await(String type, String key, Duration limit) throws InterruptedException {
        long deadline = Waits.deadline(host, limit);
        while (true) {
            Executions.Found found = require(type, key);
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
    public List<HistoryEntry> history(String type, String key) {
        return new HistoryDetails(executions.events(require(type, key).run()), new ValueText(catalog, List.of()))
                .entries();
    }

    @Override
    public WorkflowDetails details(String type, String key) {
        Executions.Found found = require(type, key);
        if (catalog.workflow(type) == null) {
            // Temporal has no record of which fields are sensitive.
            throw Refusals.unsupported("showing values on a node that lacks the workflow");
        }
        return new HistoryDetails(executions.events(found.run()), new ValueText(catalog, List.of())).build(found);
    }

    @Override
    public Published published(String type, String key, String name, @Nullable Bytes known, Duration limit)
            throws InterruptedException {
        Executions.Found found = poll(
                type,
                key,
                limit,
                now -> !Objects.equals(known, now.told().published().get(name)));
        return new Published(found.told().published().get(name), found.state().closed());
    }

    @Override
    public @Nullable Answer request(String type, String key, Message request, Duration limit)
            throws InterruptedException {
        String id = request.idempotencyKey();
        if (require(type, key).told().answer(id) == null) {
            signal(type, key, request.name(), request.value(), "\0" + id);
        }
        Executions.Found found = poll(type, key, limit, now -> now.told().answer(id) != null);
        Answer answer = found.told().answer(id);
        if (answer == null && found.state().closed()) {
            throw Refusals.unanswered(type, key, request.name());
        }
        return answer;
    }

    /** Returns an execution once it meets a condition or is closed, or at the limit. */
    private Executions.Found poll(String type, String key, Duration limit, Predicate<Executions.Found> condition)
            throws InterruptedException {
        long deadline = Waits.deadline(host, limit);
        while (true) {
            Executions.Found found = require(type, key);
            Duration left = Waits.left(host, deadline);
            if (found.state().closed() || condition.test(found) || !left.isPositive()) {
                return found;
            }
            host.sleep(Waits.min(BETWEEN_POLLS, left));
        }
    }

    @Override
    public void retry(String type, String key, int slot, boolean anew) {
        var unused = previewRetry(type, key, slot, anew);
        resume(type, key);
    }

    /** A resumption keeps all results and keys. */
    @Override
    public List<RetryStep> previewRetry(String type, String key, int slot, boolean anew) {
        if (slot >= 0 || require(type, key).state() != WorkflowState.PARKED) {
            throw Refusals.unsupported("a retry from a step");
        }
        return List.of();
    }

    private Executions.Found requireClosed(String type, String key, String verb) {
        Executions.Found found = require(type, key);
        if (!found.state().closed()) {
            throw Refusals.unfit(type, key, "is open: cancel or terminate it before you " + verb + " it");
        }
        return found;
    }

    @Override
    public void restart(String type, String key) {
        Executions.Found found = requireClosed(type, key, "restart");
        WorkflowType code = catalog.workflow(type);
        starter.restart(
                found, code == null ? found.origin().version() : code.options().version());
    }

    @Override
    public void delete(String type, String key) {
        var request = DeleteWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setWorkflowExecution(requireClosed(type, key, "delete").run())
                .build();
        var unused = server.write(stub -> stub.deleteWorkflowExecution(request));
    }

    @Override
    public WorkflowPage search(WorkflowSearch search) {
        return new Searches(executions).page(search);
    }

    @Override
    public List<WorkflowSearch.Count> counts() {
        return new Searches(executions).counts();
    }

    @Override
    public void signal(String type, String key, String name, Bytes value, @Nullable String idempotencyKey) {
        String hash = idempotencyKey == null ? "" : Starter.hash(idempotencyKey);
        long nonce = idempotencyKey == null ? UUID.randomUUID().getLeastSignificantBits() : 0;
        Stored.Signal signal = new Stored.Signal(name, value, hash, nonce);
        Executions.Found found = require(type, key);
        if (!hash.isEmpty() && hash.equals(found.origin().given().firstSignalKey())) {
            return;
        }
        if (!found.state().closed() && send(request(found, Stored.SIGNAL).setInput(Stored.payloads(signal)))) {
            return;
        }
        if (idempotencyKey == null) {
            throw Refusals.closed(type, key);
        }
        // The signal itself may have ended the execution, and its sender may not have had the answer.
        Stored.Signal first = executions.events(require(type, key).run()).stream()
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

    private SignalWorkflowExecutionRequest.Builder request(Executions.Found found, String signal) {
        return SignalWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setWorkflowExecution(Executions.latest(found.run().getWorkflowId()))
                .setRequestId(UUID.randomUUID().toString())
                .setSignalName(signal);
    }

    private boolean send(SignalWorkflowExecutionRequest.Builder request) {
        return server.write(stub -> stub.signalWorkflowExecution(request.build()))
                .isPresent();
    }

    @Override
    public void cancel(String type, String key) {
        cancel(type, key, true);
    }

    /** Temporal passes on only the first request, whether an operator or a parent makes it. */
    @Override
    public void cancelOnce(WorkflowInfo info, WorkflowSearch search) {
        cancel(info.type(), info.key(), info.state() == WorkflowState.PARKED);
    }

    private void cancel(String type, String key, boolean again) {
        Executions.Found found = requireOpen(type, key);
        var request = RequestCancelWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setWorkflowExecution(Executions.latest(found.run().getWorkflowId()))
                .setRequestId(UUID.randomUUID().toString())
                .build();
        boolean accepted = (again && found.snapshot().info().cancelRequested())
                ? send(request(found, Stored.CANCEL))
                : server.write(stub -> stub.requestCancelWorkflowExecution(request))
                        .isPresent();
        if (!accepted) {
            throw Refusals.closed(type, key);
        }
    }

    @Override
    public void terminate(String type, String key, String reason) {
        Executions.Found found = requireOpen(type, key);
        var request = TerminateWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setWorkflowExecution(Executions.latest(found.run().getWorkflowId()))
                .setReason(reason)
                .build();
        if (server.write(stub -> stub.terminateWorkflowExecution(request)).isEmpty()) {
            throw Refusals.closed(type, key);
        }
    }

    @Override
    public void resume(String type, String key) {
        Executions.Found found = requireOpen(type, key);
        if (found.state() == WorkflowState.PARKED) {
            send(request(found, Stored.RESUME));
        }
    }

    @Override
    public WorkflowPage list(WorkflowQuery query) {
        Pages.Position after = Pages.after(query.cursor());
        Stream<WorkflowInfo> matches = executions.candidates(query).tailSet(after, false).stream()
                .flatMap(name -> find(name.type(), name.key()).stream())
                .map(Snapshot::info)
                .filter(info -> query.state() == null || info.state() == query.state())
                .limit(query.limit() + 1L);
        return Pages.first(matches, query.limit(), false);
    }

    @Override
    public List<WorkflowMismatch> verify() {
        return workers.verify(true);
    }

    @Override
    public Optional<String> unready() {
        return workers.unready();
    }

    @Override
    public void drain(Duration grace) {
        workers.drain(grace);
    }

    @Override
    public void stop() {
        workers.stop();
        server.close();
    }
}
