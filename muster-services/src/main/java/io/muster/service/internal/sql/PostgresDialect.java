package io.muster.service.internal.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.Stream;

/** The dialect of PostgreSQL. All its limits end with the transaction. */
final class PostgresDialect implements Dialect {
    /**
     * Returns the search path, and sets the time limits of the transaction. It also makes the server check for a closed
     * socket during a statement, which PostgreSQL 14 and later can do on Linux. Elsewhere only the statement timeout
     * ends the statement. A shorter statement timeout of the application is kept.
     */
    private static final String LIMITS = """
            select current_setting('search_path'), set_config('idle_in_transaction_session_timeout', ?, true),
              case when current_setting('statement_timeout')::interval not between '1 ms' and ?::interval
                then set_config('statement_timeout', ?, true) end,
              case when current_setting('client_connection_check_interval', true) = '0' and version() like '%linux%'
                then set_config('client_connection_check_interval', '200', true) end""";

    /**
     * A query that returns the search path that the step has left, and restores the session's original path if it
     * differs.
     */
    private static final String RETURN = """
            select path, case when path <> ? then set_config('search_path', ?, false) end
            from (select current_setting('search_path') as path offset 0) as step;
            """;

    @Override
    public String name() {
        return "postgresql";
    }

    @Override
    public long session(Connection connection) throws SQLException {
        return Statements.number(connection, "select pg_backend_pid()");
    }

    @Override
    public boolean hasTable(Connection connection, String table) throws SQLException {
        return Statements.number(connection, "select count(to_regclass(?))", table) == 1;
    }

    /** Takes an advisory lock, because concurrent creations of one table fail despite {@code if not exists}. */
    @Override
    public void lockCreation(Connection connection) throws SQLException {
        // One lock covers all tables. Its key must not change, because nodes of different versions must exclude each
        // other.
        Statements.execute(connection, "select pg_advisory_xact_lock(hashtext('muster_effect'))");
    }

    @Override
    public boolean insertIfAbsent(Connection connection, String insert, Object... values) throws SQLException {
        return Statements.execute(connection, insert + " on conflict do nothing", values) == 1;
    }

    @Override
    public String shareLock() {
        return " for share";
    }

    @Override
    public String schema(Connection connection) throws SQLException {
        return Statements.text(connection, "select current_setting('search_path')");
    }

    @Override
    public long micros(Connection connection) throws SQLException {
        return Statements.number(connection, "select (extract(epoch from clock_timestamp()) * 1000000)::bigint");
    }

    @Override
    public String qualified(Connection connection, String table) throws SQLException {
        String query = "select relnamespace::regnamespace::text from pg_class where oid = to_regclass(?)";
        return Statements.text(connection, query, table) + "." + table;
    }

    @Override
    public boolean returnTo(Connection connection, String schema) {
        return false;
    }

    /**
     * Restores the schema and runs the update in one round trip. If the step has selected another schema and a flush
     * follows, a second statement selects that schema again for the rest of the transaction.
     */
    @Override
    public int endStep(Connection connection, String home, boolean last, String update, Object... values)
            throws SQLException {
        String sql = (last ? "set constraints all immediate; " : "") + RETURN + update;
        Object[] all = Stream.concat(Stream.of(home, home), Stream.of(values)).toArray();
        try (PreparedStatement statement = Statements.prepare(connection, sql, all)) {
            if (!statement.execute()) {
                statement.getMoreResults();
            }
            ResultSet row = statement.getResultSet();
            row.next();
            String path = row.getString(1);
            if (!last && !path.equals(home)) {
                Statements.execute(connection, "select set_config('search_path', ?, true)", path);
            }
            statement.getMoreResults();
            return statement.getUpdateCount();
        }
    }

    @Override
    public void limitTime(Connection connection, Duration timeout) throws SQLException {
        var _ = beginStep(connection, timeout);
    }

    @Override
    public String beginStep(Connection connection, Duration timeout) throws SQLException {
        // Adds a margin so that the node's own timer fires first, and a timeout always has the same cause and message.
        String millis = Long.toString(Math.min(timeout.toMillis() + 1000, Integer.MAX_VALUE));
        return Statements.text(connection, LIMITS, millis, millis + " ms", millis);
    }

    @Override
    public void limitLockWaits(Connection connection, int seconds) throws SQLException {
        Statements.execute(connection, "select set_config('lock_timeout', ?, true)", seconds + "s");
    }

    @Override
    public boolean isLockTimeout(SQLException error) {
        return "55P03".equals(error.getSQLState());
    }
}
