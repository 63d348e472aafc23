package io.muster.service.internal.sql;

import io.muster.service.internal.Bytes;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the statements on the tables {@code muster_fence}, which holds the highest fencing token of each shard, and
 * {@code muster_effect}, which holds the outcome of each SQL step.
 */
final class EffectTables {
    /**
     * Selects one page for the sweep, in the order of its index. The redundant {@code created >= ?} is for MySQL, which
     * derives no index range from a row comparison.
     */
    private static final String OLD_ROWS = "select created, step from muster_effect where shard = ? and created < ?"
            + " and created >= ? and (created, step) > (?, ?) order by created, step limit ?";

    private static final String FENCE = "select token from muster_fence where shard = ?";
    private static final int SWEEP_PAGE = 1000;
    private static final Duration SWEEP_PAGE_TIME = Duration.ofMinutes(5);
    private static final int FENCE_WAIT_SECONDS = 2;

    private final Connection connection;
    private final Dialect dialect;

    /** The schema that was selected when the current step began, which contains Muster's tables. */
    private String home = "";

    /** A committed row of {@code muster_effect}. */
    record Effect(Bytes result, long created) {}

    private record Row(long created, String key) {}

    EffectTables(Connection connection) throws SQLException {
        this.connection = connection;
        this.dialect = Dialect.of(connection);
    }

    Connection connection() {
        return connection;
    }

    private PreparedStatement prepare(String sql, Object... values) throws SQLException {
        return Statements.prepare(connection, sql, values);
    }

    private int execute(String sql, Object... values) throws SQLException {
        return Statements.execute(connection, sql, values);
    }

    boolean exist() throws SQLException {
        return dialect.hasTable(connection, "muster_effect") && dialect.hasTable(connection, "muster_fence");
    }

    void create(Database database) throws SQLException {
        database.requireTable(connection, "muster_fence");
        database.requireTable(connection, "muster_effect");
        connection.commit();
    }

    /** Sets a time limit on this transaction, so that the next leader can raise the fence if this node freezes. */
    void limitTime(Duration timeout) throws SQLException {
        dialect.limitTime(connection, timeout);
    }

    /** Sets the time limit of a step's transaction, and records the schema, because the step may select another. */
    void beginStep(Duration timeout) throws SQLException {
        home = dialect.beginStep(connection, timeout);
    }

    /** Selects the schema of {@link #beginStep} again after a failure, if a rollback does not do that. */
    void leaveSchema(Connection driver) throws SQLException {
        dialect.returnTo(driver, home);
    }

    /**
     * Raises a shard's fence to {@code token}. This waits for the open transactions of earlier leaders, which hold a
     * shared lock on the fence's row. Returns false after two seconds, so that the caller can report the wait.
     */
    boolean raiseFence(String shard, long token, Duration timeout) throws SQLException {
        String insert = "insert into muster_fence (shard, token) values (?, ?)";
        try {
            // Reads before each write, because InnoDB also locks a row that a write does not change, and would then
            // wait for this leader's own steps. For the same reason, the commit releases the lock of a failed insert.
            if (peek(shard, timeout) == 0) {
                dialect.insertIfAbsent(connection, insert, shard, token);
            }
            connection.commit();
            if (peek(shard, timeout) < token) {
                execute("update muster_fence set token = ? where shard = ? and token < ?", token, shard, token);
            }
        } catch (SQLException e) {
            if (dialect.isLockTimeout(e)) {
                return false;
            }
            throw e;
        }
        connection.commit();
        dialect.removeLimits(connection);
        return true;
    }

    /** Begins a transaction with limited waits, and reads the fence without a lock. */
    private long peek(String shard, Duration timeout) throws SQLException {
        // The lock timeout must expire before the statement timeout, because only its error names the cause.
        limitTime(timeout.plusSeconds(FENCE_WAIT_SECONDS));
        dialect.limitLockWaits(connection, FENCE_WAIT_SECONDS);
        return Statements.number(connection, FENCE, shard);
    }

    long fence(String shard) throws SQLException {
        return Statements.number(connection, FENCE + dialect.shareLock(), shard);
    }

    /** Inserts the row of a step and returns null. If an earlier attempt has committed that row, returns it instead. */
    @Nullable
    Effect claim(String key, String shard, long now) throws SQLException {
        if (dialect.insertIfAbsent(
                connection, "insert into muster_effect (step, shard, created) values (?, ?, ?)", key, shard, now)) {
            return null;
        }
        try (PreparedStatement select = prepare("select result, created from muster_effect where step = ?", key);
                ResultSet row = select.executeQuery()) {
            byte[] result = row.next() ? row.getBytes(1) : null;
            if (result == null) {
                throw new SQLException("the row '" + key + "' of muster_effect has no result, so its method has"
                        + " committed by itself: remove that commit, and delete the row to run the step again");
            }
            return new Effect(Bytes.of(result), row.getLong(2));
        }
    }

    /**
     * Stores the outcome in the row that this transaction has inserted.
     *
     * @param last whether the commit follows at once, without a flush
     */
    void store(String key, Bytes result, boolean last) throws SQLException {
        String update = "update muster_effect set result = ? where step = ? and result is null";
        if (dialect.endStep(connection, home, last, update, result.array(), key) != 1) {
            // The row is gone. After a deadlock, InnoDB continues in a new transaction, without the fence's lock or the
            // earlier SQL.
            throw new SQLException("the database has rolled the step back, and its method hid that error", "40001");
        }
    }

    /**
     * Adds the sweep's index to a {@code muster_effect} that was created without it. No transaction may be open.
     */
    void index() throws SQLException {
        if (dialect instanceof PostgresDialect) {
            new SweepIndex(connection).build();
        }
    }

    void sweep(String shard, long before, Predicate<String> obsolete) throws SQLException {
        List<Row> page = List.of(new Row(Long.MIN_VALUE, ""));
        while (!page.isEmpty()) {
            limitTime(SWEEP_PAGE_TIME);
            page = oldRows(shard, before, page.getLast());
            for (Row row : page) {
                if (obsolete.test(row.key())) {
                    execute("delete from muster_effect where step = ?", row.key());
                }
            }
            connection.commit();
        }
    }

    private List<Row> oldRows(String shard, long before, Row after) throws SQLException {
        try (PreparedStatement select =
                        prepare(OLD_ROWS, shard, before, after.created(), after.created(), after.key(), SWEEP_PAGE);
                ResultSet rows = select.executeQuery()) {
            List<Row> page = new ArrayList<>();
            while (rows.next()) {
                page.add(new Row(rows.getLong(1), rows.getString(2)));
            }
            return page;
        }
    }
}
