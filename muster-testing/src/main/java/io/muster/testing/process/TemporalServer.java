package io.muster.testing.process;

import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/** Temporal's development server, in memory and on loopback. It uses {@code temporal} on the {@code PATH}. */
public final class TemporalServer implements AutoCloseable {
    private static final Duration TIMEOUT = Timeouts.minutes(2);

    private final FreePort port = FreePort.lease();
    private final Path log;
    private final Process process;

    private TemporalServer(Path program, List<String> namespaces) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.toString(), "server", "start-dev", "--headless"));
        command.addAll(List.of("--ip", "127.0.0.1", "--port", Integer.toString(port.number())));
        command.addAll(List.of("--disable-config-file", "--disable-config-env"));
        command.addAll(List.of("--dynamic-config-value", "frontend.enableServerVersionCheck=false"));
        command.addAll(List.of("--dynamic-config-value", "frontend.WorkflowPauseEnabled=true"));
        // By default a timer may fire up to a second late.
        command.addAll(List.of("--dynamic-config-value", "history.timerProcessorMaxTimeShift=\"20ms\""));
        namespaces.forEach(name -> command.addAll(List.of("--namespace", name)));
        log = Files.createTempFile("muster-temporal", ".log");
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /**
     * Starts an empty server.
     *
     * @param namespaces the namespaces to create besides {@code default}
     * @return the server, which accepts requests
     * @throws TestAbortedException if Temporal is not installed, so that the test is reported as skipped
     */
    public static TemporalServer start(List<String> namespaces) {
        Path program = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry, "temporal").toAbsolutePath())
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .orElseThrow(() -> new TestAbortedException("Temporal is not installed: put temporal on the PATH"));
        try {
            TemporalServer server = new TemporalServer(program, namespaces);
            try {
                Await.until("Temporal has started", TIMEOUT, server::started);
            } catch (RuntimeException | AssertionError e) {
                server.close();
                throw e;
            }
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean started() {
        try {
            String output = Files.readString(log);
            if (!process.isAlive()) {
                throw new IllegalStateException("Temporal has ended: " + output);
            }
            return output.contains("Metrics:");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** {@return the host and port of this server, as the property {@code muster.temporal.target} expects them} */
    public String target() {
        return "127.0.0.1:" + port.number();
    }

    /** Ends the server, whose data is lost. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        port.close();
        try {
            Files.deleteIfExists(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
