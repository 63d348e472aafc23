package io.muster.example.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs {@code LocalCluster.java} for the example, with its own data and ports and without a build. */
final class Launcher {
    static final Duration TIMEOUT = Timeouts.minutes(5);
    private static final int PORTS = 14;

    private final Path directory;
    private final List<String> java;
    private final Map<String, String> environment;
    private final int base = freePorts();
    private int runs;

    /** A command that runs, or has ended. */
    record Run(Process process, Path log) {
        String output() {
            try {
                return Files.readString(log, StandardCharsets.ISO_8859_1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        String await(String text) {
            Await.until(text + " in " + log, TIMEOUT, () -> !process.isAlive() || output().contains(text));
            assertTrue(output().contains(text), output());
            return output();
        }

        String end(int code) throws InterruptedException {
            assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), this::output);
            assertEquals(code, process.exitValue(), this::output);
            return output();
        }
    }

    /** Prepares a project in a directory whose name has a space. */
    Launcher(Path parent, List<String> java, Map<String, String> environment) throws IOException {
        this.directory = Files.createDirectories(parent.resolve("my project"));
        this.java = java;
        this.environment = environment;
        for (String file :
                List.of("target/muster-helidon-example.jar", "cluster.txt", "../config/cluster/LocalCluster.java")) {
            Files.copy(Path.of(file), directory.resolve(Path.of(file).getFileName()));
        }
        Path libraries = Files.createDirectory(directory.resolve("libs"));
        try (Stream<Path> jars = Files.list(Path.of("target/libs"))) {
            for (Path jar : jars.toList()) {
                Files.copy(jar, libraries.resolve(jar.getFileName()));
            }
        }
        Files.writeString(
                directory.resolve("cluster.properties"),
                Files.readString(Path.of("cluster.properties")) + "build=\nlaunch=-jar muster-helidon-example.jar\n");
    }

    Run run(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "LocalCluster.java"));
        command.addAll(List.of(arguments));
        Path log = directory.resolve("run-" + ++runs + ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        builder.environment().put("HTTP_BASE", Integer.toString(base));
        builder.environment().put("CLUSTER_BASE", Integer.toString(base + 3));
        Process process = builder.start();
        process.getOutputStream().close();
        return new Run(process, log);
    }

    /** Returns a client of a member, or with 11 of the first client. */
    NodeClient http(int node) {
        return new NodeClient(base + node, Timeouts.seconds(30));
    }

    /** Makes the first node wait for a second one, which is never started. */
    void listAnAbsentPeer() throws IOException {
        String peers = "n1=127.0.0.1:" + (base + 4) + ",n2=127.0.0.1:" + (base + 5);
        Files.writeString(
                directory.resolve("cluster.properties"),
                "launch=-Dmuster.peers=" + peers + " -jar muster-helidon-example.jar\n",
                StandardOpenOption.APPEND);
    }

    Path data() {
        return directory.resolve("target/cluster");
    }

    private static int freePorts() {
        return ThreadLocalRandom.current()
                .ints(100, 10_000, 15_000)
                .filter(first -> IntStream.rangeClosed(first + 1, first + PORTS).allMatch(Launcher::isFree))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
