package io.muster.cdi.compatibility;

import static io.muster.MusterNode.DEFAULT_GROUP;
import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.Administration;
import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.WriteOptions;
import io.muster.apply.handler.HandlerTraits;
import io.muster.cdi.Container;
import io.muster.cdi.Migrate;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.release.ApplicationCode;
import io.muster.spi.CommandHandler;
import io.muster.testing.process.Await;
import io.muster.testing.proxy.FreePort;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The applications whose archived data has an active release, a voided write and idempotency keys.
 *
 * <p>Only the active release replays a log, and the release of a bean or state machine changes with its class files.
 * The nodes therefore run a handler with a fixed release. The data of the bean was left by an orderly stop.
 *
 * <p>The archives contain the names of its classes and fields, so change none.
 */
final class ReleasedJournal implements AutoCloseable {
    /** The line whose write throws an {@link Error}: always in the bean, and in the handler while it is recorded. */
    static final String BAD = "bad";

    /** How often a handler in this JVM has run the write of {@link #BAD}. */
    static final AtomicInteger BAD_RUNS = new AtomicInteger();

    static volatile boolean recording;

    private final Path root;
    private final List<FreePort> ports;
    private final Map<Integer, MusterNode> nodes = new TreeMap<>();
    private final Map<String, Journal> journals = new TreeMap<>();

    /** Stores each line with the version of the code that has applied it. */
    private static final class Journal implements HandlerTraits.Provider, ApplicationCode {
        private final List<String> lines = new ArrayList<>();
        private final String version;

        Journal(String version) {
            this.version = version;
        }

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            String line = new String(command, UTF_8);
            lines.add(line + " by " + version);
            check(line);
            return new byte[] {(byte) lines.size()};
        }

        @Override
        public String unsavable() {
            return null;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            out.write(String.join("\n", lines).getBytes(UTF_8));
        }

        @Override
        public void load(InputStream in) throws IOException {
            lines.clear();
            lines.addAll(new String(in.readAllBytes(), UTF_8).lines().toList());
        }

        @Override
        public HandlerTraits traits() {
            return HandlerTraits.NONE.with(this, null);
        }

        @Override
        public long fingerprint() {
            return version.hashCode();
        }

        @Override
        public String unknownPart(byte[] command) {
            return null;
        }

        @Override
        public List<String> adopt(Load load, ApplyContext context) throws IOException {
            load.run();
            return List.of();
        }

        @Override
        public byte[] query(byte[] read) {
            return null;
        }

        @Override
        public void passed(long index, boolean notifies) {}
    }

    @Replicated
    public static class Diary {
        private final List<String> lines = new ArrayList<>();

        @Migrate(1)
        void open() {
            lines.add("migrated");
        }

        @Write
        public int add(String line) {
            lines.add(line);
            if (line.equals(BAD)) {
                throw new StackOverflowError();
            }
            return lines.size();
        }

        @Read
        public List<String> lines() {
            return List.copyOf(lines);
        }
    }

    /** Reserves the ports of the nodes {@code n1}, {@code n2} and so on, and starts none. */
    ReleasedJournal(Path root, int size) {
        this.root = root;
        this.ports = Stream.generate(FreePort::lease).limit(size).toList();
    }

    private static void check(String line) {
        if (line.equals(BAD)) {
            BAD_RUNS.incrementAndGet();
            if (recording) {
                throw new StackOverflowError();
            }
        }
    }

    /** Starts the only node of the bean, with a value for {@code muster.release}. */
    static Container diary(Path root, String release) {
        return Container.with(
                Map.of(
                        "muster.data.dir", root.resolve("n1").toString(),
                        "muster.release", release,
                        "muster.write.timeout", "30s",
                        "muster.read.timeout", "30s",
                        "muster.log.segment-size", "1MiB",
                        "muster.limits.command-size", "64KiB"),
                Diary.class);
    }

    /** Starts node 1, 2 or 3 with a version of the code, after stopping it if it runs. */
    void start(int number, String version) {
        Journal journal = new Journal(version);
        journals.put("n" + number, journal);
        start(number, journal);
    }

    /** Starts a node with any handler, after stopping it if it runs. */
    MusterNode start(int number, CommandHandler handler) {
        stop(number);
        String peers = IntStream.range(0, ports.size())
                .mapToObj(at -> "n" + (at + 1) + "=127.0.0.1:" + ports.get(at).number())
                .collect(Collectors.joining(","));
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n" + number)
                .host("127.0.0.1")
                .port(ports.get(number - 1).number())
                .peers(peers)
                .dataDirectory(root.resolve("n" + number))
                .electionTimeout(Duration.ofSeconds(1))
                .heartbeatInterval(Duration.ofMillis(100))
                .property("muster.release", "auto")
                .property("muster.write.timeout", "30s")
                .property("muster.log.segment-size", "1MiB")
                .property("muster.limits.command-size", "64KiB")
                .handler(DEFAULT_GROUP, handler);
        nodes.put(number, node.start());
        return nodes.get(number);
    }

    /** Starts all nodes, and waits until their release is active. */
    void startAll(String version) {
        IntStream.rangeClosed(1, ports.size()).forEach(number -> start(number, version));
        awaitActive();
    }

    void awaitReady() {
        Await.until(
                "the nodes are ready",
                TIMEOUT,
                () -> nodes().stream()
                        .allMatch(node -> node.status(DEFAULT_GROUP).ready()));
    }

    void awaitActive() {
        nodes().forEach(node -> node.awaitLeader(TIMEOUT));
        Await.until(
                "all nodes run the active release",
                TIMEOUT,
                () -> nodes().stream()
                        .map(node ->
                                node.administration().release(DEFAULT_GROUP).orElseThrow())
                        .allMatch(ReleasedJournal::isSettled));
        awaitReady();
    }

    static boolean isSettled(Administration.ReleaseStatus status) {
        return status.active() != null
                && status.next() == null
                && status.nodes().stream().allMatch(node -> Objects.equals(node.release(), status.active()));
    }

    Collection<MusterNode> nodes() {
        return nodes.values();
    }

    Administration administration() {
        return nodes.get(1).administration();
    }

    /** Writes a line under its own text as the idempotency key, and returns its number. */
    int add(String line) {
        return add(line, line);
    }

    int add(String line, String key) {
        WriteOptions options = WriteOptions.of(TIMEOUT).withIdempotencyKey(key);
        return nodes.get(1)
                .group(DEFAULT_GROUP)
                .call(line.getBytes(UTF_8), options)
                .bytes()[0];
    }

    /** Returns the lines in the replica of a node. */
    List<String> lines(MusterNode node) {
        return node.group(DEFAULT_GROUP)
                .read(Consistency.LINEARIZABLE, TIMEOUT, () -> List.copyOf(journals.get(node.id()).lines));
    }

    private void stop(int number) {
        MusterNode node = nodes.remove(number);
        if (node != null) {
            node.close();
        }
    }

    @Override
    public void close() {
        List.copyOf(nodes.keySet()).forEach(this::stop);
        ports.forEach(FreePort::close);
    }
}
