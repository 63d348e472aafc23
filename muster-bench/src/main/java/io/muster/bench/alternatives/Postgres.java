package io.muster.bench.alternatives;

import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/**
 * Starts PostgreSQL on the disk that the other systems use. PostgreSQL refuses to run as root, so under root it runs as
 * the user {@code nobody}, who must be able to reach the directory.
 */
final class Postgres {
    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

    /** Only index scans are allowed, because a plan that was made for an empty queue would scan the full one. */
    private static final String SETTINGS = """
            listen_addresses = '127.0.0.1'
            unix_socket_directories = ''
            shared_buffers = 512MB
            max_wal_size = 4GB
            checkpoint_timeout = 30min
            autovacuum_naptime = 5s
            autovacuum_vacuum_cost_delay = 0
            enable_seqscan = off
            enable_bitmapscan = off
            jit = off
            """;

    private Postgres() {}

    /** Returns the directory of the server's programs. */
    static Path programs() {
        try {
            return Processes.find("initdb", "install postgresql, and add /usr/lib/postgresql/VERSION/bin to the PATH")
                    .toRealPath()
                    .resolveSibling("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a primary, and returns its port. With two standbys, a commit also waits for the disk of either. */
    static int start(Processes processes, Path directory, int standbys) throws IOException, InterruptedException {
        int port = processes.ports(1 + standbys);
        if (ROOT) {
            Files.setOwner(
                    directory,
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        }
        run(directory, "initdb", "-D n0 -U postgres -A trust -E UTF8 --no-locale");
        Files.writeString(
                directory.resolve("n0/postgresql.conf"),
                SETTINGS + (standbys > 0 ? "synchronous_standby_names = 'any 1 (*)'\n" : ""),
                StandardOpenOption.APPEND);
        for (int n = 0; n <= standbys; n++) {
            String data = "-D n" + n;
            if (n > 0) {
                run(directory, "pg_basebackup", data + " -R -c fast -U postgres -h " + Processes.HOST + " -p " + port);
            }
            processes.onClose(() -> run(directory, "pg_ctl", "stop -w -m immediate " + data));
            run(directory, "pg_ctl", "start -w " + data + " -l n" + n + ".log -o --port=" + (port + n));
        }
        return port;
    }

    static String url(int port) {
        return "jdbc:postgresql://" + Processes.HOST + ":" + port + "/postgres?user=postgres";
    }

    static DataSource pool(int port) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url(port));
        pool.setMaximumPoolSize(20);
        return pool;
    }

    private static void run(Path directory, String program, String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        if (ROOT) {
            command.addAll(
                    List.of(Processes.find("runuser", "install util-linux").toString(), "-u", "nobody", "--"));
        }
        command.add(programs().resolve(program).toString());
        command.addAll(List.of(arguments.split(" ", -1)));
        Processes.run(directory, program, command);
    }
}
