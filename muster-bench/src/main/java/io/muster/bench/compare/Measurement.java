package io.muster.bench.compare;

import java.util.Locale;

/**
 * One sample of a cluster at one rate.
 *
 * @param warm whether the cluster had finished its warm-up
 * @param cpuMicros the CPU time of all three processes for one request
 * @param snapshots the snapshots of all three nodes
 */
record Measurement(
        int round,
        Entrant entrant,
        Load load,
        int rate,
        boolean warm,
        Arrivals seen,
        double cpuMicros,
        long snapshots) {
    static final String CSV_HEADER =
            "round,system,load,rate,warm,complete,p50_ms,p99_ms,p999_ms,cpu_us,snapshots,seconds,slow_seconds";

    boolean passes() {
        return !seen.isOverloaded() && seen.millisAt(99) < Arrivals.SLOW_MILLIS;
    }

    String csv() {
        return String.format(
                        Locale.ROOT,
                        "%d,%s,%s,%d,%b,%b,%.2f,%.2f,%.2f,%.1f,%d,%d,%d",
                        round,
                        entrant,
                        load,
                        rate,
                        warm,
                        !seen.isOverloaded(),
                        seen.millisAt(50),
                        seen.millisAt(99),
                        seen.millisAt(99.9),
                        cpuMicros,
                        snapshots,
                        seen.seconds().stream()
                                .filter(second -> second.requests() > 0)
                                .count(),
                        seen.slowSeconds().size())
                .toLowerCase(Locale.ROOT);
    }
}
