package io.muster.temporal;

import io.grpc.StatusRuntimeException;
import io.muster.Host;
import io.muster.IdempotencyConflictException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Pages;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import io.temporal.api.common.v1.Memo;
import io.temporal.api.enums.v1.WorkflowIdReusePolicy;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.api.taskqueue.v1.TaskQueue;
import io.temporal.api.workflowservice.v1.RequestCancelWorkflowExecutionRequest;
import io.temporal.api.workflowservice.v1.SignalWorkflowExecutionRequest;
import io.temporal.api.workflowservice.v1.StartWorkflowExecutionRequest;
import io.temporal.api.workflowservice.v1.TerminateWorkflowExecutionRequest;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Temporal as callers see it. */
final class TemporalEngine implements WorkflowEngine {
    private static final Duration LONGEST_POLL = Duration.ofSeconds(20);
    private static final Duration BETWEEN_POLLS = Duration.ofMillis(100);

    private final Host host;
    private final Server server;
    private final Executions executions;
    private final Workers workers;

    TemporalEngine(Host host, Server server, Executions executions, Workers workers) {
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
    public String start(WorkflowType type, String key, Bytes input) {
        String name = WorkflowIds.name(type.name(), key);
        Bytes hash = Bytes.of(Payloads.sha256(input.array()));
        var origin = new Stored.Origin(
                UUID.randomUUID().toString(), 0, type.options().version(), hash, 0);
        Memo.Builder memo = Memo.newBuilder();
        Stored.memo(name, origin).forEach((field, value) -> memo.putFields(field, Stored.payload((byte[]) value)));
        var request = StartWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setRequestId(origin.runId())
                .setWorkflowId(WorkflowIds.id(name))
                .setWorkflowType(
                        io.temporal.api.common.v1.WorkflowType.newBuilder().setName(type.name()))
                .setTaskQueue(TaskQueue.newBuilder().setName(server.taskQueue()))
                .setWorkflowIdReusePolicy(WorkflowIdReusePolicy.WORKFLOW_ID_REUSE_POLICY_REJECT_DUPLICATE)
                .setInput(Stored.payloads(new Stored.Start(origin, input, null)))
                .setMemo(memo)
                .build();
        if (executions.findUnderLongId(name).isEmpty()
                && server.write(stub -> stub.startWorkflowExecution(request)).isPresent()) {
            return origin.runId();
        }
        return executions
                .find(type.name(), key)
                .map(Executions.Found::origin)
                .filter(existing -> existing.inputHash().equals(hash))
                .orElseThrow(() -> Refusals.conflict(type.name(), key))
                .runId();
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
        Map<Integer, HistoryEntry> steps = new TreeMap<>();
        for (HistoryEvent event : executions.events(require(type, key).run())) {
            Memo memo = event.getWorkflowPropertiesModifiedEventAttributes().getUpsertedMemo();
            if (memo.containsFields(Stored.CHANGES)) {
                Stored.decode(Stored.Changes.class, memo.getFieldsOrThrow(Stored.CHANGES))
                        .steps()
                        .forEach(step -> steps.put(step.slot(), step));
            }
        }
        return List.copyOf(steps.values());
    }

    @Override
    public void signal(String type, String key, String name, Bytes value, @Nullable String idempotencyKey) {
        String hash = idempotencyKey == null
                ? ""
                : HexFormat.of().formatHex(Payloads.sha256(idempotencyKey.getBytes(StandardCharsets.UTF_8)), 0, 16);
        long nonce = idempotencyKey == null ? UUID.randomUUID().getLeastSignificantBits() : 0;
        Stored.Signal signal = new Stored.Signal(name, value, hash, nonce);
        Executions.Found found = require(type, key);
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
        Executions.Found found = requireOpen(type, key);
        var request = RequestCancelWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setWorkflowExecution(Executions.latest(found.run().getWorkflowId()))
                .setRequestId(UUID.randomUUID().toString())
                .build();
        boolean accepted = found.snapshot().info().cancelRequested()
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
