package io.muster.testing.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A process that kills the nodes of a test JVM when that JVM ends, however it ends. It reads their process ids from a
 * pipe, which the operating system closes with the JVM.
 */
final class Watchdog {
    private static @Nullable Process running;

    private Watchdog() {}

    /** Lets a process end with this JVM. */
    static synchronized void watch(Process node) throws IOException {
        Process watchdog = running != null && running.isAlive() ? running : start();
        running = watchdog;
        watchdog.getOutputStream().write((node.pid() + "\n").getBytes(StandardCharsets.US_ASCII));
        watchdog.getOutputStream().flush();
    }

    private static Process start() throws IOException {
        try {
            return new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx16m",
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            Path.of(Watchdog.class
                                            .getProtectionDomain()
                                            .getCodeSource()
                                            .getLocation()
                                            .toURI())
                                    .toString(),
                            Watchdog.class.getName())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (URISyntaxException e) {
            throw new IOException("cannot find the jar of the test kit", e);
        }
    }

    /** Runs in the watchdog's process. A handle knows the start time of its process, so a reused id is not killed. */
    public static void main(String[] arguments) throws IOException {
        List<ProcessHandle> nodes = new ArrayList<>();
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                nodes.removeIf(node -> !node.isAlive());
                ProcessHandle.of(Long.parseLong(line)).ifPresent(nodes::add);
            }
        } finally {
            nodes.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
