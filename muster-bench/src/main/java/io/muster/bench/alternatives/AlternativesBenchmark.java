package io.muster.bench.alternatives;

import io.muster.bench.BenchmarkProcess;
import io.muster.testing.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Measures Muster beside its alternatives, and prints a table for each kind of work. */
public final class AlternativesBenchmark {
    /** The options that Hazelcast asks for at its start. */
    private static final List<String> HAZELCAST_OPTIONS = List.of(
            "--add-modules=java.se",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.management/sun.management=ALL-UNNAMED",
            "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

    private final Path directory;
    private final Options options;
    private final Table table;
    private final List<Product> products;
    private final Results results = new Results();

    private AlternativesBenchmark(Path directory, Options options, Table table) {
        this.directory = directory.resolve(Options.name(table));
        this.options = options;
        this.table = table;
        this.products = options.products(table);
    }

    /** Takes the directory for data and logs, and then the {@link Options}. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Options options;
        try {
            // A mistake must not wait until the first tables are done.
            options = new Options(List.of(args).subList(1, args.length));
            for (Table table : options.tables()) {
                options.products(table).forEach(Product::requirePrograms);
            }
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        Path directory = Path.of(args[0], "alternatives").toAbsolutePath();
        for (Table table : options.tables()) {
            if (!options.products(table).isEmpty()) {
                try (Processes processes = new Processes(options)) {
                    new AlternativesBenchmark(directory, options, table).run(processes);
                }
            }
        }
    }

    private void run(Processes processes) throws IOException, InterruptedException {
        System.err.println("Data and logs are in " + directory);
        String heading = Options.name(table) + ": " + options.rounds() + (options.rounds() == 1 ? " round" : " rounds");
        if (table == Table.START) {
            starts(processes);
        } else if (table == Table.HTTP) {
            HttpService service = new HttpService(processes, emptyDirectory(Product.MUSTER), products);
            new HttpComparison(service, options, results).run();
            heading += " of " + options.sample().toSeconds() + " s, or a third of that with one connection";
        } else {
            rates(processes);
            heading += " of " + options.sample().toSeconds() + " s with " + Deployment.CALLERS + " callers";
        }
        results.print(heading, products);
    }

    private void rates(Processes processes) throws IOException, InterruptedException {
        List<Deployment> deployments = new ArrayList<>();
        for (Product product : products) {
            deployments.add(new Deployment(product, processes, emptyDirectory(product)));
        }
        for (Deployment deployment : deployments) {
            System.err.println("Warming up " + deployment.product.title);
            deployment.warmUp(table.loads(), options.warmUp());
            if (table == Table.JOBS && deployment.product == Product.MUSTER) {
                System.err.println("Filling the shards");
                deployment.fillShards(options.sample());
            }
            deployment.awaitRest();
        }
        for (int round = 0; round < options.rounds(); round++) {
            for (Load load : table.loads()) {
                for (Deployment deployment : deployments) {
                    Deployment.Sample sample = deployment.sample(load, options.sample());
                    results.add(load.title + ", per second", deployment.product, sample.rate(), sample.failed());
                    deployment.awaitRest();
                }
            }
            Collections.rotate(deployments, 1);
        }
    }

    private void starts(Processes processes) throws IOException, InterruptedException {
        int port = processes.ports(1);
        List<Product> order = new ArrayList<>(products);
        // These starts bring the jars into the page cache.
        for (Product product : order) {
            start(processes, product, port);
        }
        for (int round = 0; round < options.rounds(); round++) {
            Map<Product, Double> cpu = new EnumMap<>(Product.class);
            for (Product product : order) {
                Start start = start(processes, product, port);
                results.add("time until a write is answered, s", product, start.seconds(), 0);
                results.add("CPU time, s", product, start.cpuSeconds(), 0);
                cpu.put(product, start.cpuSeconds());
            }
            Double plain = cpu.remove(Product.PLAIN);
            if (plain != null) {
                cpu.forEach(
                        (product, seconds) -> results.add("CPU time beyond Weld's, s", product, seconds - plain, 0));
            }
            Collections.rotate(order, 1);
        }
    }

    private record Start(double seconds, double cpuSeconds) {}

    private Start start(Processes processes, Product product, int port) throws IOException, InterruptedException {
        List<String> jvm = new ArrayList<>(List.of("-Xmx512m"));
        // The libraries of the other benchmarks would slow the start.
        String jars = "(muster|weld|jboss|smallrye|jakarta|microprofile|jspecify).*";
        if (product == Product.HAZELCAST) {
            jars += "|hazelcast.*";
            jvm.addAll(HAZELCAST_OPTIONS);
        }
        Path data = emptyDirectory(product);
        long begin = System.nanoTime();
        Process service = processes.worker(
                data, "service", processes.javaWithJars(jars, jvm, StartedService.class, port, product));
        long cpu = Long.parseLong(new BenchmarkProcess(service).hear());
        Start start = new Start((System.nanoTime() - begin) / 1e9, cpu / 1e9);
        service.waitFor();
        return start;
    }

    private Path emptyDirectory(Product product) throws IOException {
        Path own = directory.resolve(Options.name(product));
        if (Files.exists(own)) {
            Directories.delete(own);
        }
        return Files.createDirectories(own);
    }
}
