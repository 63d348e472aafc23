package io.muster.bench;

import io.muster.MusterNode;
import io.muster.testing.files.Directories;
import io.muster.testing.proxy.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts node processes and prepares their directories. */
final class NodeProcesses {
    private static final int NODES = 3;

    private NodeProcesses() {}

    /** Starts one of the nodes; its program gets node id, port, peers, data directory and one more word. */
    static Process start(Class<?> program, int number, List<Integer> ports, Path directory, String word)
            throws IOException {
        return start(program, number, ports, directory, word, "-Xmx1g");
    }

    /** Like the other {@code start}, with the JVM's options. A restarted node continues its log. */
    static Process start(
            Class<?> program, int number, List<Integer> ports, Path directory, String word, String... flags)
            throws IOException {
        StringBuilder peers = new StringBuilder();
        for (int i = 0; i < NODES; i++) {
            peers.append(i == 0 ? "" : ",")
                    .append("n")
                    .append(i + 1)
                    .append("=127.0.0.1:")
                    .append(ports.get(i));
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(flags));
        command.addAll(List.of(
                program.getName(),
                "n" + (number + 1),
                Integer.toString(ports.get(number)),
                peers.toString(),
                directory.resolve("n" + (number + 1)).toString(),
                word));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("n" + (number + 1) + ".log").toFile()))
                .start();
    }

    /** Returns a builder for the node that the arguments of {@code start} describe. */
    static MusterNode.Builder builder(String[] args) {
        return MusterNode.builder()
                .nodeId(args[0])
                .host("127.0.0.1")
                .port(Integer.parseInt(args[1]))
                .peers(args[2])
                .dataDirectory(Path.of(args[3]))
                .clusterName("benchmark");
    }

    /** For the nodes; this process holds them until it ends. */
    static List<Integer> ports() {
        return Stream.generate(FreePort::lease)
                .limit(NODES)
                .map(FreePort::number)
                .toList();
    }

    static void clear(Path directory) throws IOException {
        if (Files.exists(directory)) {
            Directories.delete(directory);
        }
        Files.createDirectories(directory);
    }
}
