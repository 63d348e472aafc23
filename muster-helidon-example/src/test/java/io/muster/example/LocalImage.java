package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.testing.process.ProcessCluster;
import io.muster.testing.proxy.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The supplied Dockerfile without a container: its training step and its entry point, in a local directory. */
final class LocalImage {
    private static final Path DEPLOY = Path.of("../config/deploy");
    private static final Path BIN = Path.of(System.getProperty("java.home"), "bin");

    /** Below this many MiB, the JVM chooses the serial collector. */
    private static final int SERVER_CLASS = 1792;

    private final String dockerfile;

    /** A memory limit in MiB, with the options that a manifest gives the JVM beside it. */
    record Container(int mebibytes, List<String> options) {}

    /** Copies a jar of the example with its libraries into a directory, and runs the training step there. */
    LocalImage(Path jar, Path directory) throws IOException, InterruptedException {
        Path libraries = Files.createDirectories(directory.resolve("libs"));
        for (Path library : ReleasedProgram.filesIn(jar.resolveSibling("libs"))) {
            Files.copy(library, libraries.resolve(library.getFileName()));
        }
        Files.copy(jar, directory.resolve(jar.getFileName()));
        dockerfile = Files.readString(DEPLOY.resolve("Dockerfile"))
                .replace("\\\n", "")
                .replace("/app/", directory + "/");
        try (FreePort http = FreePort.lease()) {
            String step = find("(?m)^RUN (.*AOTCache.*)", dockerfile).getFirst().replace("8080", "" + http.number());
            String path = "PATH=" + BIN + ":" + System.getenv("PATH");
            Commands.require(
                    directory,
                    directory.resolve("training.log"),
                    List.of("env", path, "MUSTER_NODE_PORT=0", "sh", "-c", step));
        }
    }

    /** Returns the containers of the supplied manifests. */
    static List<Container> containers() throws IOException {
        List<Container> all = new ArrayList<>();
        for (String file : List.of("compose.yaml", "kubernetes.yaml")) {
            int known = all.size();
            for (String document : Files.readString(DEPLOY.resolve(file)).split("(?m)^---", -1)) {
                for (String limit : find("(?:mem_limit|limits:\\s+memory): (\\d+[mMgG])", document)) {
                    int number = Integer.parseInt(limit.substring(0, limit.length() - 1));
                    all.add(new Container(
                            limit.matches(".*[gG]") ? number << 10 : number, find(": (-Xmx\\w+)", document)));
                }
            }
            assertFalse(all.size() == known, file + " has no memory limit");
        }
        return all;
    }

    /** Returns the entry point, with options that show the JVM the memory of a container, and with further ones. */
    List<String> command(Container container, List<String> options) {
        List<String> command = new ArrayList<>(List.of(BIN.resolve("java").toString()));
        command.add("-XX:MaxRAM=" + container.mebibytes() + "m");
        command.add(container.mebibytes() < SERVER_CLASS ? "-XX:+UseSerialGC" : "-XX:+UseG1GC");
        command.addAll(container.options());
        command.addAll(options);
        command.addAll(
                find(", \"([^\"]+)\"", find("(?m)^ENTRYPOINT (.*)", dockerfile).getFirst()));
        return command;
    }

    /** Returns the entry point for a {@link ProcessCluster}. */
    List<String> nodeCommand(Container container) {
        return command(
                container,
                ProcessCluster.javaJar(DEPLOY).stream()
                        .filter(word -> word.startsWith("-D"))
                        .toList());
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
