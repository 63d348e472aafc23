package io.muster.service.workflow.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.workflow.CancelledException;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowState;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs the code of a workflow once, and turns its result or exception into an {@link Ending}. */
final class Replay {
    private final WorkflowType type;
    private final RunContext context;

    Replay(WorkflowType type, RunContext context) {
        this.type = type;
        this.context = context;
    }

    Ending run(WorkflowCode<?, ?> code, Bytes input) {
        WorkflowThread.set(context);
        try {
            return succeed(code, input);
        } catch (CancelledException e) {
            return compensate(WorkflowState.CANCELLED, "cancelled");
        } catch (WorkflowFailure e) {
            return compensate(WorkflowState.FAILED, Fault.of(e).message());
        } catch (RuntimeException e) {
            return new Ending.Parked("the code threw " + Fault.of(e).text(), e, -1);
        } catch (Exception e) {
            return compensate(WorkflowState.FAILED, Fault.of(e).text());
        } finally {
            WorkflowThread.set(null);
        }
    }

    @SuppressWarnings("unchecked") // the input was decoded by the codec of the code's own input type
    private Ending succeed(WorkflowCode<?, ?> code, Bytes input) throws Exception {
        Object result = null;
        try {
            result = ((WorkflowCode<@Nullable Object, ?>) code).run(type.input(input), context);
        } catch (RunContext.Continuation e) {
            Objects.requireNonNull(context.nextInput(), "the continuation belongs to another run");
        }
        Bytes next = context.nextInput();
        Ending ending = next != null
                ? new Ending.Continued(next)
                : new Ending.Closed(WorkflowState.COMPLETED, type.encodeResult(result), "");
        if (context.awaitActivities()) {
            throw new CancelledException();
        }
        return ending;
    }

    private Ending compensate(WorkflowState state, String failure) {
        context.beginCompensation();
        context.awaitActivities();
        for (var undo = context.nextCompensation(); undo != null; undo = context.nextCompensation()) {
            try {
                undo.run();
                context.joinActivities();
            } catch (Exception e) {
                return new Ending.Parked(
                        "a compensation threw " + Fault.of(e).text() + "; it follows: " + failure,
                        e,
                        context.slotOf(e));
            }
        }
        return new Ending.Closed(state, Bytes.EMPTY, failure);
    }
}
