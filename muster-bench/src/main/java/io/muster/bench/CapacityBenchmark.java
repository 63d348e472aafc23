package io.muster.bench;

import io.muster.MusterNode;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.testing.files.Directories;
import io.muster.testing.process.Await;
import io.muster.testing.proxy.FreePort;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the heap, the platform threads and the idle processor time of nodes, shards, entities and workflows.
 *
 * <p>All nodes run in this process. A figure is the difference between two measurements after a full collection.
 * Replicated state is measured after a snapshot and a restart, so that log entries in memory do not count.
 */
public final class CapacityBenchmark {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration SETTLE = Duration.ofSeconds(5);
    private static final Duration IDLE = Duration.ofSeconds(10);
    private static final int FEW = 12;
    private static final int MANY = 120;
    private static final int ACTIVE = 9_000;
    private static final int STORED = 10_000;
    private static final int CALLERS = 64;
    private static final String STATE = "x".repeat(100);

    private final Path directory;
    private final List<FreePort> ports =
            Stream.generate(FreePort::lease).limit(4).toList();
    private final List<Services> nodes = new ArrayList<>();

    /** An entity without fields of its own. */
    public interface Cell {
        /** Activates the entity and does nothing else. */
        @Rpc
        void touch();

        /** Saves a text. */
        @Rpc(persisted = true)
        void put(String text);
    }

    private record PlainCell(EntityContext self) implements Cell {
        @Override
        public void touch() {}

        @Override
        public void put(String text) {
            self.save(text);
        }
    }

