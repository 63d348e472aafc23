package io.muster.service.mixed;

import io.muster.ServiceException;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.Workflows;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Retries and cancels executions at random, singly and in bulk, whatever their state. */
final class Operator {
    static final List<String> OUTCOMES = List.of(
            "operator: RETRY", "operator: CANCEL", "operator: RETRY_ALL", "operator: CANCEL_ALL", "operator: refused");

    private static final Set<ServiceException.Reason> REFUSALS =
            Set.of(ServiceException.Reason.CONFLICT, ServiceException.Reason.CLOSED);

    /** A small page lets faults and other actions fall between the pages. */
    private static final int PAGE = 8;

    enum Action {
        RETRY,
        CANCEL,
        RETRY_ALL,
        CANCEL_ALL;

        /** Cancellations are rare, so that most executions get to their end. */
        static Action draw(SplittableRandom random) {
            int lot = random.nextInt(20);
            return lot < 11 ? RETRY : lot < 17 ? RETRY_ALL : lot < 19 ? CANCEL : CANCEL_ALL;
        }
    }

    private final Tally tally;

    Operator(Tally tally) {
        this.tally = tally;
    }

    /** Acts on one execution, or on all of a type. */
    void act(Action action, Workflows workflows, WorkflowExecution one, String type) {
        try {
            switch (action) {
                case RETRY -> one.retry();
                case CANCEL -> one.cancel();
                case RETRY_ALL, CANCEL_ALL -> {
                    var bulk = action == Action.RETRY_ALL ? WorkflowSearch.Action.RETRY : WorkflowSearch.Action.CANCEL;
                    if (applyToAll(workflows, bulk, type).matched() == 0) {
                        return;
                    }
                }
            }
            tally.count("operator: " + action);
        } catch (ServiceException e) {
            if (!REFUSALS.contains(e.reason())) {
                throw e;
            }
            tally.count("operator: refused");
        }
    }

    static WorkflowSearch.Progress applyToAll(Workflows workflows, WorkflowSearch.Action action, String type) {
        return workflows.applyToAll(action, WorkflowSearch.ALL.withType(type).withLimit(PAGE), false, sums -> {});
    }
}
