package io.muster.testing.process;

import io.muster.testing.scale.Timeouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A node that runs in its own process. The output of all its incarnations goes to one file. A watchdog process kills
 * the node when this JVM ends. Windows has no signals, so there {@link #stop} kills, and {@link #pause} fails.
 */
public final class NodeProcess {
    /** The exit code after SIGKILL: 128 plus the signal number. */
    public static final int KILLED = 137;

    private static final Duration TIMEOUT = Timeouts.seconds(12);
    private static final Duration SHORT_TIMEOUT = Timeouts.seconds(2);
    private static final Duration SYSTEM_TIMEOUT = Timeouts.seconds(20);
    private static final Duration STATUS_TIMEOUT = Timeouts.seconds(30);
    private static final int TAIL_BYTES = 64 << 10;
    private static final int LINES_MAX = 5;

    private final String id;
    private final int httpPort;
    private final int clusterPort;
    private final Path data;
    private final Path output;
    private final List<String> command;
    private volatile @Nullable Process process;
    private volatile long outputBefore;

    NodeProcess(String id, int httpPort, int clusterPort, Path data, Path output, List<String> command) {
        this.id = id;
        this.httpPort = httpPort;
        this.clusterPort = clusterPort;
        this.data = data;
        this.output = output;
        this.command = command;
    }

    /**
     * Returns the node id.
     *
     * @return its node id
     */
    public String id() {
        return id;
    }

    /**
     * Returns the HTTP port.
     *
     * @return its HTTP port on the loopback address
     */
    public int httpPort() {
        return httpPort;
    }

    /**
     * Returns the port on which the node itself listens for peers, behind the proxies.
     *
     * @return its cluster port on the loopback address
     */
    public int clusterPort() {
        return clusterPort;
    }

    /**
     * Returns the data directory.
     *
     * @return the directory; it exists once the node has made it
     */
    public Path data() {
        return data;
    }

    /**
     * Returns the file that collects everything that the node's process prints.
     *
     * @return the file, which includes the output from before any restart
     */
    public Path output() {
        return output;
    }

    /** Starts or restarts the process. */
    public void start() {
        if (alive()) {
            throw new IllegalStateException("node " + id + " is already running");
        }
        try {
            Files.createDirectories(output.toAbsolutePath().getParent());
            outputBefore = printedBytes();
            Process started = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                    .start();
            process = started;
            Watchdog.watch(started);
        } catch (IOException e) {
            throw new UncheckedIOException("node " + id + " cannot be started with " + command, e);
        }
    }

    private static String pid(Process process) {
        return Long.toString(process.pid());
    }

    private Process process() {
        Process current = process;
        if (current == null) {
            throw new IllegalStateException("node " + id + " was never started");
        }
        return current;
    }

    /**
     * Returns whether the process has started and not yet exited, even if it is paused.
     *
     * @return false before the start and after the end
     */
    public boolean alive() {
        Process current = process;
        return current != null && current.isAlive();
    }

    /**
     * Returns the exit code of the node's most recently started process.
     *
     * @return the exit code, or empty if the process is still running or was never started
     */
    public OptionalInt exitCode() {
        Process current = process;
        return current == null || current.isAlive() ? OptionalInt.empty() : OptionalInt.of(current.exitValue());
    }

    /** Sends SIGKILL and waits for the process to exit. Does nothing if it has already exited. */
    public void kill() {
        Process current = process;
        if (current == null) {
            return;
        }
        try {
            current.destroyForcibly().onExit().get(SYSTEM_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while killing node " + id, e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("node " + id + " did not exit after SIGKILL", e);
        }
    }

    /**
     * Sends SIGTERM and waits for the process to exit.
     *
     * @param timeout the longest time to wait
     * @return true if it exited in time
     */
    public boolean stop(Duration timeout) {
        process().destroy();
        return ended(timeout);
    }

    /**
     * Waits for the process to exit.
     *
     * @param timeout the longest time to wait
     * @return true if it has ended
     */
    public boolean ended(Duration timeout) {
        try {
            return process().waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the exit of node " + id, e);
        }
    }

    /** Sends SIGSTOP and waits until the system reports the process as stopped. */
    public void pause() {
        signal("STOP");
        Await.until("node " + id + " is stopped", SYSTEM_TIMEOUT, this::paused);
    }

    /** Sends SIGCONT and waits until the process runs again. */
    public void resume() {
        signal("CONT");
        Await.until("node " + id + " runs again", SYSTEM_TIMEOUT, () -> !paused());
    }

    /**
     * Returns whether the process is stopped by a signal.
     *
     * @return true between {@link #pause()} and {@link #resume()}
     */
    public boolean paused() {
        return alive() && state().startsWith("T");
    }

    private String state() {
        Path stat = Path.of("/proc", pid(process()), "stat");
        try {
            if (Files.exists(stat)) {
                String text = Files.readString(stat);
                return text.substring(text.lastIndexOf(')') + 2);
            }
            return run("ps", "-o", "state=", "-p", pid(process())).strip();
        } catch (IOException gone) {
            return "";
        }
    }

    private void signal(String name) {
        try {
            // Use the shell built-in, because minimal systems have no kill executable.
            String _ = run("sh", "-c", "kill -s " + name + " \"$0\"", pid(process()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot send " + name + " to node " + id, e);
        }
    }

    private static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /**
     * Returns an HTTP client whose timeout is longer than the node's own call timeouts.
     *
     * @return a client
     */
    public NodeClient http() {
        return new NodeClient(httpPort, TIMEOUT);
    }

    /**
     * Queries the readiness check.
     *
     * @return whether {@code /health/ready} answers 200
     */
    public boolean ready() {
        return http().within(SHORT_TIMEOUT).get("/health/ready").code() == 200;
    }

    /**
     * Returns whether the node says that it is not ready. Unlike {@code !ready()}, a missing response does not count.
     *
     * @return whether {@code /health/ready} answers 503
     */
    public boolean reportsNotReady() {
        return http().within(SHORT_TIMEOUT).get("/health/ready").code() == 503;
    }

    /**
     * Queries the node's status once, with a short timeout that suits polling.
     *
     * @return answer of {@code /muster/status}, which is {@link Answer#LOST} if the node is too busy to respond in time
     */
    public Answer status() {
        return http().within(SHORT_TIMEOUT).get("/muster/status");
    }

    /**
     * Returns a field of the node's status, repeating the request until the node responds.
     *
     * @param name the name of a field of {@code /muster/status}
     * @return the text of the field, never empty
     * @throws AssertionError if no request sent within 30 seconds succeeds, or the status lacks the field
     */
    public String statusField(String name) {
        return statusField(name, STATUS_TIMEOUT);
    }

    String statusField(String name, Duration timeout) {
        Answer[] last = new Answer[1];
        Await.until(() -> "node " + this + " returns its status; the last answer was " + last[0], timeout, () -> {
            last[0] = http().get("/muster/status");
            return last[0].ok();
        });
        String value = last[0].field(name);
        if (value.isEmpty()) {
            throw new AssertionError("the status of node " + id + " has no '" + name + "' field: " + last[0]);
        }
        return value;
    }

    /**
     * Returns how many threads and file descriptors the process holds, or empty if it is not running or the operating
     * system does not report them.
     */
    Optional<ResourceUsage> resourceUsage() {
        return alive() ? ResourceUsage.of(process().pid(), httpPort) : Optional.empty();
    }

    /**
     * Returns what the process has printed since it was last started.
     *
     * @return at most the last 64 KiB of that output; use {@link #firstLine(String)} to search all of it
     */
    public String printed() {
        return tail(outputBefore);
    }

    /**
     * Returns how many bytes the node has printed so far, including output from before any restart.
     *
     * @return a position in the output file, from which {@link #firstLine(String, long)} can search later output
     */
    public long printedBytes() {
        try {
            return Files.exists(output) ? Files.size(output) : 0;
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /**
     * Returns the first line containing {@code text} that the process has printed since it was last started.
     *
     * @param text the text to look for, which must lie within one line
     * @return the line, or empty if there is none yet
     */
    public Optional<String> firstLine(String text) {
        return firstLine(text, outputBefore);
    }

    /**
     * Returns the first line containing {@code text} that the node has printed after the given position in its output
     * file.
     *
     * @param text the text to look for, which must lie within one line
     * @param since a position returned by {@link #printedBytes()}
     * @return the line, or empty if there is none yet
     */
    public Optional<String> firstLine(String text, long since) {
        return lines(line -> line.contains(text), since, 1).stream().findFirst();
    }

    /**
     * Returns the first {@code LINES_MAX} lines of the node's output that match the pattern, including output from
     * before any restart.
     */
    List<String> printedLines(Pattern pattern) {
        return lines(pattern.asPredicate(), 0, LINES_MAX);
    }

    private List<String> lines(Predicate<String> wanted, long from, int most) {
        try (InputStream in = Files.newInputStream(output)) {
            in.skipNBytes(from);
            // This reader tolerates malformed input: a killed process may leave a partial character.
            return new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))
                    .lines()
                    .filter(wanted)
                    .limit(most)
                    .toList();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private UncheckedIOException unreadable(IOException cause) {
        return new UncheckedIOException("cannot read the output of node " + id, cause);
    }

    /** Returns the last part of what the node has printed, which may include output from before a restart. */
    String tail() {
        return tail(0);
    }

    private String tail(long from) {
        try (var file = Files.newByteChannel(output)) {
            long start = Math.max(from, file.size() - TAIL_BYTES);
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, file.size() - start));
            file.position(start);
            while (bytes.hasRemaining() && file.read(bytes) >= 0) {
                // Read until the buffer is full.
            }
            return StandardCharsets.UTF_8.decode(bytes.flip()).toString();
        } catch (IOException nothing) {
            return "";
        }
    }

    @Override
    public String toString() {
        return id + (alive() ? paused() ? " (stopped by a signal)" : "" : " (not running)");
    }
}
