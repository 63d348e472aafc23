package io.muster.service.schedule;

import io.muster.service.internal.Names;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A parsed cron expression. */
final class Cron {
    private static final int LENGTH_MAX = 500;
    private static final Map<String, String> SHORTHANDS = Map.of(
            "@YEARLY", "0 0 1 1 *",
            "@ANNUALLY", "0 0 1 1 *",
            "@MONTHLY", "0 0 1 * *",
            "@WEEKLY", "0 0 * * 0",
            "@DAILY", "0 0 * * *",
            "@MIDNIGHT", "0 0 * * *",
            "@HOURLY", "0 * * * *");

    private final String text;
    private final BitSet seconds;
    private final BitSet minutes;
    private final BitSet hours;
    private final Predicate<LocalDate> days;
    private final BitSet months;
    private final BitSet years;
    /** Whether the expression means an interval, which follows real time when the clocks change. */
    private final boolean periodic;

    private Cron(String text) {
        List<String> fields = new ArrayList<>(List.of(text.split(" ", -1)));
        if (fields.size() < 5 || fields.size() > 7 || text.length() > LENGTH_MAX) {
            throw new IllegalArgumentException("it has " + (text.isEmpty() ? 0 : fields.size()) + " fields: write"
                    + " [second] minute hour day-of-month month day-of-week [year], in at most 500 characters");
        }
        checkQuestionMarks(fields);
        if (fields.size() == 5) {
            fields.addFirst("0");
        }
        this.text = text;
        seconds = CronField.SECOND.parse(fields.get(0));
        minutes = CronField.MINUTE.parse(fields.get(1));
        hours = CronField.HOUR.parse(fields.get(2));
        days = CronDays.parse(fields.get(3), fields.get(5));
        months = CronField.MONTH.parse(fields.get(4));
        years = CronField.YEAR.parse(fields.size() == 7 ? fields.get(6) : "*");
        periodic = hours.cardinality() == 24 || fields.get(2).contains("/");
        if (atOrAfter(LocalDate.EPOCH.atStartOfDay()) == null) {
            throw new IllegalArgumentException("no date matches it: check the day and the month");
        }
    }

    /** A question mark outside the day fields shows that the fields are those of another dialect. */
    private static void checkQuestionMarks(List<String> fields) {
        int dayOfMonth = fields.size() == 5 ? 2 : 3;
        List<String> meant = new ArrayList<>(fields);
        for (int i = 0; i < fields.size(); i++) {
            if (i != dayOfMonth && i != dayOfMonth + 2) {
                meant.set(i, fields.get(i).replace('?', '*'));
            }
        }
        if (meant.equals(fields)) {
            return;
        }
        String problem = "only the day of month and the day of week may be '?'. ";
        if (fields.size() == 6 && (fields.get(2).equals("?") || fields.get(4).equals("?"))) {
            throw new IllegalArgumentException(problem + "Six fields start with the second here. If these start with"
                    + " the minute and end with the year, as in AWS EventBridge, write '0 " + String.join(" ", fields)
                    + "'" + (fields.get(4).matches(".*[0-9].*") ? ", with names for the days of the week" : ""));
        }
        if (fields.size() == 5 && fields.get(3).equals("?")) {
            throw new IllegalArgumentException(problem + "Five fields start with the minute here. If these start with"
                    + " the second, write '" + String.join(" ", fields) + " *'");
        }
        throw new IllegalArgumentException(problem + "For every value, write '" + String.join(" ", meant) + "'");
    }

    static Cron parse(String expression) {
        String text = expression
                .strip()
                .replaceAll("\\s*,\\s*", ",")
                .replaceAll("\\s+", " ")
                .toUpperCase(Locale.ROOT);
        try {
            return new Cron(SHORTHANDS.getOrDefault(text, text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "cron expression '" + Names.shown(expression, 80) + "': " + e.getMessage(), e);
        }
    }

    Optional<Instant> next(Instant after, ZoneId zone) {
        Instant from = after.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        return Optional.ofNullable(periodic ? inRealTime(from, zone.getRules()) : byWallClock(from, zone));
    }

    /**
     * Finds the next occurrence of a periodic expression. It searches each span with one UTC offset in turn, so a
     * repeated hour occurs twice and a missing hour never.
     */
    private @Nullable Instant inRealTime(Instant start, ZoneRules rules) {
        Instant from = start;
        while (true) {
            ZoneOffset offset = rules.getOffset(from);
            LocalDateTime found = atOrAfter(LocalDateTime.ofInstant(from, offset));
            if (found == null) {
                return null;
            }
            ZoneOffsetTransition change = rules.nextTransition(from);
            if (change == null || found.toInstant(offset).isBefore(change.getInstant())) {
                return found.toInstant(offset);
            }
            from = change.getInstant();
        }
    }

    /**
     * Finds the next occurrence by local time. A time that a clock change skips occurs at the end of the gap, and a
     * repeated time occurs only the first time.
     */
    private @Nullable Instant byWallClock(Instant from, ZoneId zone) {
        // Local time is taken a second earlier, so that a search from the end of a gap still sees the gap.
        LocalDateTime found =
                atOrAfter(LocalDateTime.ofInstant(from.minusSeconds(1), zone).plusSeconds(1));
        while (found != null) {
            ZoneOffsetTransition change = zone.getRules().getTransition(found);
            Instant instant = change != null && change.isGap()
                    ? change.getInstant()
                    : found.atZone(zone).toInstant();
            if (!instant.isBefore(from)) {
                return instant;
            }
            found = atOrAfter(found.plusSeconds(1));
        }
        return null;
    }

    private @Nullable LocalDateTime atOrAfter(LocalDateTime from) {
        LocalDateTime time = from;
        while (years.nextSetBit(Math.max(0, time.getYear())) >= 0) {
            LocalDate date = time.toLocalDate();
            if (date.getYear() < 0 || !years.get(date.getYear())) {
                time = LocalDate.of(years.nextSetBit(Math.max(0, date.getYear())), 1, 1)
                        .atStartOfDay();
            } else if (!months.get(date.getMonthValue())) {
                time = date.withDayOfMonth(1).plusMonths(1).atStartOfDay();
            } else if (!days.test(date)) {
                time = date.plusDays(1).atStartOfDay();
            } else if (!hours.get(time.getHour())) {
                time = time.truncatedTo(ChronoUnit.HOURS).plusHours(1);
            } else if (!minutes.get(time.getMinute())) {
                time = time.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
            } else if (!seconds.get(time.getSecond())) {
                time = time.plusSeconds(1);
            } else {
                return time;
            }
        }
        return null;
    }

    @Override
    public String toString() {
        return text;
    }
}
