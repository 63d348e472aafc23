package io.muster.service.outbox.internal;

import io.muster.Host;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Names;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.Dialect;
import io.muster.service.outbox.OutboxDeadLetter;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The statements on the rows of one cluster in {@code muster_outbox}. A batch is the rows of one transaction. This
 * class is thread-safe.
 *
 * <p>Every change names one row by its primary key and commits at once. The relay therefore never waits for a
 * transaction of the application. Only the first row of a batch decides whether that batch is due or dead.
 */
record OutboxTable(Connections connections, String cluster, Host host) {
    /** The most rows that the relay reads at once. Each may have 256 KiB. */
    static final int PAGE = 16;

    /** How long the scan for due rows skips a row after a node has written it or has begun an attempt. */
    private static final Duration HEAD_START = Duration.ofSeconds(2);

    /**
     * A row that is due further ahead than this counts as due now. No node postpones a row so long, so the time comes
     * from a wrong clock.
     */
    private static final Duration DUE_MAX = Duration.ofMinutes(1);

    private static final int FAILURE_MAX = 900;
    private static final String ROW = " where cluster_name = ? and batch = ? and seq = ?";
    private static final String LIVE_ROW = ROW + " and due is not null and key_number = ?";
    private static final String SAME_BATCH =
            " from muster_outbox other where other.cluster_name = o.cluster_name and other.batch = o.batch";
    private static final String FIRST = " and not exists (select 1" + SAME_BATCH + " and other.seq < o.seq)";

    /** The oldest row that the relay could send. {@code text} says why it waits, and appears in the health data. */
    record Oldest(RowId id, long created, String text) {}

    /** A survey of the table: the number of rows, the number of dead letters among them, and the oldest row. */
    record Survey(long rows, long dead, @Nullable Oldest oldest) {
        static final Survey EMPTY = new Survey(0, 0, null);
    }

    private long now() {
        return LogClock.timeOfDay(host).toEpochMilli();
    }

    /**
     * Returns a new batch id for a caller's transaction. It uses the database's clock, so ids of all nodes are ordered.
     */
    String newBatch(Connection connection) throws SQLException {
        return RowId.newBatch(Dialect.of(connection).micros(connection));
    }

