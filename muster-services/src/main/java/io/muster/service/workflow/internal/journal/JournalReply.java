package io.muster.service.workflow.internal.journal;

import io.muster.codec.Added;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a {@link JournalCommand}.
 *
 * @param status the outcome
 * @param runId the id of the execution, for a start
 * @param created whether a start has created the execution; false at command level 1
 * @param reason why a command is {@code REFUSED}
 */
record JournalReply(
        Status status,
        @Nullable UUID runId,
        @Added(level = 2) boolean created,
        @Added(level = 2) @Nullable String reason) {
    static final JournalReply OK = of(Status.OK);
    static final JournalReply UNKNOWN = of(Status.UNKNOWN);
    static final JournalReply CLOSED = of(Status.CLOSED);
    static final JournalReply CONFLICT = of(Status.CONFLICT);
    static final JournalReply FULL = of(Status.FULL);

    enum Status {
        OK,
        UNKNOWN,
        CLOSED,
        CONFLICT,
        FULL,
        REFUSED
    }

    private static JournalReply of(Status status) {
        return new JournalReply(status, null, false, null);
    }

    static JournalReply refused(String reason) {
        return new JournalReply(Status.REFUSED, null, false, reason);
    }
}
