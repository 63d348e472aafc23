package io.muster.service;

import io.muster.ApplyContext;
import io.muster.CommandId;
import java.time.Duration;
import java.time.Instant;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** The context of a log entry, for tests that apply commands directly to a state machine. */
public record LogEntry(long term, Instant time) implements ApplyContext {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    /** Returns an entry of term 1, some milliseconds after the start of the test's log. */
    public static LogEntry at(long millis) {
        return new LogEntry(1, START.plusMillis(millis));
    }

    /** Returns an entry like {@link #at}, in the first term after a recovery at that time. */
    public static LogEntry recoveredAt(long millis) {
        Instant time = START.plusMillis(millis);
        return new LogEntry(time.getEpochSecond() << 20, time);
    }

    /** Returns the log time in milliseconds of the epoch. */
    public long millis() {
        return time.toEpochMilli();
    }

    @Override
    public long index() {
        return Duration.between(START, time).toMillis() + 1;
    }

    @Override
    public String group() {
        return "test";
    }

    @Override
    public CommandId commandId() {
        return new CommandId(1, index());
    }

    @Override
    public RandomGenerator random() {
        return new SplittableRandom(index());
    }

    @Override
    public UUID nextUuid() {
        return new UUID(term, index());
    }

    @Override
    public void publish(Object notice) {
        // The entry belongs to no replica, so it has no subscribers.
    }
}
