package io.muster.bench;

import io.muster.LargeMap;
import io.muster.MusterNode;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.lock.Held;
import io.muster.service.lock.Locks;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.Schedule;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the map and the lock with a replicated bean in interleaved rounds, and measures idle locks and schedules.
 *
 * <p>Arguments: a directory for the data, then optionally the number of rounds and the seconds of each.
 */
public final class ServicesBenchmark {
    private static final int CALLERS = 256;
    private static final List<String> KEYS =
            IntStream.range(0, 10_000).mapToObj(i -> "key-" + i).toList();
    private static final String VALUE = "sixteen bytes ..";
    private static final Duration IDLE = Duration.ofSeconds(20);

    private ServicesBenchmark() {}

    /** The baseline: a bean that does what the map does. */
    @Replicated
    public static class Plain {
        private final Map<String, String> entries = new LargeMap<>();

        /** Called by the container. */
        public Plain() {}

        /** Puts an entry and returns the previous value. */
        @Write
        public @Nullable String put(String key, String value) {
            return entries.put(key, value);
        }
    }

    /** The services under test. */
    @Dependent
    static class Client {
        final ReplicatedMap<String, String> map;
        final Locks locks;
        final ClusterSchedules schedules;

        @Inject
        Client(@Named("map") ReplicatedMap<String, String> map, Locks locks, ClusterSchedules schedules) {
            this.map = map;
            this.locks = locks;
            this.schedules = schedules;
        }
    }

    /**
     * Runs the measurements and prints each round and the medians.
     *
     * @param arguments see the class comment
     * @throws Exception if a call fails, which makes the run invalid
     */
    public static void main(String[] arguments) throws Exception {
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5;
        Duration length = Duration.ofSeconds(arguments.length > 2 ? Integer.parseInt(arguments[2]) : 3);
        Path directory = Path.of(arguments[0], "services-" + System.currentTimeMillis());
        try (BeanCluster cluster = new BeanCluster(directory, Plain.class, Client.class)) {
            Plain plain = cluster.onLeader(MusterNode.DEFAULT_GROUP, Plain.class);
            ReplicatedMap<String, String> map = cluster.onLeader("muster-data", Client.class).map;
            Locks locks = cluster.onLeader("muster-locks", Client.class).locks;
            double puts = median(
                    "map / bean",
                    rounds,
                    () -> rate(CALLERS, length, key -> map.put(key, VALUE)),
                    () -> rate(CALLERS, length, key -> plain.put(key, VALUE)));
            double writes = median(
                    "bean / lock",
                    rounds,
                    () -> rate(1, length, key -> plain.put(key, VALUE)),
                    () -> rate(
                            1,
                            length,
                            key -> locks.lock(key).tryAcquire().orElseThrow().close()));
            System.out.printf(Locale.ROOT, "median map puts / bean writes at 256 callers = %.2f, target 0.8%n", puts);
            System.out.printf(Locale.ROOT, "median lock and unlock = %.2f single writes, target 2.5%n", writes);
            idle(cluster, locks);
        }
    }

    /** The first two rounds warm up the compiler. */
    private static double median(String what, int rounds, DoubleSupplier over, DoubleSupplier under) {
        List<Double> ratios = new ArrayList<>();
        for (int round = -1; round <= rounds; round++) {
            double above = over.getAsDouble();
            double below = under.getAsDouble();
            if (round > 0) {
                ratios.add(above / below);
                System.out.printf(Locale.ROOT, "round %d, %s: %.0f/s and %.0f/s%n", round, what, above, below);
            }
        }
        return ratios.stream().sorted().toList().get((rounds - 1) / 2);
    }

    private static double rate(int callers, Duration length, Consumer<String> call) {
        long end = System.nanoTime() + length.toNanos();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Supplier<Long> caller = () -> {
                long count = 0;
                for (; System.nanoTime() - end < 0; count++) {
                    call.accept(KEYS.get(ThreadLocalRandom.current().nextInt(KEYS.size())));
                }
                return count;
            };
            List<CompletableFuture<Long>> all = Stream.generate(() -> CompletableFuture.supplyAsync(caller, threads))
                    .limit(callers)
                    .toList();
            return (double) all.stream().mapToLong(CompletableFuture::join).sum() / length.toSeconds();
        }
    }

    private static void idle(BeanCluster cluster, Locks locks) throws InterruptedException {
        printProcessor("nothing");
        List<Held> holds = KEYS.stream()
                .map(key -> locks.lock(key).tryAcquire().orElseThrow())
                .toList();
        printProcessor("10,000 held locks");
        holds.forEach(Held::close);
        for (Client client : cluster.all(Client.class)) {
            KEYS.subList(0, 1000)
                    .forEach(name -> client.schedules.register(name, Schedule.every(Duration.ofHours(1)), run -> {}));
        }
        printProcessor("1,000 waiting schedules");
    }

    private static void printProcessor(String what) throws InterruptedException {
        Thread.sleep(IDLE.dividedBy(2));
        Duration before = processorTime();
        Thread.sleep(IDLE);
        double percent = 100.0 * processorTime().minus(before).toMillis() / IDLE.toMillis();
        System.out.printf(Locale.ROOT, "idle with %s: %.2f %% of a core for all three nodes%n", what, percent);
    }

    private static Duration processorTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
