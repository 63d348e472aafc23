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

/** The statements on {@code muster_fence} and {@code muster_effect}, for PostgreSQL and, in unit tests, H2. */
final class EffectTables {
    private static final int SWEEP_PAGE = 1000;
    private static final String LOCK_NOT_AVAILABLE = "55P03";

    private final Connection connection;
    private final boolean postgres;

    EffectTables(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        this.connection = connection;
        this.postgres = product.equals("PostgreSQL");
        if (!postgres && !product.equals("H2")) {
            throw new SQLException("sql = true does not support " + product + ": use PostgreSQL");
        }
    }

    Connection connection() {
        return connection;
    }

    private PreparedStatement prepare(String sql, Object... values) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }

    private int execute(String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = prepare(sql, values)) {
            statement.execute();
            return statement.getUpdateCount();
        }
    }

    /** Returns whether the row is new. A conflicting row that is not committed yet is waited for. */
    private boolean insert(String sql, Object... values) throws SQLException {
        try {
            return execute(postgres ? sql + " on conflict do nothing" : sql, values) == 1;
        } catch (SQLException e) {
            if (!postgres && "23505".equals(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }

    /** Looks first, because an application may have created the tables and lack the right to create any. */
    void create() throws SQLException {
        try {
            execute("select 1 from muster_fence, muster_effect where 1 = 0");
        } catch (SQLException absent) {
            connection.rollback();
            limitIdleTime(Duration.ofSeconds(5));
            if (postgres) {
                // Concurrent creations of one table fail despite "if not exists".
                execute("select pg_advisory_xact_lock(hashtext('muster_effect'))");
            }
            execute("create table if not exists muster_fence (shard varchar primary key, token bigint not null)");
            execute("create table if not exists muster_effect (step varchar primary key, shard varchar not null,"
                    + " result bytea, created bigint not null)");
        }
        connection.commit();
    }

    /** Makes the database end this transaction if its node freezes, so that the next leader can raise the fence. */
    void limitIdleTime(Duration timeout) throws SQLException {
        if (postgres) {
            long millis = Math.min(timeout.toMillis() + 1000, Integer.MAX_VALUE);
            execute("select set_config('idle_in_transaction_session_timeout', ?, true)", Long.toString(millis));
        }
    }

    /**
     * Waits for the open transactions of earlier leaders, which share a lock on the row. It returns false after two
     * seconds, so that the caller can report the wait.
     */
    boolean raiseFence(String shard, long token, Duration timeout) throws SQLException {
        limitIdleTime(timeout);
        if (postgres) {
            execute("select set_config('lock_timeout', '2s', true)");
        }
        try {
            if (!insert("insert into muster_fence (shard, token) values (?, ?)", shard, token)) {
                execute("update muster_fence set token = ? where shard = ? and token < ?", token, shard, token);
            }
        } catch (SQLException e) {
            if (LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                return false;
            }
            throw e;
        }
        connection.commit();
        return true;
    }

    long fence(String shard) throws SQLException {
        try (PreparedStatement select = prepare(
                        "select token from muster_fence where shard = ?" + (postgres ? " for share" : ""), shard);
                ResultSet row = select.executeQuery()) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    /** Inserts the row of a step and returns null, or returns the result of the attempt that has committed it. */
    @Nullable
    Bytes claim(String key, String shard, long now) throws SQLException {
        if (insert("insert into muster_effect (step, shard, created) values (?, ?, ?)", key, shard, now)) {
            return null;
        }
        try (PreparedStatement select = prepare("select result from muster_effect where step = ?", key);
                ResultSet row = select.executeQuery()) {
            byte[] result = row.next() ? row.getBytes(1) : null;
            if (result == null) {
                throw new SQLException("the row '" + key + "' of muster_effect has no result, so its method has"
                        + " committed by itself: remove that commit, and delete the row to run the step again");
            }
            return Bytes.of(result);
        }
    }

    void store(String key, Bytes result) throws SQLException {
        // A deferred constraint must fail now: a failed commit counts as in doubt, and would be repeated for ever.
        execute(
                (postgres ? "set constraints all immediate; " : "")
                        + "update muster_effect set result = ? where step = ?",
                result.array(),
                key);
    }

    void sweep(String shard, long before, Predicate<String> obsolete) throws SQLException {
        List<String> page = List.of("");
        while (!page.isEmpty()) {
            page = oldKeys(shard, before, page.getLast());
            for (String key : page.stream().filter(obsolete).toList()) {
                execute("delete from muster_effect where step = ?", key);
            }
            connection.commit();
        }
    }

    private List<String> oldKeys(String shard, long before, String after) throws SQLException {
        String sql =
                "select step from muster_effect where shard = ? and created < ? and step > ? order by step limit ?";
        try (PreparedStatement select = prepare(sql, shard, before, after, SWEEP_PAGE);
                ResultSet rows = select.executeQuery()) {
            List<String> keys = new ArrayList<>();
            while (rows.next()) {
                keys.add(rows.getString(1));
            }
            return keys;
        }
    }
}
