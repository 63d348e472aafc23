package io.muster.service.internal.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Adds the index of the sweep to an existing {@code muster_effect}, while steps go on writing to that table. */
final class SweepIndex {
    static final String DEFINITION = "muster_effect_sweep on muster_effect (shard, created, step)";

    private static final String LOCK = "(hashtext('muster_effect_sweep'))";

    private final Connection connection;

    SweepIndex(Connection connection) {
        this.connection = connection;
    }

    /** Builds the index on PostgreSQL, unless it is valid or another node is building it. */
    void build() throws SQLException {
        // A concurrent build cannot run in a transaction.
        connection.setAutoCommit(true);
        try {
            // Two builds at once would deadlock, and each would take the other's unfinished index for a failed one.
            if (!valid() && value("select pg_try_advisory_lock" + LOCK).equals("t")) {
                try {
                    buildAlone();
                } finally {
                    value("select pg_advisory_unlock" + LOCK);
                }
            }
        } finally {
            if (!connection.isClosed()) {
                connection.setAutoCommit(false);
            }
        }
    }

    private void buildAlone() throws SQLException {
        String before = value("select current_setting('lock_timeout')");
        // The build waits for all older transactions, and holds a connection of the application's pool meanwhile.
        limitLockWaits("1min");
        try (Statement statement = connection.createStatement()) {
            if (!valid()) {
                // An interrupted build leaves an invalid index.
                statement.execute("drop index concurrently if exists muster_effect_sweep");
                statement.execute("create index concurrently " + DEFINITION);
            }
        } finally {
            limitLockWaits(before);
        }
    }

    private void limitLockWaits(String limit) throws SQLException {
        try (PreparedStatement set = connection.prepareStatement("select set_config('lock_timeout', ?, false)")) {
            set.setString(1, limit);
            set.execute();
        }
    }

    private boolean valid() throws SQLException {
        return value("select count(*) from pg_index where indisvalid and indrelid = to_regclass('muster_effect')"
                        + " and indexrelid = to_regclass('muster_effect_sweep')")
                .equals("1");
    }

    private String value(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }
}
