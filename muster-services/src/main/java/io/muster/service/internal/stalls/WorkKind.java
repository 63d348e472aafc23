package io.muster.service.internal.stalls;

import java.util.Locale;

/** The kinds of work that can stand still. */
public enum WorkKind {
    JOB,
    STEP,
    SQL_STEP,
    QUEUE,
    ENTITY_CALL,
    CONSUMER,
    SCHEDULE,
    TIMER,
    LOCK,
    OUTBOX,
    RELAY;

    /** Returns the name in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether work of this kind only forwards messages. */
    boolean isRelay() {
        return this == OUTBOX || this == RELAY;
    }
}
