package io.muster.bench.compare;

import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Scanner;

/**
 * One sample of a cluster, which is one line of the CSV file.
 *
 * @param callers the number of callers in a loop, or 0
 * @param rate the requests a second that were offered, or that the callers reached
 */
record Measurement(
        Kind kind, int round, Entrant entrant, Load load, int callers, int rate, Outcome outcome, Cost cost) {
    static final String CSV_HEADER = "kind,round,system,load,callers,rate,seconds,complete,p50_ms,p99_ms,failed,"
            + "slow_seconds,cpu_us,snapshots,leader_changes,compiling_ms,idle_clusters_ms";

    /** The least p99 that an overloaded sample counts as. Its percentiles lack the calls that failed or never began. */
    static final double OVERLOADED_MILLIS = 500;

    enum Kind {
        CLIMB,
        CONFIRM,
        SUSTAIN,
        LOOP
    }

    /** What the callers saw. The percentiles are in milliseconds, and 0 for callers in a loop. */
    record Outcome(int seconds, boolean complete, double p50, double p99, long failed, int slowSeconds) {
        static Outcome of(Arrivals seen) {
            return new Outcome(
                    (int) seen.seconds().stream()
                            .filter(second -> second.requests() > 0)
                            .count(),
                    !seen.abandoned(),
                    seen.millisAt(50),
                    seen.millisAt(99),
                    seen.failures(),
                    seen.slowSeconds().size());
        }
    }

    /**
     * What the three nodes did together.
     *
     * @param cpuMicros the CPU time for one request
     * @param compilingMillis the time of the compilers, which is high in a cold cluster
     * @param idleMillis the CPU time that the clusters of the other systems took meanwhile
     */
    record Cost(double cpuMicros, long snapshots, long leaderChanges, long compilingMillis, long idleMillis) {}

    boolean isOverloaded() {
        return !outcome.complete || outcome.failed > 0;
    }

    /** Returns the p99 by which the sample is judged. */
    double millis() {
        return Math.max(outcome.p99, isOverloaded() ? OVERLOADED_MILLIS : 0);
    }

    boolean passes() {
        return millis() < Arrivals.SLOW_MILLIS;
    }

    String csv() {
        return String.format(
                        Locale.ROOT,
                        "%s,%d,%s,%s,%d,%d,%d,%b,%.2f,%.2f,%d,%d,%.1f,%d,%d,%d,%d",
                        kind,
                        round,
                        entrant,
                        load,
                        callers,
                        rate,
                        outcome.seconds,
                        outcome.complete,
                        outcome.p50,
                        outcome.p99,
                        outcome.failed,
                        outcome.slowSeconds,
                        cost.cpuMicros,
                        cost.snapshots,
                        cost.leaderChanges,
                        cost.compilingMillis,
                        cost.idleMillis)
                .toLowerCase(Locale.ROOT);
    }

    static List<Measurement> parse(List<String> csv) {
        return csv.stream()
                .filter(line -> !line.isBlank() && !line.equals(CSV_HEADER))
                .map(Measurement::parseLine)
                .toList();
    }

    private static Measurement parseLine(String line) {
        try (Scanner in =
                new Scanner(line.toUpperCase(Locale.ROOT)).useDelimiter(",").useLocale(Locale.ROOT)) {
            return new Measurement(
                    Kind.valueOf(in.next()),
                    in.nextInt(),
                    Entrant.valueOf(in.next()),
                    Load.valueOf(in.next()),
                    in.nextInt(),
                    in.nextInt(),
                    new Outcome(
                            in.nextInt(),
                            in.nextBoolean(),
                            in.nextDouble(),
                            in.nextDouble(),
                            in.nextLong(),
                            in.nextInt()),
                    new Cost(in.nextDouble(), in.nextLong(), in.nextLong(), in.nextLong(), in.nextLong()));
        } catch (IllegalArgumentException | NoSuchElementException e) {
            throw new IllegalArgumentException(
                    "'" + line + "' is no sample: it must have the columns " + CSV_HEADER, e);
        }
    }
}
