package io.muster.testing.process;

import io.muster.testing.files.Directories;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * A MariaDB server of one test, in a temporary directory and on a loopback port. It uses the {@code mariadbd} and
 * {@code mariadb-install-db} on the {@code PATH}, and reads no option file.
 */
public final class MariaDbServer implements AutoCloseable {
    private static final Duration TIMEOUT = Timeouts.minutes(2);

    private final Path directory;
    private final FreePort port = FreePort.lease();
    private @Nullable Process server;

    private MariaDbServer(Path directory) {
        this.directory = directory;
    }

    /** {@return whether MariaDB's programs are on the {@code PATH}} */
    public static boolean installed() {
        return Stream.of("mariadbd", "mariadb-install-db")
                .allMatch(program -> PostgresServer.find(program).isPresent());
    }

    /**
     * Creates the empty database {@code muster} and starts its server.
     *
     * @return the server, which accepts connections
     * @throws TestAbortedException if MariaDB is not installed, so that the test is reported as skipped
     */
    public static MariaDbServer start() {
        if (!installed()) {
            throw new TestAbortedException("MariaDB is not installed: put mariadbd and mariadb-install-db on the PATH");
        }
        try {
            MariaDbServer server = new MariaDbServer(Files.createTempDirectory("muster-mariadb"));
            server.create();
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void create() throws IOException {
        boolean started = false;
        try {
            Process install =
                    launch("mariadb-install-db", "--auth-root-authentication-method=normal", "--skip-test-db");
            server = install;
            Await.until("the end of mariadb-install-db", TIMEOUT, () -> !install.isAlive());
            if (install.exitValue() != 0) {
                throw new IllegalStateException("mariadb-install-db failed: " + output());
            }
            Files.writeString(directory.resolve("init.sql"), "create database if not exists muster;\n");
            restart();
            started = true;
        } finally {
            if (!started) {
                close();
            }
        }
    }

    /** {@return the JDBC URL, which includes the user and needs no password} */
    public String jdbcUrl() {
        // MariaDB's driver 4 demands TLS by default. MySQL's driver accepts this spelling too.
        return "jdbc:mariadb://127.0.0.1:" + port.number() + "/muster?user=root&sslMode=DISABLED";
    }

    /** Ends the server at once, like a crash, and keeps its data. */
    public void stop() {
        if (server != null) {
            server.destroyForcibly()
                    .onExit()
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            server = null;
        }
    }

    /** Starts the server on the same port, after stopping it if it runs. */
    public void restart() {
        stop();
        Process started = launch(
                "mariadbd",
                "--bind-address=127.0.0.1",
                "--port=" + port.number(),
                "--socket=" + directory.resolve("socket"),
                "--init-file=" + directory.resolve("init.sql"),
                "--character-set-server=utf8mb4");
        server = started;
        Await.until(
                "the start of MariaDB",
                TIMEOUT,
                () -> !started.isAlive() || output().contains("ready for connections"));
        if (!started.isAlive()) {
            throw new IllegalStateException("mariadbd failed: " + output());
        }
    }

    private Process launch(String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                PostgresServer.find(program).orElseThrow().toString(),
                "--no-defaults",
                "--datadir=" + directory.resolve("data"),
                "--innodb-log-file-size=8M",
                "--skip-name-resolve"));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--user=root");
        }
        command.addAll(List.of(arguments));
        try {
            return new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("output.log").toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String output() {
        try {
            return Files.readString(directory.resolve("output.log"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
