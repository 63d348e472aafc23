package io.muster.service.internal.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/**
 * The dialect of MariaDB and MySQL. Their time limits apply to the whole session, so the application's values are saved
 * in user variables until {@link #removeLimits} restores them. Only MariaDB executes the comments that start with
 * {@code M!}.
 */
final class MySqlDialect implements Dialect {
    private static final int DUPLICATE_KEY = 1062;
    private static final int LOCK_WAIT_TIMEOUT = 1205;
    private static final long SECONDS_MAX = Duration.ofDays(24).toSeconds();

    private static final String LIMIT = """
            set @muster_idle = coalesce(@muster_idle, @@wait_timeout),
              @muster_lock = coalesce(@muster_lock, @@innodb_lock_wait_timeout),
              wait_timeout = SECONDS
              /*M! , @muster_run = coalesce(@muster_run, @@max_statement_time),
              max_statement_time = if(@@max_statement_time between 0.000001 and SECONDS,
                @@max_statement_time, SECONDS) */""";

    private static final String RESTORE = """
            set wait_timeout = cast(coalesce(@muster_idle, @@wait_timeout) as unsigned),
              innodb_lock_wait_timeout = cast(coalesce(@muster_lock, @@innodb_lock_wait_timeout) as unsigned),
              @muster_idle = null, @muster_lock = null
              /*M! , max_statement_time = coalesce(@muster_run, @@max_statement_time) + 0, @muster_run = null */""";

    @Override
    public String name() {
        return "mysql";
    }

    @Override
    public long session(Connection connection) throws SQLException {
        return Statements.number(connection, "select connection_id()");
    }

    @Override
    public boolean hasTable(Connection connection, String table) throws SQLException {
        return Statements.number(
                        connection,
                        "select count(*) from information_schema.tables where table_schema = database()"
                                + " and table_name = ?",
                        table)
                > 0;
    }

    /** Inserts a row and catches a duplicate key. {@code insert ignore} would also hide a truncated value. */
    @Override
    public boolean insertIfAbsent(Connection connection, String insert, Object... values) throws SQLException {
        return Statements.succeeds(connection, e -> e.getErrorCode() == DUPLICATE_KEY, insert, values);
    }

    /** Asks the server, because MySQL's driver does not notice a {@code use} statement. */
    @Override
    public String schema(Connection connection) throws SQLException {
        return Statements.text(connection, "select database()");
    }

    @Override
    public long micros(Connection connection) throws SQLException {
        return Statements.number(connection, "select timestampdiff(microsecond, '1970-01-01', utc_timestamp(6))");
    }

    @Override
    public String qualified(Connection connection, String table) throws SQLException {
        return quoted(schema(connection)) + "." + table;
    }

    private static String quoted(String name) {
        return "`" + name.replace("`", "``") + "`";
    }

    @Override
    public boolean returnTo(Connection connection, String schema) throws SQLException {
        if (schema(connection).equals(schema)) {
            return false;
        }
        // Tells the driver too, which caches the name. Depending on its settings, it honors only one of these two
        // calls.
        connection.setCatalog(schema);
        connection.setSchema(schema);
        try (Statement statement = connection.createStatement()) {
            statement.execute("use " + quoted(schema));
        }
        return true;
    }

    @Override
    public String shareLock() {
        return " lock in share mode";
    }

    @Override
    public void limitTime(Connection connection, Duration timeout) throws SQLException {
        // Adds a margin so that the node's own timer fires first, and a timeout always has the same cause and message.
        long seconds = Math.min(timeout.toSeconds() + 2, SECONDS_MAX);
        Statements.execute(connection, LIMIT.replace("SECONDS", Long.toString(seconds)));
    }

    @Override
    public void limitLockWaits(Connection connection, int seconds) throws SQLException {
        Statements.execute(connection, "set innodb_lock_wait_timeout = " + seconds);
    }

    @Override
    public void removeLimits(Connection connection) throws SQLException {
        Statements.execute(connection, RESTORE);
    }

    @Override
    public boolean isLockTimeout(SQLException error) {
        return error.getErrorCode() == LOCK_WAIT_TIMEOUT;
    }
}
