package io.muster.service.internal.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Adds the index that the deletion of old rows uses to an existing {@code muster_effect}, while steps go on writing to
 * that table.
 *
 * <p>A concurrent index build cannot run in a transaction, so behind PgBouncer each statement may reach another
 * session. The build therefore uses no session lock or session setting, and takes a lease in {@code muster_fence}.
 */
final class SweepIndex {
    static final String DEFINITION = "muster_effect_sweep on muster_effect (shard, created, step)";

    /**
     * The timeout of the index build, which waits for all older transactions and meanwhile holds a connection of the
     * application's pool.
     */
    private static final int STATEMENT_SECONDS = 600;

    private static final int LEASE_SECONDS = 3 * STATEMENT_SECONDS;

    /**
     * The name of the lease's row in {@code muster_fence}. It cannot clash with a shard's row, whose name has a slash.
     * The row's token is the time at which the lease began.
     */
    private static final String LEASE = "sweep-index";

    private static final String TAKE_LEASE = """
            insert into muster_fence (shard, token) values (?, extract(epoch from now()))
            on conflict (shard) do update set token = excluded.token where muster_fence.token < excluded.token - ?""";

    private final Connection connection;

    SweepIndex(Connection connection) {
        this.connection = connection;
    }

    /** Builds the index on PostgreSQL, unless it is valid or another node is building it. */
    void build() throws SQLException {
        connection.setAutoCommit(true);
        try {
            // The lease prevents two builds at once. They would deadlock, and each would take the other's unfinished
            // index for a failed one.
            if (!valid() && Statements.execute(connection, TAKE_LEASE, LEASE, LEASE_SECONDS) == 1) {
                try {
                    buildAlone();
                } finally {
                    Statements.execute(connection, "delete from muster_fence where shard = ?", LEASE);
                }
            }
        } finally {
            if (!connection.isClosed()) {
                connection.setAutoCommit(false);
            }
        }
    }

    private void buildAlone() throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(STATEMENT_SECONDS);
            if (!valid()) {
                // An interrupted build leaves an invalid index.
                statement.execute("drop index concurrently if exists muster_effect_sweep");
                statement.execute("create index concurrently " + DEFINITION);
            }
        }
    }

    private boolean valid() throws SQLException {
        String query = "select count(*) from pg_index where indisvalid and indrelid = to_regclass('muster_effect')"
                + " and indexrelid = to_regclass('muster_effect_sweep')";
        return Statements.number(connection, query) == 1;
    }
}
