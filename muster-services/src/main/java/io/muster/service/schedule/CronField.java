package io.muster.service.schedule;

import java.util.BitSet;

/** The numeric fields of a cron expression, and the parser of their lists, ranges and steps. */
enum CronField {
    SECOND("second", 0, 59, ""),
    MINUTE("minute", 0, 59, ""),
    HOUR("hour", 0, 23, ""),
    DAY("day of month", 1, 31, ""),
    MONTH("month", 1, 12, "JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER"),
    WEEKDAY("day of week", 0, 7, "SUNDAY MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY"),
    YEAR("year", 1970, 2199, "");

    private final String label;
    private final int low;
    private final int high;
    private final String names;

    CronField(String label, int low, int high, String names) {
        this.label = label;
        this.low = low;
        this.high = high;
        this.names = names;
    }

    /** Returns the values of a comma-separated list. Sunday is 0 in the result. */
    BitSet parse(String text) {
        BitSet values = new BitSet();
        for (String part : text.split(",", -1)) {
            add(part, values);
        }
        return values;
    }

    private void add(String part, BitSet values) {
        int slash = part.indexOf('/');
        String range = slash < 0 ? part : part.substring(0, slash);
        int size = this == WEEKDAY ? 7 : high - low + 1;
        int step = slash < 0 ? 1 : number(part.substring(slash + 1), 1, size, "step of the ");
        int dash = range.indexOf('-');
        boolean all = range.equals("*") || range.equals("?");
        int from = all ? low : value(dash < 0 ? range : range.substring(0, dash));
        int to = dash >= 0 ? value(range.substring(dash + 1)) : all || slash >= 0 ? high : from;
        if (to < from && this == YEAR) {
            throw wrong(part, "put the earlier year first");
        }
        // A range such as FRI-MON or 22-2 wraps around.
        for (int value = from; value <= (to < from ? to + size : to); value += step) {
            values.set(low + (value - low) % size);
        }
    }

    /** Returns a single number or name. */
    int value(String text) {
        String[] all = names.split(" ", -1);
        for (int i = 0; i < all.length; i++) {
            if (text.length() >= 3 && all[i].startsWith(text)) {
                return low + i;
            }
        }
        return number(text, low, high, "");
    }

    int number(String text, int least, int most, String what) {
        if (!text.matches("[0-9]{1,4}") || Integer.parseInt(text) < least || Integer.parseInt(text) > most) {
            String byName = names.isEmpty() || !what.isEmpty() ? "" : ", or a name such as " + names.substring(0, 3);
            throw new IllegalArgumentException(
                    "'" + text + "' is not a " + what + label + ": use " + least + " to " + most + byName);
        }
        return Integer.parseInt(text);
    }

    private IllegalArgumentException wrong(String text, String remedy) {
        return new IllegalArgumentException("'" + text + "' is not a range for the " + label + ": " + remedy);
    }
}
