package io.muster.service.workflow;

import java.time.Instant;

/**
 * A description of an execution.
 *
 * @param type the name of its workflow
 * @param key its key
 * @param runId its unique id
 * @param state its state
 * @param version the version that it runs with
 * @param status the latest text of {@link WorkflowContext#status}, or empty
 * @param waitingFor what it waits for or what stalls it; for a closed execution, the signals that it never read;
 *     otherwise empty
 * @param failure why it is parked or did not complete, or a failed attempt that no retry has made good;
 *     otherwise empty
 * @param cancelRequested whether it was asked to cancel
 * @param steps the length of its journal
 * @param started the log time of its start
 * @param updated the log time of its latest change; for a closed execution, of its end
 */
public record WorkflowInfo(
        String type,
        String key,
        String runId,
        WorkflowState state,
        int version,
        String status,
        String waitingFor,
        String failure,
        boolean cancelRequested,
        int steps,
        Instant started,
        Instant updated) {}
