package io.muster.service.workflow.internal;

import io.muster.codec.view.Secrets;
import io.muster.service.internal.Bytes;
import io.muster.service.workflow.WorkflowState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How the code of a run has ended. */
public sealed interface Ending {
    /** The execution ends, with a result or with the text of its failure. A failed one has its exception. */
    record Closed(
            WorkflowState state,
            Bytes result,
            String failure,
            @Nullable Fault fault,
            boolean rejected) implements Ending {
        /** Creates an ending that is no rejection. A rejection is a {@code WorkflowFailure} of the code itself. */
        public Closed(WorkflowState state, Bytes result, String failure, @Nullable Fault fault) {
            this(state, result, failure, fault, false);
        }
    }

    /** The execution continues with a new run. */
    record Continued(Bytes input) implements Ending {}

    /** The execution must be parked; {@code retry} is the position of a failed compensation, or -1. */
    record Parked(String reason, @Nullable Throwable cause, int retry) implements Ending {}

    /** Returns this ending with the values of sensitive fields masked in its texts, which exceptions may quote. */
    default Ending masking(List<String> secrets) {
        return switch (this) {
            case Closed end
            when !secrets.isEmpty() ->
                new Closed(
                        end.state(),
                        end.result(),
                        Secrets.masked(end.failure(), secrets),
                        end.fault() == null ? null : end.fault().masking(secrets),
                        end.rejected());
            case Parked park
            when !secrets.isEmpty() ->
                new Parked(
                        Secrets.masked(park.reason(), secrets),
                        park.cause() == null
                                ? null
                                : Fault.detailed(park.cause()).masking(secrets).recorded(),
                        park.retry());
            default -> this;
        };
    }
}
