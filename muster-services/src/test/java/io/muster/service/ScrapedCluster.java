package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.service.http.ManagementServer;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.testing.process.Await;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Real nodes in this JVM, whose {@code /metrics} are recorded as one Prometheus job would scrape them. */
final class ScrapedCluster implements AutoCloseable {
    static final Duration LIMIT = Timeouts.seconds(60);

    final AlertTimeline timeline = new AlertTimeline();
    final Path directory;

    /** The properties of the nodes that start from now on. */
    final Map<String, String> properties = new TreeMap<>(Map.of(
            "muster.election-timeout", "2s",
            "muster.shards", "1",
            "muster.release", "auto",
            "muster.disk.low-watermark", "0%",
            "muster.auth.secret", "a secret for the test of the alert rules"));

    /** The services of the nodes that start from now on. */
    List<Service> services = List.of(Service.WORKFLOWS, Service.ENTITIES, Service.LOCKS);

    /** Registers the application on each node that runs work. */
    Consumer<Services> application = node -> {};

    private final Map<String, FreePort> ports = new TreeMap<>();
    private final Map<String, Node> running = new TreeMap<>();
    private String hidden = "";

    private record Node(Services services, ManagementServer server, Counter machine) {}

    /** A state machine whose faults a test can turn on. */
    public static class Counter implements StateMachine<Integer, Long> {
        long total;
        transient String version = "1";
        transient volatile Runnable onApply = () -> {};
        transient volatile Runnable onSave = () -> {};
        transient volatile Runnable onLoad = () -> {};

        @Override
        public Long apply(Integer amount, ApplyContext context) {
            onApply.run();
            total += amount;
            return total;
        }

        @Override
        public void save(SnapshotOut out) {
            onSave.run();
            out.value("total", Long.class, total);
        }

        @Override
        public void load(SnapshotIn in) {
            total = in.value("total", Long.class);
            // A node checks at its start that the empty state loads.
            if (total > 0) {
                onLoad.run();
            }
        }

        @Override
        public String codeVersion() {
            return version;
        }
    }

    ScrapedCluster(Path directory) {
        this.directory = directory;
    }

    /** Names the initial members. */
    void peers(String... ids) {
        properties.put(
                "muster.peers", Stream.of(ids).map(id -> id + "=" + address(id)).collect(Collectors.joining(",")));
    }

    private String address(String id) {
        return "127.0.0.1:" + port(id);
    }

    private int port(String id) {
        return ports.computeIfAbsent(id, _ -> FreePort.lease()).number();
    }

    void start(String... ids) {
        Stream.of(ids).forEach(id -> start(id, new Counter()));
    }

    /** Starts or restarts a node. The id decides the role: "witness", "learner" and "client" are not voters. */
    void start(String id, Counter machine) {
        stop(id);
        MusterNode.Builder builder = MusterNode.builder().preset(Preset.TESTING).nodeId(id);
        properties.forEach(builder::property);
        if (Set.of("witness", "learner", "client").contains(id)) {
            builder.property("muster.role", id);
        }
        if (id.equals("learner")) {
            builder.property("muster.bootstrap.join", "true");
        }
        if (!id.equals("client")) {
            builder.port(port(id)).dataDirectory(directory.resolve(id));
        }
        Services started = Services.start(builder.group("default", machine), services.toArray(Service[]::new));
        running.put(id, new Node(started, ManagementServer.start(started, 0), machine));
        // A target stays in the job while its node is down.
        port(id);
        if (!id.equals("witness") && !id.equals("client")) {
            application.accept(started);
        }
    }

    void stop(String... ids) {
        for (String id : ids) {
            Node node = running.remove(id);
            if (node != null) {
                node.server.close();
                node.services.close();
            }
        }
    }

    Services on(String id) {
        return Objects.requireNonNull(running.get(id), id).services;
    }

    Counter machine(String id) {
        return Objects.requireNonNull(running.get(id), id).machine;
    }

    /** Leaves a running node out of the next state, as if only its scrape had failed. */
    void hide(String id) {
        hidden = id;
    }

    void write(String id) {
        Await.until(id + " is ready", LIMIT, () -> on(id).node().status().ready());
        on(id).node().group("default").<Long>write(1, LIMIT);
    }

    /** Records a state without problems, in which no alert may fire. */
    void healthy(String name) {
        state(name).fires();
    }

    /** Describes the next state, in which the nodes together report exactly these kinds of problems. */
    State state(String name, String... problems) {
        return new State(name, Set.of(problems));
    }

    /** Records the last scrape with one value of node n1 changed, and then the scrape as it was. */
    void edited(String series, long value, String... alerts) {
        assertNotNull(timeline.lastSamples().get(labelled(series, "n1")), series);
        added(series, value, alerts);
    }

    /** Like {@link #edited}, for a series that exists only during its fault. */
    void added(String series, long value, String... alerts) {
        Map<String, Long> real = timeline.lastSamples();
        Map<String, Long> changed = new TreeMap<>(real);
        changed.put(labelled(series, "n1"), value);
        timeline.add("edited " + series, changed, "", named(alerts));
        timeline.add("restored " + series, real, "", Set.of());
    }

