package io.muster.testing.scale;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * The seeds of one randomized test. The system property {@code muster.test.seeds} replaces the test's own seeds by one
 * seed ({@code 17}), a range ({@code 1..200}), or a share of the test's full number ({@code 5000+10%}).
 *
 * @param first the first seed
 * @param count the number of seeds
 * @param fixed whether these are the test's own seeds; only those are known to reach its rare situations
 */
public record SeedRange(long first, int count, boolean fixed) {
    private static final String PROPERTY = "muster.test.seeds";
    private static final Pattern SELECTION = Pattern.compile("(\\d{1,9})(?:\\.\\.(\\d{1,9})|\\+([1-9]\\d{0,3})%)?");

    /** Returns the selected seeds. By default, those are {@code quick} seeds from 1, or {@code full} in a deep run. */
    public static SeedRange of(int quick, int full) {
        return from(1, quick, full);
    }

    /** Returns the selected seeds, like {@link #of}, with another first seed by default. */
    public static SeedRange from(long first, int quick, int full) {
        String selection = System.getProperty(PROPERTY);
        return selection == null
                ? new SeedRange(first, Boolean.getBoolean("muster.deep") ? full : quick, true)
                : parse(selection, full);
    }

    static SeedRange parse(String selection, int full) {
        Matcher parts = SELECTION.matcher(selection.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    PROPERTY + "=" + selection + ": use a seed, FIRST..LAST or FIRST+10%, with at most nine digits");
        }
        int first = Integer.parseInt(parts.group(1));
        if (parts.group(3) != null) {
            return new SeedRange(first, Math.ceilDiv(full * Integer.parseInt(parts.group(3)), 100), false);
        }
        int last = parts.group(2) == null ? first : Integer.parseInt(parts.group(2));
        if (last < first) {
            throw new IllegalArgumentException(PROPERTY + "=" + selection + ": put the smaller seed first");
        }
        return new SeedRange(first, last - first + 1, false);
    }

    /** Returns the command that repeats one seed of a test, which is a class or {@code CLASS#METHOD}. */
    public static String command(String test, long seed) {
        return ".ci/test " + test + " -D" + PROPERTY + "=" + seed;
    }

    /** Returns the seeds in ascending order. */
    public long[] toArray() {
        return LongStream.range(first, first + count).toArray();
    }
}
