package io.muster.testing;

import io.muster.testing.nemesis.Schedule;
import io.muster.testing.nemesis.Swarm;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects the part of a seed to run. The same values always give the same run.
 *
 * @param seed the seed
 * @param faults numbers of the faults to inject; null for all faults of the seed
 * @param clients maximum number of simulated clients; the seed may choose fewer
 * @param faultMillis simulated time after which the faults end
 */
public record Replay(long seed, @Nullable SortedSet<Integer> faults, int clients, long faultMillis) {
    private static final String SEED = "muster.sim.seed";
    private static final String FAULTS = "muster.sim.faults";
    private static final String CLIENTS = "muster.sim.clients";
    private static final String MILLIS = "muster.sim.millis";
    private static final String NONE = "none";
    private static final long LONGEST_MILLIS = Swarm.LONGEST_MICROS / 1_000;

    /**
     * Checks that there is at least one client and that the duration of fault injection is in range, and makes an
     * immutable copy of {@code faults}.
     */
    public Replay {
        faults = faults == null ? null : Collections.unmodifiableSortedSet(new TreeSet<>(faults));
        if (clients < 1) {
            throw new IllegalArgumentException(CLIENTS + "=" + clients + ": must be at least 1");
        }
        if (faultMillis < 0 || faultMillis > LONGEST_MILLIS) {
            throw new IllegalArgumentException(MILLIS + "=" + faultMillis + ": must be 0 to " + LONGEST_MILLIS);
        }
    }

    /** Returns the settings that run the simulation of a seed in full, with all its faults and clients. */
    public static Replay whole(long seed) {
        return new Replay(seed, null, Integer.MAX_VALUE, LONGEST_MILLIS);
    }

    /**
     * Returns the simulation settings for a seed, with any limits on faults, clients and duration that the {@code
     * muster.sim.*} system properties set. Without these properties, the simulation runs in full.
     *
     * @throws IllegalArgumentException if a property is invalid
     */
    public static Replay asked(long seed) {
        String numbers = System.getProperty(FAULTS);
        return new Replay(
                seed,
                numbers == null ? null : parse(numbers),
                Integer.getInteger(CLIENTS, Integer.MAX_VALUE),
                Long.getLong(MILLIS, LONGEST_MILLIS));
    }

    private static SortedSet<Integer> parse(String numbers) {
        TreeSet<Integer> parsed = new TreeSet<>();
        if (!numbers.equals(NONE)) {
            for (String number : numbers.split(",", -1)) {
                if (!number.matches("[1-9]\\d{0,8}")) {
                    throw new IllegalArgumentException(
                            FAULTS + "=" + numbers + ": expected comma-separated fault numbers, or " + NONE);
                }
                parsed.add(Integer.valueOf(number));
            }
        }
        return parsed;
    }

    /** Returns whether these settings run the simulation in full, with no limit on its faults, clients or duration. */
    public boolean isWhole() {
        return equals(whole(seed));
    }

    /** Returns a copy of these simulation settings that injects only the planned faults with the given numbers. */
    public Replay only(Collection<Integer> numbers) {
        return new Replay(seed, new TreeSet<>(numbers), clients, faultMillis);
    }

    /** Returns a copy that runs at most the given number of simulated clients. */
    public Replay withClients(int most) {
        return new Replay(seed, faults, most, faultMillis);
    }

    /** Returns a copy of these simulation settings that stops injecting faults at the given simulated time. */
    public Replay until(long millis) {
        return new Replay(seed, faults, clients, millis);
    }

    Schedule schedule() {
        return faults == null ? Schedule.whole() : Schedule.only(faults);
    }

    /** Returns the {@code -D} options that make a test run the simulation with these settings. */
    public String properties() {
        StringBuilder text = new StringBuilder("-D" + SEED + "=" + seed);
        if (faults != null) {
            text.append(" -D" + FAULTS + "=")
                    .append(
                            faults.isEmpty()
                                    ? NONE
                                    : faults.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        if (clients != Integer.MAX_VALUE) {
            text.append(" -D" + CLIENTS + "=").append(clients);
        }
        if (faultMillis != LONGEST_MILLIS) {
            text.append(" -D" + MILLIS + "=").append(faultMillis);
        }
        return text.toString();
    }

    /** Returns the shell command that repeats this run from the root of the repository. */
    public String command() {
        return "mvn -q -pl muster-testing -am test -Dtest=SeedsTest -Dsurefire.failIfNoSpecifiedTests=false "
                + properties();
    }

    /** Parses the output of {@link #properties} or {@link #command}. */
    public static Replay of(String text) {
        Replay read = null;
        for (String word : Arrays.asList(text.strip().split(" ", -1))) {
            int end = word.indexOf('=');
            String value = word.substring(end + 1);
            if (word.startsWith("-D" + SEED + "=")) {
                read = whole(Long.parseLong(value));
            } else if (read != null && word.startsWith("-D" + FAULTS + "=")) {
                read = read.only(parse(value));
            } else if (read != null && word.startsWith("-D" + CLIENTS + "=")) {
                read = read.withClients(Integer.parseInt(value));
            } else if (read != null && word.startsWith("-D" + MILLIS + "=")) {
                read = read.until(Long.parseLong(value));
            }
        }
        if (read == null) {
            throw new IllegalArgumentException("no -D" + SEED + "=N in: " + text);
        }
        return read;
    }

    @Override
    public String toString() {
        return properties();
    }
}
