package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.Steps;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The replicated row of one step.
 *
 * @param kind what the code asked for
 * @param name the name that a replay must ask for
 * @param phase how far the step has come
 * @param value the result; while an {@code ANY} is pending, the slots that it waits for
 * @param fault the latest failure, or null
 * @param attempts the recorded attempts at an activity
 * @param forgiven the attempts before the latest resumption, which do not count against the retries
 * @param time the log time of the latest change
 * @param token the shard's token at that time
 */
record Slot(
        HistoryEntry.Kind kind,
        String name,
        Phase phase,
        Bytes value,
        @Nullable Fault fault,
        int attempts,
        int forgiven,
        long time,
        long token) {
    enum Phase {
        PENDING,
        /** An activity waits for its next attempt. */
        BACKOFF,
        /** The next attempt may have begun. */
        DUE,
        OK,
        FAILED,
        TIMED_OUT,
        CANCELLED
    }

    /** The position of a slot, a signal or a timer in a run. */
    record Key(long serial, int slot) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return serial != other.serial ? Long.compare(serial, other.serial) : Integer.compare(slot, other.slot);
        }
    }

    boolean done() {
        return phase != Phase.PENDING && phase != Phase.BACKOFF && phase != Phase.DUE;
    }

    Slot resumed() {
        return new Slot(kind, name, phase, value, fault, attempts, attempts, time, token);
    }

    long weight() {
        return (done() ? 200L : 400L)
                + name.length()
                + value.size()
                + (fault == null
                        ? 0
                        : 100 + fault.type().length() + fault.message().length());
    }

    HistoryEntry.Outcome outcome() {
        return switch (phase) {
            case PENDING -> HistoryEntry.Outcome.PENDING;
            case BACKOFF, DUE -> HistoryEntry.Outcome.RETRYING;
            case OK -> HistoryEntry.Outcome.OK;
            case FAILED -> HistoryEntry.Outcome.FAILED;
            case TIMED_OUT -> HistoryEntry.Outcome.TIMED_OUT;
            case CANCELLED -> HistoryEntry.Outcome.CANCELLED;
        };
    }

    Steps.Result result() {
        return new Steps.Result(outcome(), value, fault, attempts, Instant.ofEpochMilli(time));
    }

    HistoryEntry entry(int slot) {
        return new HistoryEntry(
                slot, kind, name, outcome(), attempts, fault == null ? "" : fault.text(), Instant.ofEpochMilli(time));
    }

    /** Describes a call for messages. */
    static String describe(HistoryEntry.Kind kind, String name) {
        return kind.name().toLowerCase(Locale.ROOT) + (name.isEmpty() ? "" : " '" + name + "'");
    }
}
