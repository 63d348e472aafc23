package io.muster.bench.compare;

import io.muster.testing.files.Directories;
import io.muster.testing.proxy.FreePort;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Three node processes of one system, with empty data directories. */
final class ProcessCluster implements AutoCloseable {
    /** All systems get the same heap and collector. The other flags open the JDK to the peers. */
    static final List<String> JVM_FLAGS = List.of(
            "-Xmx1g",
            "-Xms384m",
            "-Xmn192m",
            "-XX:+UseParallelGC",
            "-XX:+UseTransparentHugePages",
            "-Djava.net.preferIPv4Stack=true",
            "--enable-native-access=ALL-UNNAMED",
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.base/java.util.zip=ALL-UNNAMED",
            "--add-opens=java.base/java.nio=ALL-UNNAMED");

    private static final Duration START = Duration.ofSeconds(90);

    private static final Duration SETTLE = Duration.ofSeconds(2);

    private final Path directory;
    private final List<FreePort> ports =
            Stream.generate(FreePort::lease).limit(NodeSetup.NODES).toList();
    private final List<Process> processes = new ArrayList<>();
    private int leader;
    private long writes;

    ProcessCluster(Path directory) {
        this.directory = directory;
    }

    /** Starts the nodes and waits for a leader. */
    void start(Entrant entrant, String... flags) throws IOException, InterruptedException {
        deleteData();
        for (int i = 0; i < NodeSetup.NODES; i++) {
            Path data = Files.createDirectories(directory.resolve("data").resolve(NodeSetup.id(i)));
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(JVM_FLAGS);
            command.addAll(List.of(flags));
            command.addAll(List.of("-cp", entrant.classPath(), ContenderProcess.class.getName()));
            String all = ports.stream().map(port -> "" + port.number()).collect(Collectors.joining(","));
            command.addAll(List.of(entrant.name(), "" + i, all, data.toString()));
            processes.add(
                    new ProcessBuilder(command).redirectError(log(i).toFile()).start());
        }
        for (int i = 0; i < NodeSetup.NODES; i++) {
            // A node answers once it has started.
            ask(i, "port");
        }
        findLeader(entrant);
        // The first leader of cold processes may not last.
        Thread.sleep(SETTLE);
        findLeader(entrant);
    }

    private void findLeader(Entrant entrant) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + START.toNanos();
        while (!leads(leader)) {
            if (deadline - System.nanoTime() < 0) {
                throw new IOException(entrant.title() + " elected no leader within " + START + "; see " + log(0));
            }
            leader = (leader + 1) % NodeSetup.NODES;
            Thread.sleep(30);
        }
    }

    /** Tells the nodes whether another system is being measured. */
    void rest(boolean resting) throws IOException {
        for (int i = 0; i < NodeSetup.NODES; i++) {
            ask(i, "rest " + resting);
        }
    }

    /** Returns the bytes that the leader's process has allocated so far. */
    long allocated() throws IOException {
        return Long.parseLong(ask(leader, "allocated"));
    }

    private Path log(int node) {
        return directory.resolve(NodeSetup.id(node) + ".log");
    }

    private boolean leads(int node) throws IOException {
        return Boolean.parseBoolean(ask(node, "leads"));
    }

    /** Runs a scenario, and fails unless the leader is the same and has applied each write exactly once. */
    Sample run(Scenario scenario, Duration warmUp, Duration length) throws IOException {
        int origin = scenario.origin() == Scenario.Origin.FOLLOWER ? (leader + 1) % NodeSetup.NODES : leader;
        Sample sample = scenario.origin() == Scenario.Origin.FRONT_END
                ? FrontEnd.load(Integer.parseInt(ask(leader, "port")), scenario, warmUp, length)
                : Sample.parse(ask(origin, scenario.key() + " " + warmUp + " " + length));
        writes += scenario.reads() ? 0 : sample.calls();
        checkWrites();
        return sample;
    }

    /** Lets writes arrive at random times on all nodes, and returns their latencies in nanoseconds. */
    Histogram arrivals(int perSecond, Duration warmUp, Duration length) throws IOException {
        String request = "arrivals " + perSecond / NodeSetup.NODES + " " + warmUp + " " + length;
        for (int i = 0; i < NodeSetup.NODES; i++) {
            send(i, request);
        }
        Histogram all = new Histogram(3);
        for (int i = 0; i < NodeSetup.NODES; i++) {
            LocalLoad.Arrivals own = LocalLoad.Arrivals.parse(receive(i, request));
            writes += own.calls();
            all.add(own.latencies());
        }
        checkWrites();
        return all;
    }

    /** Returns the number of snapshots that all nodes together have taken so far. */
    long snapshots() throws IOException {
        long sum = 0;
        for (int i = 0; i < NodeSetup.NODES; i++) {
            sum += Long.parseLong(ask(i, "snapshots"));
        }
        return sum;
    }

    private void checkWrites() throws IOException {
        long applied = Long.parseLong(ask(leader, "applied"));
        if (!leads(leader) || applied != writes) {
            throw new IOException("the leader changed, or applied " + applied + " of " + writes + " writes");
        }
    }

    private String ask(int node, String request) throws IOException {
        send(node, request);
        return receive(node, request);
    }

    private void send(int node, String request) throws IOException {
        Process process = processes.get(node);
        process.getOutputStream().write((request + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    private String receive(int node, String request) throws IOException {
        BufferedReader lines = processes.get(node).inputReader();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.startsWith(ContenderProcess.ANSWER)) {
                return line.substring(ContenderProcess.ANSWER.length());
            }
        }
        throw new IOException("a node ended during '" + request + "'; see " + log(node));
    }

    private void deleteData() throws IOException {
        Path data = Files.createDirectories(directory.resolve("data"));
        Directories.delete(data);
    }

    @Override
    public void close() throws IOException {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        ports.forEach(FreePort::close);
        deleteData();
    }
}
