package io.muster.service.workflow.internal.journal;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The reply to a {@link JournalCommand}; {@code runId} is set for a start. */
record JournalReply(Status status, @Nullable UUID runId) {
    static final JournalReply OK = new JournalReply(Status.OK, null);
    static final JournalReply UNKNOWN = new JournalReply(Status.UNKNOWN, null);
    static final JournalReply CLOSED = new JournalReply(Status.CLOSED, null);
    static final JournalReply CONFLICT = new JournalReply(Status.CONFLICT, null);
    static final JournalReply FULL = new JournalReply(Status.FULL, null);

    enum Status {
        OK,
        UNKNOWN,
        CLOSED,
        CONFLICT,
        FULL
    }
}
