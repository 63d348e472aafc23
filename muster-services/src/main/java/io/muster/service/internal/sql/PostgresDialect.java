package io.muster.service.internal.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** The dialect of PostgreSQL. All its limits end with the transaction. */
final class PostgresDialect implements Dialect {
    /**
     * A server notices a closed socket during a statement only if it is told to check, which PostgreSQL 14 and later
     * can do on Linux. Elsewhere the statement timeout ends the statement; a shorter one of the application stays.
     */
    private static final String LIMITS = """
            select set_config('idle_in_transaction_session_timeout', ?, true),
              case when current_setting('statement_timeout')::interval not between '1 ms' and ?::interval
                then set_config('statement_timeout', ?, true) end,
              case when current_setting('client_connection_check_interval', true) = '0' and version() like '%linux%'
                then set_config('client_connection_check_interval', '200', true) end""";

    @Override
    public String name() {
        return "postgresql";
    }

    @Override
    public boolean hasTable(Connection connection, String table) throws SQLException {
        return Statements.number(connection, "select count(to_regclass(?))", table) == 1;
    }

    /** Concurrent creations of one table fail despite {@code if not exists}. */
    @Override
    public void lockCreation(Connection connection) throws SQLException {
        // One lock for all tables, which is the one that earlier releases take.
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
    public String checkConstraints() {
        return "set constraints all immediate; ";
    }

    @Override
    public void limitTime(Connection connection, Duration timeout) throws SQLException {
        // The node's own timer comes first, so that a timeout has one cause and one message.
        String millis = Long.toString(Math.min(timeout.toMillis() + 1000, Integer.MAX_VALUE));
        Statements.execute(connection, LIMITS, millis, millis + " ms", millis);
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