    /** Inserts a row in a caller's transaction. It returns false, and inserts nothing, in auto-commit mode. */
    boolean insert(Connection connection, RowId id, RowAction effect) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("insert into " + connections.tableFor(connection)
                + " (cluster_name, batch, seq, kind, target, payload, created, due) values (?, ?, ?, ?, ?, ?, ?, ?)")) {
            if (Database.autoCommits(connection)) {
                return false;
            }
            long now = now();
            byte[] payload = RowAction.CODEC.encode(effect);
            long due = now + HEAD_START.toMillis();
            Connections.bind(
                            insert,
                            cluster,
                            id.batch(),
                            id.position(),
                            effect.kind(),
                            effect.target(),
                            payload,
                            now,
                            due)
                    .executeUpdate();
            return true;
        }
    }

    List<Row> firstRows(String batch) {
        return connections.query(
                "select seq, kind, target, payload, created, key_number, doubt_since, due from muster_outbox"
                        + " where cluster_name = ? and batch = ? order by seq limit " + PAGE,
                row -> new Row(
                        new RowId(batch, row.getInt(1)),
                        new Target(row.getString(2), row.getString(3)),
                        Bytes.of(row.getBytes(4)),
                        row.getLong(5),
                        row.getInt(6),
                        row.getLong(7),
                        row.getObject(8) == null),
                cluster,
                batch);
    }

    /** Returns the batches whose first row is due, the longest due first. */
    List<String> dueBatches(int limit) {
        long now = now();
        return connections.query(
                "select batch from muster_outbox o where cluster_name = ? and (due <= ? or due > ?)" + FIRST
                        + " order by due limit " + limit,
                row -> row.getString(1),
                cluster,
                now,
                now + DUE_MAX.toMillis());
    }

    /**
     * Records the start of an attempt, whose outcome is in doubt until it ends. Returns false if the row is gone, is a
     * dead letter or has a new idempotency key.
     */
    boolean beginAttempt(Row row) {
        long now = now();
        return updateLive(
                row,
                "update muster_outbox set doubt_since = case when doubts = 0 then ? else doubt_since end,"
                        + " doubts = doubts + 1, due = ?" + LIVE_ROW,
                now,
                now + HEAD_START.toMillis());
    }

    /** Records that an attempt has failed temporarily, and makes the row due again after {@code delay}. */
    void postpone(Row row, Sender.Result result, Duration delay) {
        // MySQL assigns from left to right, so doubt_since must come before the count that it reads.
        String outcome = switch (result.verdict()) {
            case LATER -> "doubt_since = case when doubts = 1 then 0 else doubt_since end, doubts = doubts - 1, ";
            case KEY_SPENT -> "doubt_since = 0, doubts = 0, key_number = key_number + 1, ";
            default -> "";
        };
        updateLive(
                row,
                "update muster_outbox set " + outcome + "due = ?, failure = ?" + LIVE_ROW,
                now() + delay.toMillis(),
                Names.shown(result.reason(), FAILURE_MAX));
    }

    /**
     * Postpones a row that waits for a predecessor, so that it does not crowd the scan for due rows. A row that is not
     * due is left unchanged.
     */
    void hold(Row row, RowId predecessor, Duration delay) {
        long now = now();
        connections.update(
                "update muster_outbox set due = ?, failure = ?" + LIVE_ROW + " and (due <= ? or due > ?)",
                now + delay.toMillis(),
                "the row " + predecessor + " has the same target, and comes first",
                cluster,
                row.id().batch(),
                row.id().position(),
                row.keyNumber(),
                now,
                now + DUE_MAX.toMillis());
    }

    /** Makes a row a dead letter, or returns false if another node has decided about it. */
    boolean bury(Row row, String reason) {
        return updateLive(
                row, "update muster_outbox set due = null, failure = ?" + LIVE_ROW, Names.shown(reason, FAILURE_MAX));
    }

    /**
     * Makes a dead letter due. It gets a new idempotency key, because the cluster keeps the refusal under the old one.
     */
    boolean revive(RowId id) {
        return connections.update(
                "update muster_outbox set due = ?, failure = null, doubt_since = 0, doubts = 0,"
                        + " key_number = key_number + 1" + ROW + " and due is null",
                now(),
                cluster,
                id.batch(),
                id.position());
    }

    boolean delete(RowId id) {
        return connections.update("delete from muster_outbox" + ROW, cluster, id.batch(), id.position());
    }

    /** Deletes a row if only one attempt is in doubt, which is the caller's. No other can begin after the deletion. */
    boolean deleteAfterOnlyAttempt(Row row) {
        return updateLive(row, "delete from muster_outbox" + LIVE_ROW + " and doubts = 1");
    }

    boolean deleteDead(RowId id) {
        return connections.update(
                "delete from muster_outbox" + ROW + " and due is null", cluster, id.batch(), id.position());
    }

    /** Returns the first row outside {@code exceptBatch} that starts the given workflow or job. */
    Optional<RowId> firstStart(String target, String exceptBatch) {
        return connections
                .query(
                        "select batch, seq from muster_outbox where cluster_name = ? and kind in ('start', 'job')"
                                + " and target = ? and batch <> ? order by batch, seq limit 1",
                        row -> new RowId(row.getString(1), row.getInt(2)),
                        cluster,
                        target,
                        exceptBatch)
                .stream()
                .findFirst();
    }

    List<OutboxDeadLetter> deadLetters(RowId after, int limit) {
        return connections.query(
                "select batch, seq, kind, target, created, failure, (select count(*)" + SAME_BATCH
                        + " and other.seq > o.seq) from muster_outbox o where cluster_name = ? and due is null"
                        + " and (batch > ? or (batch = ? and seq > ?)) order by batch, seq limit " + limit,
                row -> new OutboxDeadLetter(
                        new RowId(row.getString(1), row.getInt(2)).toString(),
                        row.getString(3),
                        row.getString(4),
                        Instant.ofEpochMilli(row.getLong(5)),
                        Objects.toString(row.getString(6), ""),
                        row.getInt(7)),
                cluster,
                after.batch(),
                after.batch(),
                after.position());
    }

    Survey survey() {
        Survey counts = connections
                .query(
                        "select count(*), count(*) - count(due) from muster_outbox where cluster_name = ?",
                        row -> new Survey(row.getLong(1), row.getLong(2), null),
                        cluster)
                .getFirst();
        if (counts.rows() == counts.dead()) {
            return counts;
        }
        List<Oldest> oldest = connections.query(
                "select batch, seq, created, kind, failure from muster_outbox o where cluster_name = ?"
                        + " and due is not null" + FIRST + " order by batch limit 1",
                row -> new Oldest(
                        new RowId(row.getString(1), row.getInt(2)),
                        row.getLong(3),
                        "the " + row.getString(4) + " in batch " + row.getString(1) + " waits: "
                                + Objects.toString(row.getString(5), "no attempt has ended")),
                cluster);
        return new Survey(counts.rows(), counts.dead(), oldest.isEmpty() ? null : oldest.getFirst());
    }

    /** Runs a statement whose last parameters are those of {@link #LIVE_ROW}. */
    private boolean updateLive(Row row, String sql, Object... first) {
        List<Object> values = new ArrayList<>(List.of(first));
        values.addAll(List.of(cluster, row.id().batch(), row.id().position(), row.keyNumber()));
        return connections.update(sql, values.toArray());
    }
}
