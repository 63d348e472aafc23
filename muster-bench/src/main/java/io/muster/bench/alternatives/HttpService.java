package io.muster.bench.alternatives;

import io.muster.bench.shop.StockResource;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three Helidon nodes that serve {@link StockResource}, with the README's properties, and their stores' servers. */
final class HttpService {
    private static final Path HELIDON = Path.of("muster-helidon-example/target/libs");
    private static final Path CLASSES = Path.of("muster-bench/target/classes");
    private static final String CLIENT_JARS = "(jedis|commons-pool2|gson|json-\\d|redis-authx).*";
    private static final Duration START = Duration.ofMinutes(3);
    private static final int NODES = 3;

    private final List<Process> nodes = new ArrayList<>();
    private final List<Integer> ports;

    /** Starts the servers and the nodes, and waits until the nodes are ready. */
    HttpService(Processes processes, Path directory, List<Product> stores) throws IOException, InterruptedException {
        int first = processes.ports(2 * NODES);
        ports = IntStream.range(first, first + NODES).boxed().toList();
        List<String> common = new ArrayList<>(List.of(
                "-Xmx1434m",
                "-Dserver.host=" + Processes.HOST,
                "-Dmuster.node.host=" + Processes.HOST,
                "-Dmuster.cluster.name=stock",
                "-Dmuster.auth.secret=" + UUID.randomUUID(),
                IntStream.range(0, NODES)
                        .mapToObj(n -> "n" + n + "=" + Processes.HOST + ":" + (first + NODES + n))
                        .collect(Collectors.joining(",", "-Dmuster.peers=", ""))));
        if (stores.contains(Product.REDIS)) {
            Path data = Files.createDirectory(directory.resolve("redis"));
            common.add("-Dshop.redis=" + Servers.redis(processes, data));
        }
        if (stores.contains(Product.POSTGRESQL)) {
            common.add("-Dshop.postgres=" + postgres(processes, Files.createDirectory(directory.resolve("postgres"))));
        }
        String classPath = classPath(directory.resolve("service"));
        for (int n = 0; n < NODES; n++) {
            List<String> options = new ArrayList<>(common);
            options.addAll(
                    List.of("-Dserver.port=" + ports.get(n), "-Dmuster.node.id=n" + n, "-Dmuster.data.dir=n" + n));
            nodes.add(processes.server(directory, "n" + n, processes.java(options, classPath, "io.helidon.Main")));
        }
        awaitReady(directory);
    }

    List<Integer> ports() {
        return ports;
    }

    List<Long> processIds() {
        return nodes.stream().map(Process::pid).toList();
    }

    /** Returns the sum of all levels in a store. */
    long total(Product store) throws IOException {
        long total = 0;
        for (String sku : Worker.KEYS) {
            total += Long.parseLong(get(ports.getFirst(), "/stock/" + Options.name(store) + "/" + sku));
        }
        return total;
    }

    private static int postgres(Processes processes, Path directory) throws IOException, InterruptedException {
        int port = Postgres.start(processes, directory, 0);
        try (Connection connection = DriverManager.getConnection(Postgres.url(port));
                Statement statement = connection.createStatement()) {
            // The free space lets an update stay in its page.
            statement.execute("create table stock (sku text primary key, level int) with (fillfactor = 50)");
            statement.execute("create table requests (key text primary key, result int)");
            statement.execute(
                    "insert into stock select 'k' || n, 0 from generate_series(0, " + (Worker.KEYS.size() - 1) + ") n");
        } catch (SQLException e) {
            throw new IOException("the tables were not created", e);
        }
        return port;
    }

    /** Copies the service into a bean archive of its own, so that Helidon deploys no bean of another benchmark. */
    private static String classPath(Path archive) throws IOException {
        String name = StockResource.class.getPackageName().replace('.', '/');
        Path target = Files.createDirectories(archive.resolve(name));
        try (Stream<Path> classes = Files.list(CLASSES.resolve(name))) {
            for (Path each : classes.toList()) {
                Files.copy(each, target.resolve(each.getFileName()));
            }
        }
        Files.createFile(Files.createDirectory(archive.resolve("META-INF")).resolve("beans.xml"));
        return Stream.concat(
                        Stream.of(archive.toString(), HELIDON.toAbsolutePath() + "/*"),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                                .filter(entry -> new File(entry).getName().matches(CLIENT_JARS)))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private void awaitReady(Path directory) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        for (int n = 0; n < NODES; ) {
            try {
                var _ = get(ports.get(n), "/health/ready");
                n++;
            } catch (IOException notYet) {
                if (System.nanoTime() - begin > START.toNanos()
                        || !nodes.stream().allMatch(Process::isAlive)) {
                    throw new IOException("node n" + n + " is not ready: see the logs in " + directory, notYet);
                }
                Thread.sleep(200);
            }
        }
    }

    private static String get(int port, String path) throws IOException {
        var connection = URI.create("http://" + Processes.HOST + ":" + port + path)
                .toURL()
                .openConnection();
        connection.setReadTimeout((int) Worker.TIMEOUT.toMillis());
        connection.setRequestProperty("Accept", "*/*");
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
