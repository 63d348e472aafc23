package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.workflow.StartOutcome;
import io.muster.service.workflow.internal.WorkflowEngine;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a {@link JournalCommand}.
 *
 * @param status the outcome
 * @param runId the id of the execution, for a start
 * @param created whether a start has created the execution; false at command level 1
 * @param reason why a command is {@code REFUSED}
 * @param outcomes for many starts, the {@link #outcomeOfStart} of each
 * @param firstRunId for a start, the {@link Origin#firstRunId} of the execution; null below command level 9
 */
public record JournalReply(
        Status status,
        @Nullable UUID runId,
        @Added(level = Levels.JOBS_AND_RETRIES) boolean created,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable String reason,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable Bytes outcomes,
        @Added(level = Levels.FIRST_RUNS) @Nullable UUID firstRunId) {
    static final JournalReply OK = of(Status.OK);
    static final JournalReply UNKNOWN = of(Status.UNKNOWN);
    static final JournalReply CLOSED = of(Status.CLOSED);
    static final JournalReply CONFLICT = of(Status.CONFLICT);
    static final JournalReply FULL = of(Status.FULL);
    static final JournalReply REPLACED = of(Status.REPLACED);

    /** The outcomes of a start. Replies store indexes into this list, so its order must not change. */
    public static final List<StartOutcome> OUTCOMES =
            List.of(StartOutcome.CREATED, StartOutcome.EXISTS, StartOutcome.CONFLICT);

    /** The outcome of a command. */
    public enum Status {
        OK,
        UNKNOWN,
        CLOSED,
        CONFLICT,
        FULL,
        REFUSED,
        /** An unrelated start has taken the key of the caller's {@link BoundRun}. Since command level 9. */
        REPLACED
    }

    JournalReply(Status status, @Nullable UUID runId, boolean created, @Nullable String reason) {
        this(status, runId, created, reason, null, null);
    }

    private static JournalReply of(Status status) {
        return new JournalReply(status, null, false, null);
    }

    static JournalReply refused(String reason) {
        return new JournalReply(Status.REFUSED, null, false, reason);
    }

    JournalReply withFirstRunId(@Nullable UUID id) {
        return new JournalReply(status, runId, created, reason, outcomes, id);
    }

    /** Returns the outcome of a start that has succeeded. */
    public WorkflowEngine.Launched launched() {
        return new WorkflowEngine.Launched(String.valueOf(runId), created, Objects.toString(firstRunId, null));
    }

    /** Returns the index of this reply's outcome in {@link #OUTCOMES}. */
    byte outcomeOfStart() {
        return (byte) (status != Status.OK ? 2 : created ? 0 : 1);
    }
}
