package io.muster.service.internal.sql;

import java.sql.Connection;
import java.sql.SQLException;

/** The dialect of H2, for unit tests. H2 has no shared row locks, so its fence does not wait for an earlier leader. */
final class H2Dialect implements Dialect {
    @Override
    public String name() {
        return "h2";
    }

    @Override
    public long session(Connection connection) throws SQLException {
        return Statements.number(connection, "select session_id()");
    }

    @Override
    public boolean hasTable(Connection connection, String table) throws SQLException {
        // H2 has three SQL states for a missing table, and all start with 42S0.
        return Statements.succeeds(
                connection,
                e -> String.valueOf(e.getSQLState()).startsWith("42S0"),
                "select 1 from " + table + " where 1 = 0");
    }

    @Override
    public boolean insertIfAbsent(Connection connection, String insert, Object... values) throws SQLException {
        return Statements.succeeds(connection, e -> "23505".equals(e.getSQLState()), insert, values);
    }

    @Override
    public String schema(Connection connection) throws SQLException {
        return connection.getSchema();
    }

    @Override
    public long micros(Connection connection) throws SQLException {
        return Statements.number(
                connection, "select cast(extract(epoch from current_timestamp(6)) * 1000000 as bigint)");
    }

    @Override
    public String qualified(Connection connection, String table) throws SQLException {
        return '"' + schema(connection).replace("\"", "\"\"") + "\"." + table;
    }

    @Override
    public boolean returnTo(Connection connection, String schema) throws SQLException {
        boolean other = !schema(connection).equals(schema);
        if (other) {
            connection.setSchema(schema);
        }
        return other;
    }

    @Override
    public String shareLock() {
        return "";
    }
}
