package io.muster.service.workflow.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.ActivityFailedException;
import io.muster.service.workflow.CancelledException;
import io.muster.service.workflow.ChildFailedException;
import io.muster.service.workflow.TaskCancelledException;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowState;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs the code of a workflow once, and turns its result or exception into an {@link Ending}. */
final class Replay {
    /** Begins the failure of an execution that a compensation has parked. It is a stored format. */
    static final String COMPENSATION_THREW = "a compensation threw ";

    private final WorkflowType type;
    private final RunContext context;

    Replay(WorkflowType type, RunContext context) {
        this.type = type;
        this.context = context;
    }

    Ending run(WorkflowCode<?, ?> code, Bytes input) {
        context.enter();
        try {
            return end(code, input);
        } finally {
            context.leave();
        }
    }

    private Ending end(WorkflowCode<?, ?> code, Bytes input) {
        try {
            return succeed(code, input);
        } catch (CancelledException e) {
            return compensate(WorkflowState.CANCELLED, "cancelled", null);
        } catch (Exception e) {
            context.threw(e);
            Exception failure = context.failures().failedStep(e);
            if (failure instanceof RuntimeException && !(failure instanceof WorkflowFailure)) {
                String cancelled = context.cancelInsteadOfParking();
                return cancelled != null
                        ? compensate(WorkflowState.CANCELLED, cancelled, null)
                        : new Ending.Parked(
                                "the code threw " + Fault.detailed(e).text(), e, -1);
            }
            Fault plain = Fault.of(failure);
            Ending ending = compensate(
                    WorkflowState.FAILED,
                    failure instanceof WorkflowFailure ? plain.message() : plain.text(),
                    Fault.detailed(failure));
            return ending instanceof Ending.Closed end && isRejection(failure)
                    ? new Ending.Closed(end.state(), end.result(), end.failure(), end.fault(), true)
                    : ending;
        } catch (Error e) {
            String cancelled = context.cancelInsteadOfParking();
            if (cancelled == null) {
                throw e;
            }
            return compensate(WorkflowState.CANCELLED, cancelled, null);
        }
    }

    /** Returns whether the code itself has decided to fail, and has not just let the failure of a step pass. */
    private static boolean isRejection(Exception failure) {
        return failure instanceof WorkflowFailure
                && !(failure instanceof ActivityFailedException
                        || failure instanceof ChildFailedException
                        || failure instanceof TaskCancelledException);
    }

    @SuppressWarnings("unchecked") // the input was decoded by the codec of the code's own input type
    private Ending succeed(WorkflowCode<?, ?> code, Bytes input) throws Exception {
        Object result = null;
        try {
            result = ((WorkflowCode<@Nullable Object, ?>) code)
                    .run(context.whole(() -> type.wholeInput(input)), context);
        } catch (RunContext.Continuation e) {
            Objects.requireNonNull(context.nextInput(), "the continuation belongs to another run");
        }
        Bytes next = context.nextInput();
        Ending ending = next != null
                ? new Ending.Continued(next)
                : new Ending.Closed(WorkflowState.COMPLETED, type.encodeResult(result), "", null);
        context.returned();
        if (context.awaitActivities()) {
            throw new CancelledException();
        }
        return ending;
    }

    private Ending compensate(WorkflowState state, String failure, @Nullable Fault fault) {
        context.beginCompensation();
        context.awaitActivities();
        for (var undo = context.nextCompensation(); undo != null; undo = context.nextCompensation()) {
            try {
                undo.run();
                context.joinActivities();
            } catch (Exception e) {
                return new Ending.Parked(
                        COMPENSATION_THREW
                                + Fault.of(context.failures().failedStep(e)).text() + "; it follows: " + failure,
                        e,
                        context.failures().compensationStep(e));
            }
        }
        return new Ending.Closed(state, Bytes.EMPTY, failure, fault);
    }
}
