package io.muster.service.internal.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import java.util.function.Predicate;

/** Runs single JDBC statements. */
final class Statements {
    private Statements() {}

    static PreparedStatement prepare(Connection connection, String sql, Object... values) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }

    /** Returns the update count, or -1 for a query. */
    static int execute(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = prepare(connection, sql, values)) {
            statement.execute();
            return statement.getUpdateCount();
        }
    }

    /** Returns the first value of a query, or 0 if it has no row. */
    static long number(Connection connection, String query, Object... values) throws SQLException {
        try (PreparedStatement select = prepare(connection, query, values);
                ResultSet row = select.executeQuery()) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    /** Returns the first value of a query, or the empty string if it has none. */
    static String text(Connection connection, String query, Object... values) throws SQLException {
        try (PreparedStatement select = prepare(connection, query, values);
                ResultSet row = select.executeQuery()) {
            return Objects.toString(row.next() ? row.getString(1) : null, "");
        }
    }

    /** Runs a statement, and returns false if it fails with an expected error. */
    static boolean succeeds(Connection connection, Predicate<SQLException> expected, String sql, Object... values)
            throws SQLException {
        try {
            execute(connection, sql, values);
            return true;
        } catch (SQLException e) {
            if (expected.test(e)) {
                return false;
            }
            throw e;
        }
    }
}
