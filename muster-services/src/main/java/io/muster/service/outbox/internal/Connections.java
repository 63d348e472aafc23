package io.muster.service.outbox.internal;

import io.muster.Host;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.Dialect;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs the outbox's own SQL statements, and takes a connection only for the duration of each. Thread-safe. */
final class Connections {
    private static final String TABLE = "muster_outbox";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LOCATION_WAIT = Duration.ofSeconds(1);

    private final Database database;
    private final Host host;
    private volatile boolean tableExists;
    private volatile @Nullable Location location;
    private final AtomicBoolean awaited = new AtomicBoolean();
    private @Nullable CompletableFuture<Boolean> creation;

    /** The name of the table with its schema, as the connections of a data source find it. */
    private record Location(DataSource source, String name) {}

    /** Reads the current row of a result. */
    interface Reader<T> {
        T read(ResultSet row) throws SQLException;
    }

    private interface Work<T> {
        T run(Connection connection) throws SQLException;
    }

    Connections(Database database, Host host) {
        this.database = database;
        this.host = host;
    }

    DataSource source() {
        DataSource source = database.source();
        if (source == null) {
            throw new ServiceException(
                    ServiceCodes.NO_OUTBOX_DATABASE,
                    ServiceException.Reason.MISUSE,
                    "the outbox has no database: set muster.sql.data-source, or call Services.useDataSource");
        }
        return source;
    }

    static ServiceException failed(Exception cause) {
        ServiceException failure = new ServiceException(
                ServiceCodes.OUTBOX_SQL_FAILED,
                ServiceException.Reason.UNAVAILABLE,
                "the database has failed a statement on " + TABLE + ": " + Names.shown(cause.toString(), 300));
        failure.initCause(cause);
        return failure;
    }

    /** Begins to create the table. Another thread does that, because DDL would commit the caller's transaction. */
    synchronized CompletableFuture<Boolean> beginCreation() {
        DataSource source = source();
        if (creation == null || creation.isCompletedExceptionally()) {
            CompletableFuture<Boolean> next = new CompletableFuture<>();
            creation = next;
            host.start("muster-outbox-table", () -> {
                try (Connection connection = source.getConnection()) {
                    database.requireTable(connection, TABLE);
                    location = new Location(source, Dialect.of(connection).qualified(connection, TABLE));
                    tableExists = true;
                    next.complete(true);
                } catch (SQLException | RuntimeException e) {
                    next.completeExceptionally(failed(e));
                }
            });
        }
        return creation;
    }

    /** Waits until the table exists. */
    void requireTable() {
        if (!tableExists) {
            CompletableFuture<Boolean> created = beginCreation();
            if (!Waits.doneUninterruptibly(host, created, TIMEOUT)) {
                throw failed(new TimeoutException("the table was not created within " + TIMEOUT
                        + ". Its creation needs a free connection of the pool"));
            }
            Waits.result(created);
        }
    }

    /**
     * Waits until the table exists, and returns its qualified name for use on a caller's connection. That connection
     * may have selected a tenant's schema, in which the relay would never look.
     */
    @SuppressWarnings("ReferenceEquality") // a data source has no other identity
    String tableFor(Connection callers) throws SQLException {
        DataSource source = source();
        if (!tableExists && !awaited.get()) {
            // The wait is short and is not repeated, because the caller may hold the last connection of its pool.
            Waits.doneUninterruptibly(host, beginCreation(), LOCATION_WAIT);
            awaited.set(true);
        }
        if (!tableExists && !Dialect.of(callers).hasTable(callers, TABLE)) {
            requireTable();
        }
        Location known = location;
        return known != null && known.source() == source ? known.name() : TABLE;
    }

    /** Runs and commits a statement, and returns whether it has changed a row. */
    boolean update(String sql, Object... values) {
        return run(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                statement.setQueryTimeout((int) TIMEOUT.toSeconds());
                return bind(statement, values).executeUpdate() > 0;
            }
        });
    }

    <T> List<T> query(String sql, Reader<T> reader, Object... values) {
        return run(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                statement.setQueryTimeout((int) TIMEOUT.toSeconds());
                try (ResultSet rows = bind(statement, values).executeQuery()) {
                    List<T> all = new ArrayList<>();
                    while (rows.next()) {
                        all.add(reader.read(rows));
                    }
                    return all;
                }
            }
        });
    }

    static PreparedStatement bind(PreparedStatement statement, Object... values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }

    private <T> T run(Work<T> work) {
        requireTable();
        try (Connection connection = source().getConnection()) {
            if (database.inTransaction()) {
                // An operator's call may run inside a transaction. The statement then joins it.
                return work.run(connection);
            }
            boolean autoCommit = connection.getAutoCommit();
            int timeout = connection.getNetworkTimeout();
            connection.setAutoCommit(true);
            // Also set a network timeout, because a statement timeout works only if the server still answers.
            connection.setNetworkTimeout(
                    Runnable::run, (int) TIMEOUT.multipliedBy(2).toMillis());
            try {
                return work.run(connection);
            } finally {
                restore(connection, autoCommit, timeout);
            }
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    /**
     * Restores a connection's settings. A failure is only logged, because throwing it would hide the error that broke
     * the connection.
     */
    private static void restore(Connection connection, boolean autoCommit, int timeout) {
        try {
            connection.setNetworkTimeout(Runnable::run, timeout);
            connection.setAutoCommit(autoCommit);
        } catch (SQLException e) {
            Driver.LOG.log(Level.DEBUG, "a connection was not reset", e);
        }
    }
}
