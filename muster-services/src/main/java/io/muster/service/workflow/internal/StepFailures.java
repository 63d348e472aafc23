package io.muster.service.workflow.internal;

import io.muster.service.workflow.ActivityFailedException;
import io.muster.service.workflow.ChildFailedException;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowState;
import java.util.IdentityHashMap;

/** Creates the exceptions of the failed steps in one replay, and recognizes them when the code throws them again. */
final class StepFailures {
    private static final int WRAPPERS_MAX = 5;

    private final IdentityHashMap<Throwable, Integer> slots = new IdentityHashMap<>(0);
    private final IdentityHashMap<Throwable, Integer> failedCompensations = new IdentityHashMap<>(0);
    /** Maps each rebuilt exception of an activity to the generic exception for the same failed step. */
    private final IdentityHashMap<Throwable, ActivityFailedException> rebuilt = new IdentityHashMap<>(0);

    /** Returns what a failed activity throws: its original exception if the code catches that, else the generic one. */
    Exception ofActivity(ActivityType activity, Fault fault, int attempts, int slot, boolean compensating) {
        var failure = new ActivityFailedException(activity.name(), fault.type(), fault.message(), attempts);
        failure.initCause(fault.recorded());
        Exception own = activity.exceptions().expected(fault);
        if (own != null) {
            rebuilt.put(own, failure);
        }
        Exception thrown = own != null ? own : failure;
        slots.put(thrown, slot);
        if (compensating) {
            failedCompensations.put(thrown, slot);
        }
        return thrown;
    }

    ChildFailedException ofChild(WorkflowType child, Fault fault, int slot) {
        var failure = new ChildFailedException(child.name(), WorkflowState.valueOf(fault.type()), fault.message());
        failure.initCause(fault.cause() == null ? null : fault.cause().recorded());
        slots.put(failure, slot);
        return failure;
    }

    /**
     * If the code has rethrown an activity's own exception, returns the matching {@code ActivityFailedException};
     * otherwise returns the argument. A wrapper such as {@code UncheckedIOException} counts as a rethrow, unless it is
     * a {@code WorkflowFailure}.
     */
    Exception failedStep(Exception thrown) {
        Throwable inner = thrown;
        for (int depth = 0; inner != null && depth < WRAPPERS_MAX; depth++) {
            ActivityFailedException step = rebuilt.get(inner);
            if (step != null) {
                return step;
            }
            inner = inner instanceof WorkflowFailure ? null : inner.getCause();
        }
        return thrown;
    }

    /** Returns the position of the failed step that caused an exception, directly or indirectly, or -1. */
    int stepAmongCauses(Exception thrown) {
        Throwable inner = thrown;
        for (int depth = 0; inner != null && depth < WRAPPERS_MAX; depth++, inner = inner.getCause()) {
            Integer slot = slots.get(inner);
            if (slot != null) {
                return slot;
            }
        }
        return -1;
    }

    /** Returns the position of the compensating activity whose failure an exception is or wraps, or -1. */
    int compensationStep(Exception failure) {
        return failedCompensations.getOrDefault(failure, failedCompensations.getOrDefault(failure.getCause(), -1));
    }
}
