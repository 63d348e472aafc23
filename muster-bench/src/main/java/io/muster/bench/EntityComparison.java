package io.muster.bench;

import io.muster.bench.EntityBenchmark.Cost;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the persisted entity calls of this build with those of another, in interleaved rounds. Each build runs the
 * load of {@link EntityBenchmark} in a JVM of its own, with the options of this one.
 *
 * <p>Arguments: a directory for the data, the class path of the other build's modules, then optionally the number of
 * rounds, the seconds of each and the seconds of each build's warm-up.
 */
public final class EntityComparison {
    private static final Pattern MODULE = Pattern.compile("muster-(core|node|testing|services|mvstore|cdi)\\b");

    private EntityComparison() {}

    /**
     * Runs the comparison and prints each round and the medians.
     *
     * @param arguments as described for the class
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length < 2 || !Stream.of(arguments).skip(2).allMatch(number -> number.matches("[1-9]\\d{0,3}"))) {
            System.err.println("usage: EntityComparison DIRECTORY CLASS_PATH [ROUNDS [SECONDS [WARM_UP_SECONDS]]]");
            System.exit(2);
        }
        Path root = Files.createDirectories(Path.of(arguments[0], "entities-" + System.currentTimeMillis()));
        int rounds = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 9;
        int seconds = arguments.length > 3 ? Integer.parseInt(arguments[3]) : 3;
        int warmUp = arguments.length > 4 ? Integer.parseInt(arguments[4]) : 55;
        String own = System.getProperty("java.class.path", "");
        String other = Stream.concat(
                        Stream.of(arguments[1]),
                        Stream.of(own.split(File.pathSeparator, -1))
                                .filter(MODULE.asPredicate().negate()))
                .collect(Collectors.joining(File.pathSeparator));
        List<BenchmarkProcess> builds = new ArrayList<>();
        try {
            for (String name : List.of("this", "other")) {
                builds.add(start(name.equals("this") ? own : other, root.resolve(name)));
                System.out.println("warm-up of the " + name + " build: " + round(builds.getLast(), warmUp));
            }
            compare(builds, rounds, seconds);
        } finally {
            for (BenchmarkProcess build : builds) {
                build.process().destroyForcibly().waitFor();
            }
        }
    }

    private static BenchmarkProcess start(String classPath, Path directory) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home", ""), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", classPath, Build.class.getName(), directory.toString()));
        return new BenchmarkProcess(new ProcessBuilder(command)
                .redirectError(new File(directory + ".log"))
                .start());
    }

    private static Cost round(BenchmarkProcess build, int seconds) throws IOException {
        build.say(Integer.toString(seconds));
        double[] cost = Stream.of(build.hear().split(" ", -1))
                .mapToDouble(Double::parseDouble)
                .toArray();
        return new Cost(cost[0], cost[1], cost[2], cost[3], cost[4]);
    }

    private static void compare(List<BenchmarkProcess> builds, int rounds, int seconds) throws IOException {
        List<List<Cost>> costs = List.of(new ArrayList<>(), new ArrayList<>());
        for (int round = 1; round <= rounds; round++) {
            for (int build : List.of(round % 2, 1 - round % 2)) {
                Cost cost = round(builds.get(build), seconds);
                costs.get(build).add(cost);
                System.out.println("round " + round + (build == 0 ? ", this:  " : ", other: ") + cost);
            }
        }
        summarize("calls a second", costs, Cost::perSecond);
        summarize("CPU time of a call in us", costs, Cost::cpuMicros);
        summarize("kB allocated for a call", costs, Cost::kilobytes);
    }

    private static void summarize(String name, List<List<Cost>> costs, ToDoubleFunction<Cost> figure) {
        List<Double> own = costs.getFirst().stream().map(figure::applyAsDouble).toList();
        List<Double> other = costs.getLast().stream().map(figure::applyAsDouble).toList();
        List<Double> ratios = IntStream.range(0, own.size())
                .mapToObj(i -> own.get(i) / other.get(i))
                .toList();
        System.out.println(name + ": this " + Rounds.summary(own) + ", other " + Rounds.summary(other)
                + ", this / other " + Rounds.summary(ratios));
    }

    /** The JVM of one build. For each number of seconds on its input, it runs the load and prints the cost. */
    static final class Build {
        private Build() {}

        public static void main(String[] arguments) throws IOException {
            PrintStream answers = System.out;
            System.setOut(System.err);
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            try (BeanCluster cluster = EntityBenchmark.start(Path.of(arguments[0]))) {
                List<EntityBenchmark.Client> clients = cluster.all(EntityBenchmark.Client.class);
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                    Cost cost = EntityBenchmark.calls(clients, Duration.ofSeconds(Integer.parseInt(line)));
                    answers.println(cost.perSecond() + " " + cost.cpuMicros() + " " + cost.kilobytes() + " "
                            + cost.entries() + " " + cost.frames());
                }
            }
        }
    }
}
