package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.RecordedArguments;
import io.muster.service.workflow.internal.Steps;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The replicated row of one step.
 *
 * @param kind what the code asked for
 * @param name the name that a replay must ask for
 * @param phase how far the step has come
 * @param value the result; while an {@code ANY} is pending, the steps that it waits for
 * @param fault the latest failure, or null
 * @param attempts the recorded attempts at an activity
 * @param forgiven the attempts before the latest resumption, which do not count against the retries
 * @param time the time of day of the latest change
 * @param token the shard's token at that time
 * @param arguments the arguments of an activity or the input of a child, or null
 * @param deadline the time of day at which a wait for a signal ends, or 0
 * @param mark what else a later command must know of the step, or null
 * @param trace when and where it has run, or null
 */
public record Slot(
        HistoryEntry.Kind kind,
        String name,
        Phase phase,
        Bytes value,
        @Nullable Fault fault,
        int attempts,
        int forgiven,
        long time,
        long token,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable RecordedArguments arguments,
        @Added(level = Levels.JOBS_AND_RETRIES) long deadline,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable Mark mark,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable StepTrace trace) {
    /** The type of the fault of a step that the journal had no room for. No exception has such a class name. */
    public static final String JOURNAL_FULL = "journal full";

    /** What else a later command must know of a step. */
    public enum Mark {
        /** The wait for a signal did not block: it ended in the same log entry that began it. */
        IMMEDIATE,
        /** The code has given up this timer or activity. */
        WITHDRAWN,
        /** The child has been asked to cancel. */
        CANCEL_SENT,
        /** The compensations have given up this activity. */
        ABANDONED,
        /** A retry has asked how this child has ended, and keeps it only if it has completed. */
        RECALLED,
        /** An earlier leader may have begun the attempt that waits for a permit, so it must get an outcome. */
        IN_DOUBT,
        /**
         * A pure step. The code used its result before the commit, and so saw no log time for it. Since command level
         * 3.
         */
        PURE
    }

    /** How far a step has come. */
    public enum Phase {
        PENDING,
        /** An activity waits for the time of its next attempt, or for a permit of a queue. */
        BACKOFF,
        /** The next attempt may have begun. */
        DUE,
        OK,
        FAILED,
        TIMED_OUT,
        CANCELLED
    }

    /** The position of a step, a signal or a timer in a run. */
    public record Key(long serial, int slot) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return serial != other.serial ? Long.compare(serial, other.serial) : Integer.compare(slot, other.slot);
        }
    }

    /** Returns the row of a pure step that has succeeded at its first attempt. */
    public static Slot pure(JournalCommand.Attempted step, long time, long token) {
        return new Slot(
                HistoryEntry.Kind.ACTIVITY,
                step.name(),
                Phase.OK,
                step.result(),
                null,
                1,
                0,
                time,
                token,
                step.arguments(),
                0,
                Mark.PURE,
                null);
    }

    /** Returns whether the step has its outcome. */
    public boolean done() {
        return phase != Phase.PENDING && phase != Phase.BACKOFF && phase != Phase.DUE;
    }

    /** Returns whether this is an activity that has failed repeatedly, and will be tried again. */
    boolean keepsFailing() {
        return !done() && attempts - forgiven >= 2;
    }

    /** Returns the hash of a child's input, or 0 if it was not recorded. */
    public long inputHash() {
        return arguments == null ? 0 : arguments.digest();
    }

    /** Returns whether this step has started the given child. An unidentified (null) child matches any child step. */
    boolean awaits(JournalCommand.@Nullable Child child) {
        return kind == HistoryEntry.Kind.CHILD
                && (child == null
                        || (name.equals(child.type())
                                && round() == child.round()
                                && (inputHash() == 0 || child.inputHash() == 0 || inputHash() == child.inputHash())));
    }

    /** Returns whether the step has lost its result, or has not run, because the journal was full. */
    public boolean lackedRoom() {
        return phase == Phase.FAILED && fault != null && fault.type().equals(JOURNAL_FULL);
    }

    /** Returns whether this activity waits for a retry or a permit, and can be cancelled without another attempt. */
    boolean waitsIdly() {
        return phase == Phase.BACKOFF && mark != Mark.IN_DOUBT;
    }

    /** Returns whether another leader than the given one may have begun an attempt that has no outcome. */
    public boolean mayHaveBegun(long leader) {
        return !done() && (mark == Mark.IN_DOUBT || (phase == Phase.DUE && token != leader));
    }

    /** Returns the number of retries and restarts before the step was made. */
    public int round() {
        return trace == null ? 0 : trace.round();
    }

    /** Returns the idempotency key or child key that this step has taken over from a former step, or null. */
    @Nullable
    String keptKey() {
        return trace == null ? null : trace.key();
    }

    /** Returns whether this step had succeeded under the same idempotency key before a retry changed its arguments. */
    public boolean succeededBefore() {
        return trace != null && trace.succeededBefore();
    }

    /** Returns whether this is an activity or a child. Only those have keys. */
    boolean hasEffect() {
        return kind == HistoryEntry.Kind.ACTIVITY || kind == HistoryEntry.Kind.CHILD;
    }

    Slot traced(StepTrace next) {
        return new Slot(
                kind, name, phase, value, fault, attempts, forgiven, time, token, arguments, deadline, mark, next);
    }

    /** Returns the time that the attempts and delays have taken since the start or the resumption of this activity. */
    public Duration elapsed() {
        return Duration.ofMillis(trace == null || trace.started() == 0 ? 0 : time - trace.started() - trace.queued());
    }

    /** Returns how long a wait for a signal could still have lasted. */
    public Duration timeLeft() {
        return Duration.ofMillis(Math.max(0, deadline - time));
    }

    Slot setBack(long millis) {
        return new Slot(
                kind,
                name,
                phase,
                value,
                fault,
                attempts,
                forgiven,
                time - millis,
                token,
                arguments,
                deadline == 0 ? 0 : deadline - millis,
                mark,
                trace == null ? null : trace.setBack(millis));
    }

    Slot resumed() {
        return new Slot(
                kind,
                name,
                phase,
                value,
                fault,
                attempts,
                attempts,
                time,
                token,
                arguments,
                deadline,
                mark,
                trace == null ? null : trace.resumed());
    }

    Slot marked(@Nullable Mark next) {
        return new Slot(
                kind, name, phase, value, fault, attempts, forgiven, time, token, arguments, deadline, next, trace);
    }

    Slot moved(Phase to, Bytes outcome, @Nullable Fault failure, long now, long leader) {
        return new Slot(
                kind, name, to, outcome, failure, attempts, forgiven, now, leader, arguments, deadline, mark, trace);
    }

    Slot withOutcomeOf(Slot other) {
        return new Slot(
                kind,
                name,
                other.phase,
                other.value,
                other.fault,
                other.attempts,
                0,
                time,
                token,
                arguments,
                deadline,
                null,
                trace);
    }

    /** Returns this row with only those details that a replay depends on. */
    Slot abridged() {
        return new Slot(
                kind,
                name,
                phase,
                value,
                fault == null ? null : fault.abridged(),
                attempts,
                forgiven,
                time,
                token,
                arguments == null ? null : arguments.withoutValue(),
                deadline,
                mark,
                trace == null ? null : trace.abridged());
    }

    /** Returns the size of the arguments and stack traces. It counts against the shard's limit, not the journal's. */
    long detailWeight() {
        return (arguments == null ? 0 : arguments.weight())
                + (fault == null ? 0 : fault.detailWeight())
                + (trace == null ? 0 : trace.weight());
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
            case BACKOFF, DUE -> attempts == 0 ? HistoryEntry.Outcome.PENDING : HistoryEntry.Outcome.RETRYING;
            case OK -> HistoryEntry.Outcome.OK;
            case FAILED -> HistoryEntry.Outcome.FAILED;
            case TIMED_OUT -> HistoryEntry.Outcome.TIMED_OUT;
            case CANCELLED -> HistoryEntry.Outcome.CANCELLED;
        };
    }

    /** Returns the outcome as the code gets it. */
    public Steps.Result result() {
        return new Steps.Result(
                outcome(),
                value,
                fault,
                attempts,
                mark == Mark.PURE ? Instant.EPOCH : Instant.ofEpochMilli(time),
                mark == Mark.WITHDRAWN || mark == Mark.ABANDONED);
    }

    /** Returns the step as callers see it. */
    public HistoryEntry entry(int slot) {
        return new HistoryEntry(
                slot, kind, name, outcome(), attempts, fault == null ? "" : fault.text(), Instant.ofEpochMilli(time));
    }

    /** Describes a call for messages. */
    public static String describe(HistoryEntry.Kind kind, String name) {
        return kind.name().toLowerCase(Locale.ROOT) + (name.isEmpty() ? "" : " '" + name + "'");
    }

    boolean inDoubt() {
        return !done() && mark == Mark.IN_DOUBT;
    }
}
