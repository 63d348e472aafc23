package io.muster.temporal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.RecordedArguments;
import io.muster.service.workflow.internal.RunRandom;
import io.muster.service.workflow.internal.WorkflowType;
import io.temporal.activity.ActivityOptions;
import io.temporal.api.enums.v1.ParentClosePolicy;
import io.temporal.api.enums.v1.WorkflowIdReusePolicy;
import io.temporal.common.RetryOptions;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.CanceledFailure;
import io.temporal.failure.TerminatedFailure;
import io.temporal.workflow.ChildWorkflowOptions;
import io.temporal.workflow.Workflow;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Asks Temporal for the attempts and the children of one run. The SDK shows a replay only their outcomes, so each
 * request carries the recorded arguments, and its outcome repeats them.
 */
final class Requests {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    private final WorkflowType caller;
    private final Stored.Origin origin;
    private final @Nullable Bytes secret;
    private final String key;
    private final WorkflowTasks tasks;

    Requests(WorkflowType caller, Stored.Start start, String key, WorkflowTasks tasks) {
        this.caller = caller;
        this.origin = start.origin();
        this.secret = start.secret();
        this.key = key;
        this.tasks = tasks;
    }

    void attempt(Step step) {
        ActivityType type = Objects.requireNonNull(step.activity);
        ActivityOptions options = ActivityOptions.newBuilder()
                // The node enforces the timeout, because only it knows for how long the attempt's writes have waited.
                .setStartToCloseTimeout(type.options().timeout().plusDays(365))
                .setHeartbeatTimeout(SILENCE_MAX)
                .setRetryOptions(RetryOptions.newBuilder()
                        .setMaximumInterval(SILENCE_MAX)
                        .build())
                .build();
        int number = step.attempts + 1;
        step.begun = step.attempts == step.forgiven + step.parked ? Step.now() : step.begun;
        var inherited = new Stored.Inherited(
                Duration.between(step.begun, Step.now()).toMillis(),
                step.checkpoint,
                origin.given().context());
        byte[] call = Stored.encode(new Stored.Call(
                origin.stepKey(step.slot),
                key,
                number,
                number - step.forgiven - step.parked,
                step.arguments,
                type.checksArguments() ? RecordedArguments.of(caller, step.arguments) : null,
                inherited.equals(Stored.Inherited.NONE) ? null : inherited));
        tasks.reserve(call.length);
        step.attempting = true;
        step.request(() -> Workflow.newUntypedActivityStub(options)
                .executeAsync(step.name, byte[].class, new Object[] {call})
                .handle((bytes, failed) -> failed == null
                        ? Stored.decode(Stored.Outcome.class, bytes)
                        : Stored.Outcome.of(Fault.of(failed))));
    }

    void child(Step step, WorkflowType type) {
        String childKey = origin.stepKey(step.slot);
        String runId = UUID.nameUUIDFromBytes(childKey.getBytes(StandardCharsets.UTF_8))
                .toString();
        var first = new Stored.Origin(
                runId,
                0,
                type.options().version(),
                Bytes.EMPTY,
                0,
                new Stored.Given(Collections.emptySortedMap(), origin.given().context(), 0, "", null).stored());
        // The name of a workflow has at most 100 characters, so this id is never too long.
        String name = WorkflowIds.name(type.name(), childKey);
        ChildWorkflowOptions options = ChildWorkflowOptions.newBuilder()
                .setWorkflowId(name)
                .setWorkflowIdReusePolicy(WorkflowIdReusePolicy.WORKFLOW_ID_REUSE_POLICY_REJECT_DUPLICATE)
                .setParentClosePolicy(ParentClosePolicy.PARENT_CLOSE_POLICY_REQUEST_CANCEL)
                .setMemo(Stored.memo(name, first))
                .build();
        byte[] start = Stored.encode(new Stored.Start(
                first, step.arguments, RecordedArguments.of(caller, step.arguments), RunRandom.secret(secret, runId)));
        tasks.reserve(start.length);
        step.request(() -> Workflow.newUntypedChildWorkflowStub(type.name(), options)
                .executeAsync(byte[].class, new Object[] {start})
                .handle((bytes, failed) ->
                        failed == null ? Stored.decode(Stored.Outcome.class, bytes) : childFailure(failed)));
    }

    /** Parks the run if the code that made a call now makes it with other arguments. */
    void compare(Step step, @Nullable RecordedArguments recorded, WorkflowRun.Listener listener) {
        RecordedArguments.Callee callee = step.callee;
        if (recorded == null || callee == null || recorded.matches(step.arguments, callee)) {
            return;
        }
        String difference =
                "step " + step.slot + " was recorded as " + step.kind.name().toLowerCase(Locale.ROOT) + " '" + step.name
                        + "' " + recorded.difference(step.arguments, callee);
        if (recorded.madeBy(caller)) {
            throw tasks.halt(
                    Halt.PARKED,
                    difference + ". Make the code deterministic, for example by sorting what it iterates over");
        }
        listener.argumentsChanged(caller.name(), key, difference);
    }

    private static Stored.Outcome childFailure(RuntimeException failed) {
        Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
        if (cause instanceof ApplicationFailure own && own.getDetails().getSize() == 1) {
            return Stored.decode(Stored.Outcome.class, own.getDetails().get(0, byte[].class));
        }
        return Stored.Outcome.of(
                switch (cause) {
                    case ApplicationFailure own ->
                        new Fault(
                                own.getType().equals(WorkflowState.CANCELLED.name())
                                        ? own.getType()
                                        : WorkflowState.FAILED.name(),
                                own.getOriginalMessage());
                    case CanceledFailure _ -> new Fault(WorkflowState.CANCELLED.name(), "cancelled");
                    case TerminatedFailure _ -> new Fault(WorkflowState.TERMINATED.name(), "terminated");
                    default ->
                        new Fault(WorkflowState.FAILED.name(), Fault.of(cause).text());
                });
    }
}
