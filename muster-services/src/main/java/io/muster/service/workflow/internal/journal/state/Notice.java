package io.muster.service.workflow.internal.journal.state;

import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What apply tells the leader's worker. */
public sealed interface Notice {
    /** A run can go on, or was terminated. */
    record Ready(long serial, String type) implements Notice {}

    /** An execution has been created. */
    record Started(String type) implements Notice {}

    /** An execution has ended; {@code unread} has the name of each signal that it never read. */
    record Closed(
            RunKey key,
            WorkflowState state,
            String failure,
            @Nullable Fault fault,
            List<String> unread,
            boolean rejected)
            implements Notice {}

    /** An execution is cancelled although its code has already had a cancellation. */
    record CancelledAgain(RunKey key) implements Notice {}

    /** An enqueue has asked for a time, which the open or {@code ended} job with its key does not take. */
    record TimeIgnored(RunKey key, long wanted, boolean ended) implements Notice {}

    /** A journal has reached half of a limit. */
    record Large(RunKey key) implements Notice {}
}
