package io.muster.service.internal;

import io.muster.apply.NodeClock;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lets a schedule return to the present after a wrong clock has carried it into the future. That is safe only within
 * a period in which no occurrence has run. The occurrences that have run after that period are left out when their time
 * comes. Times are milliseconds of the time of day. Since command level 6.
 */
public final class SkippedPeriods {
    private static final int EARLY_MAX = 8;
    private static final Row NONE = new Row(new Span(0, 0), List.of());

    private final Table<String, Row> rows;

    /** The times after {@code after}, up to and including {@code until}. */
    public record Span(long after, long until) {}

    /** The last long period that a schedule has skipped, and the future periods whose occurrences have run early. */
    public record Row(Span skipped, List<Span> early) {}

    /** Uses a table whose keys are the names of schedules. */
    public SkippedPeriods(Table<String, Row> rows) {
        this.rows = rows;
    }

    private Row row(String name) {
        return Objects.requireNonNullElse(rows.find(name), NONE);
    }

    /** Records that no occurrence of a period has run. */
    public void skipped(String name, long after, long until) {
        Row row = row(name);
        long from = row.skipped.until == after ? row.skipped.after : after;
        if (until - from > NodeClock.WRONG_MILLIS) {
            rows.put(name, new Row(new Span(from, until), row.early));
        }
    }

    /**
     * Returns whether a schedule that has come to {@code cursor} continues from {@code now} instead.
     *
     * @param accepted whether an operator wants all future occurrences to run, even those that have run early
     */
    public boolean returns(String name, long cursor, long now, boolean accepted) {
        boolean ahead = cursor - now > NodeClock.WRONG_MILLIS;
        if (accepted) {
            remove(name);
            return ahead;
        }
        Row row = row(name);
        if (!ahead || now < row.skipped.after || now >= row.skipped.until) {
            return false;
        }
        List<Span> early = Stream.concat(row.early.stream(), Stream.of(new Span(row.skipped.until, cursor)))
                .filter(span -> span.until > Math.max(now, span.after))
                .toList();
        if (early.size() > EARLY_MAX) {
            return false;
        }
        rows.put(name, new Row(NONE.skipped, early));
        return true;
    }

    /** Returns whether an occurrence has already run, before its time. */
    public boolean ranEarly(String name, long time) {
        return row(name).early.stream().anyMatch(span -> span.after < time && time <= span.until);
    }

    /** Describes the future occurrences that a schedule will leave out, if there are any. */
    public Optional<String> omission(String name, long cursor, long now) {
        if (cursor - now > NodeClock.WRONG_MILLIS) {
            return Optional.of("it does not run until the clock reaches " + Instant.ofEpochMilli(cursor));
        }
        return row(name).early.stream()
                .filter(span -> span.until > now)
                .findFirst()
                .map(span -> "its occurrences after " + Instant.ofEpochMilli(span.after) + " up to "
                        + Instant.ofEpochMilli(span.until) + " have run early, and will be left out");
    }

    /** Forgets a schedule. */
    public void remove(String name) {
        rows.remove(name);
    }
}
