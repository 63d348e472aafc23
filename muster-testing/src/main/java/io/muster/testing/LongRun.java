package io.muster.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs consecutive seeds of {@link SwarmRun} on several threads for a given number of simulated hours. It prints
 * progress every minute and keeps a summary table in a file, so that an interrupted run still has one. Failures are
 * minimised at the end. Usage: {@code java -cp ... io.muster.testing.LongRun SIMULATED_HOURS [FROM_SEED] [TABLE]
 * [THREADS]}.
 */
public final class LongRun {
    private static final int FAILURES_MAX = 3;
    private static final long MICROS_AN_HOUR = 3_600_000_000L;
    private static final long LINE_MILLIS = 60_000;
    private static final int LINES_A_TABLE = 10;

    private final long wantedMicros;
    private final long from;
    private final int threads;
    private final AtomicLong next;
    private final Totals totals = new Totals();
    private final TreeMap<Long, Throwable> failures = new TreeMap<>();
    private final long started = System.nanoTime();

    private LongRun(double hours, long from, int threads) {
        if (!(hours > 0 && hours <= 1_000_000)) {
            throw new IllegalArgumentException(hours + " simulated hours: must be more than 0 and at most 1000000");
        }
        if (threads < 1) {
            throw new IllegalArgumentException(threads + " threads: must be at least 1");
        }
        this.wantedMicros = (long) (hours * MICROS_AN_HOUR);
        this.from = from;
        this.threads = threads;
        this.next = new AtomicLong(from);
    }

    /**
     * Runs randomized simulations with consecutive seeds until they add up to the given simulated time. Produces a
     * summary table that lists each failure with the command that reproduces it.
     *
     * @param hours the simulated hours to run, which may be fractional
     * @param from first seed
     * @param table the file to which the summary table is written periodically and at the end
     * @param threads the number of simulations to run in parallel
     * @return the text of the summary table
     */
    public static String run(double hours, long from, Path table, int threads) {
        return new LongRun(hours, from, threads).run(table);
    }

    private String run(Path table) {
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            workers.add(Thread.ofPlatform().name("muster-sim-" + i).start(this::work));
        }
        int lines = 0;
        for (Thread worker : workers) {
            while (!ended(worker)) {
                System.out.println(progress());
                if (++lines % LINES_A_TABLE == 0) {
                    write(table, table());
                }
            }
        }
        // The table includes the elapsed time, so a second rendering could differ from the file.
        String summary = table();
        write(table, summary);
        minimise();
        return summary;
    }

    /**
     * Reduces each failed simulation to a small set of faults that still fails, and prints the result. This is slow, so
     * it runs after the summary table has been written to its file.
     */
    private void minimise() {
        failures.forEach((seed, failure) -> {
            if (failure instanceof SimFailure whole
                    && !Minimiser.Budget.DEFAULT.time().isZero()) {
                System.out.println(Minimiser.smallest(seed, whole).getMessage());
            }
        });
    }

    private static boolean ended(Thread worker) {
        try {
            worker.join(LINE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while simulations were running", e);
        }
        return !worker.isAlive();
    }

    private void work() {
        while (totals.simulatedMicros() < wantedMicros && failed() < FAILURES_MAX) {
            long seed = next.getAndIncrement();
            try {
                totals.add(SwarmRun.run(Replay.whole(seed)));
            } catch (RuntimeException | Error broken) {
                add(seed, broken);
            }
        }
    }

    private int failed() {
        synchronized (failures) {
            return failures.size();
        }
    }

    private void add(long seed, Throwable failure) {
        synchronized (failures) {
            failures.put(seed, failure);
        }
        System.out.println(failure.getMessage());
    }

    private long realSeconds() {
        return Math.max(1, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - started));
    }

    private String progress() {
        return String.format(
                Locale.ROOT,
                "%.1f of %.1f simulated hours, %s, %d failures, %d simulated seconds per second on each of %d threads",
                (double) totals.simulatedMicros() / MICROS_AN_HOUR,
                (double) wantedMicros / MICROS_AN_HOUR,
                totals,
                failed(),
                totals.simulatedSeconds() / realSeconds() / threads,
                threads);
    }

    private static void write(Path table, String text) {
        try {
            Path directory = table.toAbsolutePath().getParent();
            if (directory != null) {
                Files.createDirectories(directory);
            }
            Files.writeString(table, text);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the table of the run to " + table, e);
        }
    }

    private String table() {
        StringBuilder text = new StringBuilder("| Measure | Value |\n|---|---|\n");
        text.append(String.format("| first seed | %d |%n", from));
        text.append(String.format(
                Locale.ROOT, "| simulated hours | %.1f |%n", (double) totals.simulatedMicros() / MICROS_AN_HOUR));
        text.append(String.format("| real seconds, %d threads | %,d |%n", threads, realSeconds()));
        text.append(String.format(
                "| simulated seconds per second and thread | %d |%n",
                totals.simulatedSeconds() / realSeconds() / threads));
        synchronized (failures) {
            text.append(String.format("| failures | %d |%n", failures.size()));
            failures.forEach((seed, what) -> text.append(String.format("| failure | %s |%n", line(seed, what))));
        }
        return text.append(totals.rows()).toString();
    }

    private static String line(long seed, Throwable failure) {
        String headline =
                String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
        return (headline + "; " + Replay.whole(seed).command()).replace('|', '/');
    }

    /**
     * Runs randomized simulations with consecutive seeds until they add up to the given simulated time. Exits with
     * status 1 if any simulation failed.
     *
     * @param arguments the simulated hours and, optionally, the first seed, the output file for the summary of results
     *     and the number of threads
     */
    public static void main(String[] arguments) {
        if (arguments.length < 1 || arguments.length > 4) {
            System.err.println("usage: LongRun SIMULATED_HOURS [FROM_SEED] [TABLE] [THREADS]");
            System.exit(2);
        }
        long from = arguments.length > 1 ? Long.parseLong(arguments[1]) : 0;
        Path table = Path.of(arguments.length > 2 ? arguments[2] : "long-run.md");
        int threads = arguments.length > 3
                ? Integer.parseInt(arguments[3])
                : Runtime.getRuntime().availableProcessors();
        LongRun run = new LongRun(Double.parseDouble(arguments[0]), from, threads);
        System.out.print(run.run(table));
        System.out.println("table written to " + table);
        if (run.failed() > 0) {
            System.exit(1);
        }
    }
}
