package io.muster.service.schedule;

import java.time.LocalDate;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/** Parses the two day fields of a cron expression, with their special forms. */
final class CronDays {
    private CronDays() {}

    static Predicate<LocalDate> parse(String ofMonth, String ofWeek) {
        if (restricted(ofMonth) && restricted(ofWeek)) {
            throw new IllegalArgumentException("it restricts both the day of month and the day of week, which cron"
                    + " dialects combine differently: write * or ? for one of them");
        }
        boolean byWeek = restricted(ofWeek);
        List<Predicate<LocalDate>> parts = Arrays.stream((byWeek ? ofWeek : ofMonth).split(",", -1))
                .map(part -> byWeek ? ofWeek(part) : ofMonth(part))
                .toList();
        return date -> parts.stream().anyMatch(part -> part.test(date));
    }

    private static boolean restricted(String field) {
        return !List.of("*", "?", "*/1", "1/1").contains(field);
    }

    private static Predicate<LocalDate> ofMonth(String part) {
        if (part.equals("L") || part.startsWith("L-")) {
            int before =
                    part.equals("L") ? 0 : CronField.DAY.number(part.substring(2), 0, 30, "distance from the last ");
            return date -> date.getDayOfMonth() == date.lengthOfMonth() - before;
        }
        if (part.equals("LW")) {
            return date -> date.equals(nearestWeekday(date.withDayOfMonth(date.lengthOfMonth())));
        }
        if (part.endsWith("W")) {
            int day = CronField.DAY.value(part.substring(0, part.length() - 1));
            return date -> day <= date.lengthOfMonth() && date.equals(nearestWeekday(date.withDayOfMonth(day)));
        }
        BitSet days = CronField.DAY.parse(part);
        return date -> days.get(date.getDayOfMonth());
    }

    /** Returns the nearest day from Monday to Friday in the same month. */
    private static LocalDate nearestWeekday(LocalDate date) {
        return switch (date.getDayOfWeek()) {
            case SATURDAY -> date.plusDays(date.getDayOfMonth() == 1 ? 2 : -1);
            case SUNDAY -> date.plusDays(date.getDayOfMonth() == date.lengthOfMonth() ? -2 : 1);
            default -> date;
        };
    }

    private static Predicate<LocalDate> ofWeek(String part) {
        int hash = part.indexOf('#');
        if (hash >= 0) {
            int week = CronField.WEEKDAY.number(part.substring(hash + 1), 1, 5, "position of a ");
            return ofWeek(part.substring(0, hash)).and(date -> (date.getDayOfMonth() + 6) / 7 == week);
        }
        if (part.length() > 1 && part.endsWith("L")) {
            return ofWeek(part.substring(0, part.length() - 1))
                    .and(date -> date.getDayOfMonth() + 7 > date.lengthOfMonth());
        }
        BitSet days = CronField.WEEKDAY.parse(part);
        return date -> days.get(date.getDayOfWeek().getValue() % 7);
    }
}
