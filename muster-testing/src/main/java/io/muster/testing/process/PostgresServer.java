package io.muster.testing.process;

import io.muster.testing.files.Directories;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * A PostgreSQL server of one test, in a temporary directory and on a loopback port. It uses the {@code initdb} and
 * {@code pg_ctl} on the {@code PATH}. PostgreSQL refuses to run as root, so under root it runs as the user
 * {@code nobody}, through {@code runuser}.
 */
public final class PostgresServer implements AutoCloseable {
    private static final String UNPRIVILEGED = "nobody";
    private static final long SECONDS_MAX = Timeouts.scale(120);

    private final Path directory;
    private final FreePort port = FreePort.lease();
    private final boolean root = "root".equals(System.getProperty("user.name"));
    private boolean running;

    private PostgresServer(Path directory) {
        this.directory = directory;
    }

    /** {@return whether PostgreSQL's programs are on the {@code PATH}} */
    public static boolean installed() {
        return Stream.of("initdb", "postgres", "pg_ctl")
                .allMatch(program -> find(program).isPresent());
    }

    static Optional<Path> find(String program) {
        return Stream.of((System.getenv().getOrDefault("PATH", "") + ":/usr/sbin").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry, program).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
    }

    /**
     * Creates an empty database and starts its server, with fsync on.
     *
     * @return the server, which accepts connections
     * @throws TestAbortedException if PostgreSQL is not installed, so that the test is reported as skipped
     */
    public static PostgresServer start() {
        if (!installed()) {
            throw new TestAbortedException("PostgreSQL is not installed: put initdb, postgres and pg_ctl on the PATH");
        }
        try {
            PostgresServer server = new PostgresServer(Files.createTempDirectory("muster-postgres"));
            server.create();
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void create() throws IOException {
        try {
            if (root) {
                Files.setOwner(
                        directory,
                        directory
                                .getFileSystem()
                                .getUserPrincipalLookupService()
                                .lookupPrincipalByName(UNPRIVILEGED));
            }
            run("initdb", "-D", "data", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync");
            Files.writeString(
                    directory.resolve("data/postgresql.conf"),
                    "listen_addresses = '127.0.0.1'\nunix_socket_directories = ''\nmax_connections = 200\nport = "
                            + port.number() + "\n",
                    StandardOpenOption.APPEND);
            restart();
        } finally {
            if (!running) {
                close();
            }
        }
    }

    /** {@return the JDBC URL, which includes the user and needs no password} */
    public String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:" + port.number() + "/postgres?user=postgres";
    }

    /** Ends the server at once, like a crash, and keeps its data. */
    public void stop() {
        if (running) {
            running = false;
            run("pg_ctl", "stop", "-D", "data", "-w", "-m", "immediate");
        }
    }

    /** Starts the server on the same port, after stopping it if it runs. */
    public void restart() {
        stop();
        run("pg_ctl", "start", "-D", "data", "-w", "-l", "server.log");
        running = true;
    }

    private void run(String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (root) {
            command.addAll(List.of(find("runuser").map(Path::toString).orElse("runuser"), "-u", UNPRIVILEGED, "--"));
        }
        command.add(find(program).orElseThrow().toString());
        command.addAll(List.of(arguments));
        Path output = directory.resolve("command.log");
        try {
            Process process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IllegalStateException(command + " failed: " + Files.readString(output));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(command + " was interrupted", e);
        }
    }

    /** Ends the server and deletes its data. */
    @Override
    public void close() {
        stop();
        port.close();
        Directories.delete(directory);
    }
}
