package io.muster.bench.compare;

import io.muster.bench.compare.Measurement.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures systems at fixed rates in interleaved rounds, and confirms the highest rate with a p99 under 50 ms.
 *
 * <p>Arguments: a directory for data, a command, and {@link Options}. The first lines of {@code bench.sh} list them.
 */
public final class RateComparison {
    private static final String SYSTEMS = "bean,keyed,jraft,jraft_batched,jgroups";
    private static final String LOADS = "writes,cloud_writes,mixed,cloud_mixed";
    private static final String WRITE_RATES = "2500,5000,10000,15000,20000,30000,40000,50000,65000,80000,100000,125000";
    private static final String MIXED_RATES = "5000,10000,20000,40000,60000,90000,120000,180000,240000,320000,400000";
    private static final int ROUNDS = 4;
    private static final int SECONDS = 4;

    private final Clusters clusters;
    private final Options options;
    private final Path file;

    private interface Action {
        void run(Sampler sampler) throws IOException, InterruptedException;
    }

    private RateComparison(Clusters clusters, Options options) throws IOException {
        this.clusters = clusters;
        this.options = options;
        this.file = Path.of(options.all("samples").getLast()).toAbsolutePath();
        Files.createDirectories(file.resolveSibling(""));
    }

    /**
     * Runs a command.
     *
     * @param args see the class comment
     * @throws IOException if the samples cannot be read or written
     * @throws InterruptedException if this thread is interrupted
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path directory = Files.createDirectories(Path.of(args[0], "rate").toAbsolutePath());
        Path samples = directory.resolve("samples-" + Instant.now().getEpochSecond() + ".csv");
        Options options =
                new Options(List.of("samples=" + samples)).plus(List.of(args).subList(2, args.length));
        if (args[1].equals("report")) {
            report(Path.of(options.all("samples").getLast()));
            return;
        }
        try (Clusters clusters = new Clusters(directory)) {
            if (args[1].equals("script")) {
                script(clusters, options);
            } else {
                RateComparison comparison = new RateComparison(clusters, options);
                comparison.run(args[1]);
                report(comparison.file);
            }
        }
    }

    private static void script(Clusters clusters, Options options) throws IOException, InterruptedException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null && !line.equals("exit"); line = in.readLine()) {
            if (line.isBlank()) {
                continue;
            }
            List<String> words = List.of(line.strip().split("\\s+", -1));
            long began = System.nanoTime();
            try {
                new RateComparison(clusters, options.plus(words.subList(1, words.size()))).run(words.getFirst());
            } catch (IllegalArgumentException e) {
                // A mistyped line must not cost the warm clusters.
                System.out.println(e.getMessage());
            }
            System.out.println(
                    "ended after " + Duration.ofNanos(System.nanoTime() - began).toSeconds() + " s: " + line);
        }
    }

    private static void report(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new IllegalArgumentException("there are no samples in " + file + ": name a file with samples=FILE");
        }
        System.out.println(RateTable.format(Measurement.parse(Files.readAllLines(file))));
    }

    private void run(String command) throws IOException, InterruptedException {
        switch (command) {
            case "rate" -> {
                run("climb");
                run("confirm");
                run("loop");
            }
            case "climb" -> rounds(Kind.CLIMB, SYSTEMS, options.loads(LOADS), this::climb);
            case "confirm" -> rounds(Kind.CONFIRM, SYSTEMS, options.loads(LOADS), this::confirm);
            case "loop" ->
                rounds(
                        Kind.LOOP,
                        SYSTEMS,
                        options.loads("writes").stream()
                                .filter(load -> load.readsPerWrite == 0)
                                .toList(),
                        this::loop);
            case "sustain" -> rounds(Kind.SUSTAIN, "bean", options.loads("mixed,orders"), this::sustain);
            case "report" -> report(file);
            default ->
                throw new IllegalArgumentException("'" + command + "' is no command: see the first lines of bench.sh");
        }
    }

    private void rounds(Kind kind, String systems, List<Load> loads, Action action)
            throws IOException, InterruptedException {
        List<Entrant> order = new ArrayList<>(options.systems(systems));
        // Reports a missing baseline before anything is measured.
        order.forEach(Entrant::classPath);
        System.out.println("The samples are appended to " + file + "\n" + Measurement.CSV_HEADER);
        int rounds = kind == Kind.CLIMB || kind == Kind.LOOP ? options.number("rounds", ROUNDS) : 1;
        int earlier = samples().stream()
                .filter(each -> each.kind() == kind && loads.contains(each.load()) && order.contains(each.entrant()))
                .mapToInt(Measurement::round)
                .max()
                .orElse(0);
        Collections.rotate(order, -earlier);
        // Round 0 only starts the clusters, so that no warm-up lies between the samples of a round.
        for (int round = rounds > 1 ? 0 : 1; round <= rounds; round++) {
            for (Load load : loads) {
                for (Entrant entrant : order) {
                    if (entrant.runs(load)) {
                        take(earlier + round, entrant, load, round == 0 ? sampler -> {} : action);
                    }
                }
            }
            Collections.rotate(order, -1);
        }
    }

    private void take(int round, Entrant entrant, Load load, Action action) throws IOException, InterruptedException {
        try {
            action.run(new Sampler(clusters, clusters.use(entrant, load, options), file, round, entrant, load));
        } catch (IOException e) {
            System.out.println(entrant.title() + " has FAILED in round " + round + ": " + e.getMessage());
            clusters.discard();
        }
    }

    private void climb(Sampler sampler) throws IOException, InterruptedException {
        List<Measurement> round = new ArrayList<>();
        Load load = sampler.load();
        for (int rate : options.rates(sampler.entrant(), load, load.readsPerWrite == 0 ? WRITE_RATES : MIXED_RATES)) {
            round.add(sampler.offer(Kind.CLIMB, rate, options.seconds("seconds", SECONDS)));
            if (Curve.endsClimb(round)) {
                return;
            }
        }
    }

    private void confirm(Sampler sampler) throws IOException, InterruptedException {
        double crossing = Curve.of(samples(), sampler.entrant(), sampler.load()).crossing();
        if (crossing == 0) {
            System.out.println(sampler.entrant().title() + " has no rate to confirm for " + sampler.load().title);
            return;
        }
        sampler.rampUp((int) (crossing / 2));
        for (int percent : options.numbers("steps", "100,85,70").reversed()) {
            int rate = (int) (crossing * percent / 100);
            if (sampler.offer(Kind.CONFIRM, rate, options.seconds("confirm-seconds", 60))
                    .passes()) {
                return;
            }
        }
    }

    private void loop(Sampler sampler) throws IOException, InterruptedException {
        for (int callers : options.numbers("callers", "1,16")) {
            sampler.loop(callers, options.seconds("seconds", SECONDS));
        }
    }

    private void sustain(Sampler sampler) throws IOException, InterruptedException {
        for (int rate : options.rates(sampler.entrant(), sampler.load(), "30000")) {
            sampler.offer(Kind.SUSTAIN, rate, options.seconds("seconds", 600));
        }
    }

    private List<Measurement> samples() throws IOException {
        return Files.exists(file) ? Measurement.parse(Files.readAllLines(file)) : List.of();
    }
}