    /** Records the last scrape with a further fsync each minute, which takes longer than the bucket of 250 ms. */
    void slowFsyncs(String... alerts) {
        String metric = "muster_fsync_latency_microseconds_bucket";
        Map<String, Long> changed = new TreeMap<>(timeline.lastSamples());
        changed.replaceAll((series, value) -> {
            String bound = series.startsWith(metric) ? series.split("\"", 3)[1] : "0";
            return bound.equals("+Inf") || Long.parseLong(bound) > 250_000 ? value + 1 : value;
        });
        timeline.add("edited " + metric, changed, metric, named(alerts));
    }

    private static Set<String> named(String... alerts) {
        return Stream.of(alerts).map(alert -> "Muster" + alert).collect(Collectors.toSet());
    }

    /** A state that the cluster is about to reach. The wait for it reads the metrics, and none of the rules. */
    final class State {
        private final String name;
        private final Set<String> problems;
        private Predicate<Map<String, Long>> reached = samples -> true;
        private String rising = "";
        private Map<String, Long> samples = Map.of();

        private State(String name, Set<String> problems) {
            this.name = name;
            this.problems = problems;
        }

        /** Also waits until the sum of the series that begin with {@code prefix} has a value. */
        State when(String prefix, long sum) {
            return when(all -> sum(all, prefix) == sum);
        }

        State when(Predicate<Map<String, Long>> condition) {
            reached = reached.and(condition);
            return this;
        }

        /** Lets a counter keep rising as it has since the previous state, as it does while its cause lasts. */
        State rising(String metric) {
            rising = metric;
            long before = sum(timeline.lastSamples(), metric);
            return when(all -> sum(all, metric) > before);
        }

        /** Waits for the state, and records that exactly these alerts must fire in it. They omit "Muster". */
        void fires(String... alerts) {
            Set<Set<String>> seen = new LinkedHashSet<>();
            try {
                Await.until(name, LIMIT, () -> {
                    samples = scrape();
                    seen.add(reported());
                    return problems.equals(reported())
                            && leadersAreSettled()
                            && releasesAreSettled()
                            && reached.test(samples);
                });
            } catch (AssertionError e) {
                throw new AssertionError(e.getMessage() + "; the problems were " + seen, e);
            }
            Map<String, Long> recorded = new TreeMap<>(samples);
            recorded.keySet().removeIf(series -> series.contains("instance=\"" + hidden + "\""));
            if (!hidden.isEmpty()) {
                recorded.put(labelled("up", hidden), 0L);
                hidden = "";
            }
            timeline.add(name, recorded, rising, named(alerts));
        }

        private Set<String> reported() {
            return samples.entrySet().stream()
                    .filter(each -> each.getKey().startsWith("muster_problems{") && each.getValue() > 0)
                    .map(each -> each.getKey().split("\"", 3)[1])
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        /** The nodes learn of a new release at different times, and may briefly expect a switch. */
        private boolean releasesAreSettled() {
            return sum(samples, "muster_release_switch_pending") == 0
                    && samples.entrySet().stream()
                            .noneMatch(each ->
                                    each.getKey().startsWith("muster_release_in_force") && each.getValue() == 0);
        }

        /** An election is not a state that lasts, so it must not be recorded as one. */
        private boolean leadersAreSettled() {
            Map<String, Long> leaders = new HashMap<>();
            samples.forEach((series, value) -> {
                if (series.startsWith("muster_raft_is_leader{")) {
                    leaders.merge(series.split("\"", 3)[1], value, Long::sum);
                }
            });
            long expected = problems.contains("no-quorum") ? 0 : 1;
            return leaders.isEmpty() == running.isEmpty()
                    && leaders.values().stream().allMatch(count -> count == expected);
        }
    }

    static long sum(Map<String, Long> samples, String prefix) {
        return samples.entrySet().stream()
                .filter(each -> each.getKey().startsWith(prefix))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Adds the labels that Prometheus gives to each series of a target. */
    static String labelled(String series, String id) {
        String target = "instance=\"" + id + "\",job=\"shop\"}";
        return series.endsWith("}") ? series.substring(0, series.length() - 1) + "," + target : series + "{" + target;
    }

    private Map<String, Long> scrape() {
        Map<String, Long> samples = new TreeMap<>();
        ports.keySet().forEach(id -> samples.put(labelled("up", id), running.containsKey(id) ? 1L : 0L));
        running.forEach((id, node) -> get(node.server)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> {
                    int space = line.lastIndexOf(' ');
                    samples.put(labelled(line.substring(0, space), id), Long.parseLong(line.substring(space + 1)));
                }));
        // The free space of the disk under the test must not decide its result.
        samples.replaceAll(
                (series, value) -> series.startsWith("muster_disk_free_bytes") && value >= 0 ? 1L << 34 : value);
        return samples;
    }

    private static String get(ManagementServer server) {
        URI metrics = URI.create("http://127.0.0.1:" + server.address().getPort() + "/metrics");
        try (InputStream in = metrics.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        stop(running.keySet().toArray(String[]::new));
        ports.values().forEach(FreePort::close);
    }
}