    private static final class Sleeper implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            wf.sleep(Duration.ofDays(3));
            return input;
        }
    }

    /** The heap in bytes, the platform threads, and the milliseconds of processor time in each idle second. */
    private record Usage(double heap, double threads, double processor) {
        Usage minus(Usage other) {
            return new Usage(heap - other.heap, threads - other.threads, processor - other.processor);
        }

        void print(String what, int count) {
            System.out.printf(
                    Locale.ROOT,
                    "%-44s %,12.0f bytes %6.2f threads %7.3f ms/s%n",
                    what,
                    heap / count,
                    threads / count,
                    processor / count);
        }
    }

    private CapacityBenchmark(Path directory) {
        this.directory = directory;
    }

    /**
     * Prints the costs.
     *
     * @param args a directory for the temporary data of the nodes
     * @throws Exception if a node or a call fails
     */
    public static void main(String[] args) throws Exception {
        if (args.length != 1) {
            throw new IllegalArgumentException("usage: CapacityBenchmark DIRECTORY");
        }
        CapacityBenchmark benchmark =
                new CapacityBenchmark(Files.createTempDirectory(Files.createDirectories(Path.of(args[0])), "capacity"));
        try {
            benchmark.measureState();
            benchmark.measureNodesAndShards();
        } finally {
            benchmark.stop();
            benchmark.ports.forEach(FreePort::close);
            Directories.delete(benchmark.directory);
        }
    }

    private void measureNodesAndShards() throws InterruptedException {
        Usage none = usage();
        startThree("plain", 0);
        Usage plain = usage();
        plain.minus(none).print("node with one group", 3);
        startThree("few", FEW);
        Usage few = usage();
        few.minus(none).print("node with " + FEW + " shards", 3);
        start("few", FEW, 4);
        Usage fewRemote = usage().minus(few);
        startThree("many", MANY);
        Usage many = usage();
        many.minus(few).print("further shard, on a node that holds it", 3 * (MANY - FEW));
        start("many", MANY, 4);
        usage().minus(many).minus(fewRemote).print("further shard, on a node that does not", MANY - FEW);
    }

    private void measureState() throws InterruptedException, ExecutionException {
        startThree("state", FEW);
        cells().get("first").touch();
        long idle = heap();
        forEach(ACTIVE, number -> cells().get(key(number)).touch());
        print("active entity", heap() - idle, ACTIVE);

        long empty = heapAfterRestart();
        forEach(STORED, number -> cells().ref(key(number)).tell(cell -> cell.put(STATE)));
        Await.until("all states are saved", TIMEOUT, () -> metric("muster_entity_messages{state=\"queued\"}") == 0);
        long saved = heapAfterRestart();
        print("saved entity, for each replica", saved - empty, 3 * STORED);
        long estimated = metric("muster_shard_bytes");
        print("  counted against muster.shard.max-bytes", estimated, 3 * STORED);

        forEach(STORED, number -> nodes.getFirst().workflows().start(Sleeper.class, key(number), STATE));
        Await.until("all workflows sleep", TIMEOUT, () -> metric("muster_workflows{state=\"waiting\"}") == 3 * STORED);
        print("sleeping workflow, for each replica", heapAfterRestart() - saved, 3 * STORED);
        print("  counted against muster.shard.max-bytes", metric("muster_shard_bytes") - estimated, 3 * STORED);
        stop();
    }

    private static String key(int number) {
        return String.format(Locale.ROOT, "key-%08d", number);
    }

    private static void print(String what, long bytes, int count) {
        System.out.printf(Locale.ROOT, "%-44s %,12d bytes%n", what, bytes / count);
    }

    private Entities<Cell> cells() {
        return nodes.getFirst().entities().of(Cell.class);
    }

    private long metric(String prefix) {
        return nodes.stream()
                .flatMap(services -> services.node().metrics().entrySet().stream())
                .filter(metric -> metric.getKey().startsWith(prefix))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private static void forEach(int count, IntConsumer call) throws InterruptedException, ExecutionException {
        try (ExecutorService callers =
                Executors.newFixedThreadPool(CALLERS, Thread.ofVirtual().factory())) {
            List<Future<?>> calls = new ArrayList<>();
            IntStream.range(0, count).forEach(number -> calls.add(callers.submit(() -> call.accept(number))));
            for (Future<?> each : calls) {
                each.get();
            }
        }
    }

    private long heapAfterRestart() throws InterruptedException {
        for (Services services : nodes) {
            services.node()
                    .groups()
                    .forEach(group -> services.node().administration().snapshot(group, TIMEOUT));
        }
        startThree("state", FEW);
        return heap();
    }

    private void startThree(String cluster, int shards) throws InterruptedException {
        stop();
        for (int number = 1; number <= 3; number++) {
            nodes.add(open(cluster, shards, number));
        }
        settle();
    }

    private void start(String cluster, int shards, int number) throws InterruptedException {
        nodes.add(open(cluster, shards, number));
        settle();
    }

    /** The fourth node joins, and holds no shard. */
    private Services open(String cluster, int shards, int number) {
        MusterNode.Builder builder = MusterNode.builder()
                .nodeId("n" + number)
                .host("127.0.0.1")
                .port(ports.get(number - 1).number())
                .peers(IntStream.rangeClosed(1, Math.max(3, number))
                        .mapToObj(peer ->
                                "n" + peer + "=127.0.0.1:" + ports.get(peer - 1).number())
                        .collect(Collectors.joining(",")))
                .clusterName(cluster)
                .dataDirectory(directory.resolve(cluster).resolve("n" + number))
                .property("muster.bootstrap.join", number > 3 ? "true" : "auto")
                .property("muster.placement.enabled", "true")
                .property("muster.placement.drain", Boolean.toString(number > 3));
        if (shards == 0) {
            return Services.start(builder);
        }
        Services services = Services.start(
                builder.property("muster.shards", Integer.toString(shards)), Service.ENTITIES, Service.WORKFLOWS);
        services.entities()
                .register(EntityType.<Cell>builder("cell", Cell.class, PlainCell::new)
                        .maxIdle(Duration.ofHours(1))
                        .build());
        services.workflowRegistry().register(Sleeper.class, WorkflowOptions.named("sleeper"), Sleeper::new);
        return services;
    }

    private void settle() throws InterruptedException {
        for (Services services : nodes) {
            MusterNode node = services.node();
            Await.until(
                    node.id() + " is ready",
                    TIMEOUT,
                    () -> node.groups().stream()
                            .allMatch(group -> node.glance(group).ready()));
        }
        Thread.sleep(SETTLE);
    }

    private void stop() {
        nodes.forEach(Services::close);
        nodes.clear();
    }

    private static long heap() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    private static Usage usage() throws InterruptedException {
        long before = processor();
        Thread.sleep(IDLE);
        double millis = (processor() - before) / 1e6 / IDLE.toSeconds();
        return new Usage(heap(), ManagementFactory.getThreadMXBean().getThreadCount(), millis);
    }

    private static long processor() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }
}
