package io.muster.bench.compare;

import io.muster.bench.compare.Measurement.Cost;
import io.muster.bench.compare.Measurement.Kind;
import io.muster.bench.compare.Measurement.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** Takes the samples of one system under one load in one round. Each is printed and appended to a file at once. */
record Sampler(Clusters clusters, ProcessCluster cluster, Path file, int round, Entrant entrant, Load load) {
    private static final Duration LEAD_IN = Duration.ofMillis(250);
    private static final int RAMP_SECONDS = 5;

    private record Counts(long cpuMicros, long idleMicros, long snapshots, long leaderships, long compilingMillis) {
        Cost since(Counts before, double requests) {
            return new Cost(
                    (cpuMicros - before.cpuMicros) / Math.max(1, requests),
                    snapshots - before.snapshots,
                    leaderships - before.leaderships,
                    compilingMillis - before.compilingMillis,
                    (idleMicros - before.idleMicros) / 1000);
        }
    }

    /** Offers requests at a fixed rate. */
    Measurement offer(Kind kind, int rate, Duration length) throws IOException, InterruptedException {
        OpenLoop.EarlyEnd earlyEnd =
                switch (kind) {
                    case CONFIRM -> OpenLoop.EarlyEnd.P99_MISSED;
                    case SUSTAIN -> OpenLoop.EarlyEnd.NEVER;
                    case CLIMB, LOOP -> OpenLoop.EarlyEnd.OVERLOADED;
                };
        Counts before = counts();
        Arrivals seen = cluster.arrivals(rate, load.readsPerWrite, LEAD_IN, length, earlyEnd);
        Cost cost = counts().since(before, seen.latencies().getTotalCount() + rate * LEAD_IN.toMillis() / 1000.0);
        if (kind == Kind.SUSTAIN) {
            System.out.println("slow seconds: " + seen.slowSeconds());
        }
        return finish(new Measurement(kind, round, entrant, load, 0, rate, Outcome.of(seen), cost));
    }

    /**
     * Raises the load to a rate, and records nothing. The first requests after an idle time discard compiled code, and
     * one such second would decide a confirmation.
     */
    void rampUp(int rate) throws IOException, InterruptedException {
        for (int step = 1; step <= RAMP_SECONDS; step++) {
            cluster.arrivals(
                    rate * step / RAMP_SECONDS,
                    load.readsPerWrite,
                    Duration.ZERO,
                    Duration.ofSeconds(1),
                    OpenLoop.EarlyEnd.OVERLOADED);
        }
        cluster.awaitRest(ProcessCluster.SHORT_REST);
    }

    /** Lets callers in the leader's process write in a loop. */
    void loop(int callers, Duration length) throws IOException, InterruptedException {
        Counts before = counts();
        Sample sample = cluster.sample(new Scenario(Scenario.Origin.LEADER, false, callers, 16), LEAD_IN, length);
        Cost cost = counts().since(before, (double) sample.calls());
        Outcome outcome = new Outcome((int) length.toSeconds(), true, 0, 0, 0, 0);
        finish(new Measurement(Kind.LOOP, round, entrant, load, callers, (int) sample.perSecond(), outcome, cost));
    }

    private Counts counts() throws IOException {
        return new Counts(
                cluster.cpuMicros(),
                clusters.idleMicros(),
                cluster.sum("snapshots"),
                cluster.sum("leaderships"),
                cluster.sum("compiling"));
    }

    private Measurement finish(Measurement sample) throws IOException, InterruptedException {
        System.out.println(sample.csv());
        String header = Files.exists(file) ? "" : Measurement.CSV_HEADER + "\n";
        Files.writeString(file, header + sample.csv() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        // A backlog, or a follower that catches up, must not fall into the next sample.
        cluster.awaitRest(sample.isOverloaded() ? ProcessCluster.LONG_REST : ProcessCluster.SHORT_REST);
        cluster.followLeader();
        cluster.checkWrites();
        return sample;
    }
}
