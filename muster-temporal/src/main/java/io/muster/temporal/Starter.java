package io.muster.temporal;

import com.google.protobuf.util.Durations;
import io.muster.Host;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.LogClock;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import io.temporal.api.common.v1.Memo;
import io.temporal.api.enums.v1.WorkflowIdReusePolicy;
import io.temporal.api.taskqueue.v1.TaskQueue;
import io.temporal.api.workflowservice.v1.StartWorkflowExecutionRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

/** Creates executions on Temporal. */
record Starter(Host host, Server server, Executions executions, WorkflowCatalog catalog) {
    /** Returns the form in which a run remembers an idempotency key. */
    static String hash(String idempotencyKey) {
        return HexFormat.of().formatHex(Bytes.sha256(idempotencyKey.getBytes(StandardCharsets.UTF_8)), 0, 16);
    }

    /** Starts an execution, or finds the one that keeps it from starting. It sends no signal to that one. */
    WorkflowEngine.Launched start(WorkflowType type, String key, Bytes input, WorkflowEngine.Launch launch) {
        StartOptions options = launch.options();
        WorkflowEngine.Message signal = launch.signal();
        String signalKey = signal == null || signal.idempotencyKey().isEmpty() ? "" : hash(signal.idempotencyKey());
        // The run remembers one key of its start, so that a repetition does not replace it.
        String startKey = signal != null || launch.idempotencyKey() == null
                ? signalKey
                : hash("start/" + launch.idempotencyKey());
        long deadline = options.deadline()
                .or(() -> options.timeLimit()
                        .map(limit ->
                                LogClock.timeOfDay(host).plus(options.delay()).plus(limit)))
                .map(Instant::toEpochMilli)
                .orElse(0L);
        Stored.Origin origin = origin(
                type.options().version(),
                input,
                new Stored.Given(options.attributes(), launch.context(), deadline, startKey, null));
        Stored.Start start = new Stored.Start(
                origin,
                input,
                signal == null ? List.of() : List.of(new Stored.Signal(signal.name(), signal.value(), signalKey, 0)),
                signalKey.isEmpty() ? List.of() : List.of(signalKey),
                false,
                null,
                null,
                null,
                catalog.newSecret(host));
        String name = WorkflowIds.name(type.name(), key);
        if (executions.findUnderLongId(name).isEmpty() && create(name, start, options.delay(), false)) {
            return new WorkflowEngine.Launched(origin.runId(), true, origin.runId());
        }
        Executions.Found existing =
                executions.find(type.name(), key).orElseThrow(() -> Refusals.conflict(type.name(), key));
        boolean repeated =
                !startKey.isEmpty() && startKey.equals(existing.origin().given().firstSignalKey());
        if (existing.state().closed() && !repeated) {
            StartOptions.IfClosed rule = options.ifClosed();
            if (rule == StartOptions.IfClosed.REPLACE
                    || (rule == StartOptions.IfClosed.REPLACE_UNLESS_COMPLETED
                            && existing.state() != WorkflowState.COMPLETED)) {
                if (create(name, start, options.delay(), true)) {
                    return new WorkflowEngine.Launched(origin.runId(), true, origin.runId());
                }
                existing = executions.find(type.name(), key).orElseThrow(() -> Refusals.conflict(type.name(), key));
            } else if (signal != null || rule == StartOptions.IfClosed.REFUSE) {
                throw Refusals.closed(type.name(), key);
            }
        }
        if (signal == null && !existing.origin().inputHash().equals(origin.inputHash())) {
            throw Refusals.conflict(type.name(), key);
        }
        return new WorkflowEngine.Launched(
                existing.origin().runId(), false, existing.origin().firstRunId());
    }

    void restart(Executions.Found closed, int version) {
        WorkflowInfo info = closed.snapshot().info();
        Bytes input = executions
                .firstInput(closed)
                .orElseThrow(() -> Refusals.unfit(
                        info.type(), info.key(), "no longer has its first input: delete it, and start it again"));
        Stored.Given given = closed.origin().given();
        long deadline = given.deadline() > LogClock.timeOfDay(host).toEpochMilli() ? given.deadline() : 0;
        Stored.Origin origin = origin(
                version,
                input,
                new Stored.Given(
                        given.attributes(),
                        given.context(),
                        deadline,
                        "",
                        closed.origin().firstRunId()));
        if (!create(
                WorkflowIds.name(info.type(), info.key()),
                new Stored.Start(origin, input, null, catalog.newSecret(host)),
                Duration.ZERO,
                true)) {
            throw Refusals.unfit(
                    info.type(), info.key(), "is open again: cancel or terminate it before you restart it");
        }
    }

    private static Stored.Origin origin(int version, Bytes input, Stored.Given given) {
        return new Stored.Origin(
                UUID.randomUUID().toString(), 0, version, Bytes.of(Bytes.sha256(input.array())), 0, given.stored());
    }

    /** Returns false if the name is taken. */
    private boolean create(String name, Stored.Start start, Duration delay, boolean replacesClosed) {
        Memo.Builder memo = Memo.newBuilder();
        Stored.memo(name, start.origin())
                .forEach((field, value) -> memo.putFields(field, Stored.payload((byte[]) value)));
        var request = StartWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setRequestId(start.origin().runId())
                .setWorkflowId(WorkflowIds.id(name))
                .setWorkflowType(io.temporal.api.common.v1.WorkflowType.newBuilder()
                        .setName(WorkflowIds.position(name).type()))
                .setTaskQueue(TaskQueue.newBuilder().setName(server.taskQueue()))
                .setWorkflowIdReusePolicy(
                        replacesClosed
                                ? WorkflowIdReusePolicy.WORKFLOW_ID_REUSE_POLICY_ALLOW_DUPLICATE
                                : WorkflowIdReusePolicy.WORKFLOW_ID_REUSE_POLICY_REJECT_DUPLICATE)
                .setInput(Stored.payloads(start))
                .setMemo(memo);
        if (delay.isPositive()) {
            request.setWorkflowStartDelay(Durations.fromMillis(delay.toMillis()));
        }
        return server.write(stub -> stub.startWorkflowExecution(request.build()))
                .isPresent();
    }
}
