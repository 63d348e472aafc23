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
    /** One page of the sweep, in the order of its index. */
    private static final String OLD_ROWS = "select created, step from muster_effect where shard = ? and created < ?"
            + " and (created, step) > (?, ?) order by created, step limit ?";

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

    private static final int SWEEP_PAGE = 1000;
    private static final Duration SWEEP_PAGE_TIME = Duration.ofMinutes(5);
    private static final Duration CREATION_TIME = Duration.ofSeconds(5);
    private static final String LOCK_NOT_AVAILABLE = "55P03";

    private final Connection connection;
    private final boolean postgres;

    /** A committed row of {@code muster_effect}. */
    record Effect(Bytes result, long created) {}

    private record Row(long created, String key) {}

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
        limitTime(CREATION_TIME);
        try {
            execute("select 1 from muster_fence, muster_effect where 1 = 0");
        } catch (SQLException absent) {
            connection.rollback();
            limitTime(CREATION_TIME);
            if (postgres) {
                // Concurrent creations of one table fail despite "if not exists".
                execute("select pg_advisory_xact_lock(hashtext('muster_effect'))");
            }
            boolean empty = !postgres || lacksEffects();
            execute("create table if not exists muster_fence (shard varchar primary key, token bigint not null)");
            execute("create table if not exists muster_effect (step varchar primary key, shard varchar not null,"
                    + " result bytea, created bigint not null)");
            if (empty) {
                execute("create index if not exists " + SweepIndex.DEFINITION);
            }
        }
        connection.commit();
    }

    private boolean lacksEffects() throws SQLException {
        try (PreparedStatement select = prepare("select to_regclass('muster_effect') is null");
                ResultSet row = select.executeQuery()) {
            return row.next() && row.getBoolean(1);
        }
    }

    /**
     * Makes the database end this transaction if its node freezes, so that the next leader can raise the fence, and end
     * a statement for which nobody waits any longer.
     */
    void limitTime(Duration timeout) throws SQLException {
        if (postgres) {
            // The node's own timer comes first, so that a timeout has one cause and one message.
            String millis = Long.toString(Math.min(timeout.toMillis() + 1000, Integer.MAX_VALUE));
            execute(LIMITS, millis, millis + " ms", millis);
        }
    }

    /**
     * Waits for the open transactions of earlier leaders, which share a lock on the row. It returns false after two
     * seconds, so that the caller can report the wait.
     */
    boolean raiseFence(String shard, long token, Duration timeout) throws SQLException {
        // The lock timeout must come before the statement timeout, because only its error names the cause.
        limitTime(timeout.plusSeconds(2));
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

    /** Inserts the row of a step and returns null, or returns the row that an attempt has committed. */
    @Nullable
    Effect claim(String key, String shard, long now) throws SQLException {
        if (insert("insert into muster_effect (step, shard, created) values (?, ?, ?)", key, shard, now)) {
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

    void store(String key, Bytes result) throws SQLException {
        // A deferred constraint must fail now: a failed commit counts as in doubt, and would be repeated for ever.
        execute(
                (postgres ? "set constraints all immediate; " : "")
                        + "update muster_effect set result = ? where step = ?",
                result.array(),
                key);
    }

    /** Adds the index of the sweep if the table lacks it. No transaction may be open. */
    void index() throws SQLException {
        if (postgres) {
            new SweepIndex(connection).build();
        } else {
            execute("create index if not exists " + SweepIndex.DEFINITION);
            connection.commit();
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
        try (PreparedStatement select = prepare(OLD_ROWS, shard, before, after.created(), after.key(), SWEEP_PAGE);
                ResultSet rows = select.executeQuery()) {
            List<Row> page = new ArrayList<>();
            while (rows.next()) {
                page.add(new Row(rows.getLong(1), rows.getString(2)));
            }
            return page;
        }
    }
}
