package io.muster.service.queue;

import io.muster.MusterConfig;
import io.muster.service.internal.Names;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The most starts in any period of a given length.
 *
 * @param permits the number of starts, 1 to 1,000,000
 * @param period the length of the period, 10 ms to 31 days
 */
public record Rate(int permits, Duration period) {
    private static final Pattern TEXT = Pattern.compile("(\\d[\\d_]{0,8})\\s*(?:/|per\\s)\\s*(.+)");

    /**
     * Checks the values, and drops fractions of a millisecond.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public Rate {
        if (permits < 1 || permits > 1_000_000) {
            throw new IllegalArgumentException("a rate of " + permits + " permits: use 1 to 1000000");
        }
        if (period.compareTo(Duration.ofMillis(10)) < 0 || period.compareTo(Duration.ofDays(31)) > 0) {
            throw new IllegalArgumentException("a rate with a period of " + period + ": use 10ms to 31d");
        }
        period = Duration.ofMillis(period.toMillis());
    }

    /**
     * {@return the rate that a text describes}
     *
     * @param text such as {@code 100/s}, {@code 5/10s} or {@code 600 per minute}
     * @throws IllegalArgumentException if the text is not a rate
     */
    public static Rate parse(String text) {
        Matcher parts = TEXT.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw notARate(text);
        }
        String unit = parts.group(2)
                .replaceAll("\\s*(milliseconds?)$", "ms")
                .replaceAll("\\s*(sec|second)s?$", "s")
                .replaceAll("\\s*(min|minute)s?$", "m")
                .replaceAll("\\s*(hr|hour)s?$", "h")
                .replaceAll("\\s*days?$", "d");
        Duration period;
        try {
            period = MusterConfig.duration(unit.matches("ms|[smhd]") ? "1" + unit : unit);
        } catch (IllegalArgumentException e) {
            throw notARate(text);
        }
        return new Rate(Integer.parseInt(parts.group(1).replace("_", "")), period);
    }

    private static IllegalArgumentException notARate(String text) {
        return new IllegalArgumentException("'" + Names.shown(text, 40)
                + "' is not a rate: write a number and a period, such as 100/s, 5/10s or 600 per minute");
    }

    /** {@return the text that {@link #parse} reads, such as {@code 5/10s}} */
    @Override
    public String toString() {
        long millis = period.toMillis();
        String length = millis % 3_600_000 == 0
                ? millis / 3_600_000 + "h"
                : millis % 60_000 == 0
                        ? millis / 60_000 + "m"
                        : millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
        return permits + "/" + length.replaceFirst("^1(?=[a-z])", "");
    }
}
