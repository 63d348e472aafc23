package io.muster.service.internal.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/** Finds out whether all connections of a data source share the database transaction of one JTA transaction. */
final class TransactionProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private TransactionProbe() {}

    /**
     * Runs the probe in the caller's transaction, or else in one of its own. It changes nothing.
     *
     * @throws SQLException if the database or the transaction manager does not answer
     */
    static boolean joins(DataSource source, Database database) throws SQLException {
        if (database.inTransaction()) {
            return shares(source);
        }
        Transactions.Open own;
        try {
            own = database.transactions().begin(TIMEOUT);
        } catch (Exception e) {
            throw new SQLException("the transaction manager has begun no transaction: " + e, e);
        }
        try (own) {
            return shares(source);
        }
    }

    /** A pool outside of JTA may also turn auto-commit off, so only the sessions tell. */
    private static boolean shares(DataSource source) throws SQLException {
        try (Connection first = source.getConnection()) {
            if (Database.autoCommits(first)) {
                return false;
            }
            Dialect dialect = Dialect.of(first);
            long session = dialect.session(first);
            try (Connection second = source.getConnection()) {
                return dialect.session(second) == session;
            } catch (SQLException e) {
                // If the first one still answers, the pool has looked for a further connection.
                var _ = dialect.session(first);
                return false;
            }
        }
    }
}
