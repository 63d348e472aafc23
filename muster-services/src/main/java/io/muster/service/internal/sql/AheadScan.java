package io.muster.service.internal.sql;

import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the SQL steps of one shard that have committed after the point to which a recovery has rewound its log, and
 * adds their owners to {@link AheadRows}. A row of {@code muster_fence} records the progress, so that a later leader
 * neither starts over nor restores an entry that an operator has dismissed.
 */
final class AheadScan {
    /**
     * Selects one page of steps, in the order of the sweep's index. It reads only the beginning of each result, which
     * holds the header and the owner.
     */
    private static final String ROWS = "select step, substring(result, 1, 4096), created from muster_effect"
            + " where shard = ? and created >= ? and (created, step) > (?, ?) order by created, step limit 1000";

    private static final long DONE = Long.MAX_VALUE;
    private static final Duration PAGE_TIME = Duration.ofMinutes(5);
    private static final Duration CLOCK_MARGIN = Duration.ofHours(1);
    private static final int NAMES_MAX = 10;

    private final EffectTables tables;
    private final Connection connection;
    private final String cluster;
    private final SqlSteps.Rewind rewind;
    private final String shard;
    private final String progress;
    private final Set<String> names = new LinkedHashSet<>();
    private long steps;

    private record Row(String key, EffectTables.Effect effect) {}

    AheadScan(EffectTables tables, String cluster, SqlSteps.Rewind rewind) {
        this.tables = tables;
        this.connection = tables.connection();
        this.cluster = cluster;
        this.rewind = rewind;
        this.shard = cluster + "/" + rewind.shard();
        this.progress = shard + "/recovery-" + rewind.recovery();
    }

    /**
     * Examines the rows of {@code muster_effect} that have not been read yet. Returns {@link SqlSteps.Committed} once
     * the owners of all lost steps are listed.
     */
    SqlSteps.Result run() throws SQLException {
        long reached = tables.exist()
                ? Statements.number(connection, "select token from muster_fence where shard = ?", progress)
                : DONE;
        if (reached != DONE) {
            reportOtherName();
            // Raises the fence first, so that no step of the former cluster can commit after its page has been read.
            if (!tables.raiseFence(shard, rewind.token(), PAGE_TIME)) {
                return new SqlSteps.Stalled("a transaction of an earlier leader holds the row of " + shard);
            }
            if (rewind.since() == 0) {
                reportUnknown();
            }
            list(Math.max(reached, rewind.since() + 1));
            advance(DONE);
        }
        return new SqlSteps.Committed(Bytes.EMPTY);
    }

    private void list(long from) throws SQLException {
        AheadRows ahead = new AheadRows(connection, cluster);
        try {
            for (List<Row> page = page(from, ""); !page.isEmpty(); ) {
                Map<StepOwner, Long> owners = new LinkedHashMap<>();
                for (Row row : page) {
                    if (isAhead(row)) {
                        owners.put(ownerOf(row), row.effect().created());
                        steps++;
                    }
                }
                for (Map.Entry<StepOwner, Long> owner : owners.entrySet()) {
                    ahead.add(owner.getKey(), owner.getValue());
                    if (names.size() < NAMES_MAX) {
                        names.add(Names.shown(owner.getKey().toString(), 100));
                    }
                }
                Row last = page.getLast();
                advance(last.effect().created());
                // If the time of the recovered state is unknown, stops an hour after the recovery. SQL steps wait for
                // this comparison, and a cluster that was recovered long ago has many later rows.
                boolean beyond = last.effect().created() > rewind.recovery() * 1000 + CLOCK_MARGIN.toMillis();
                page = beyond && rewind.since() == 0
                        ? List.of()
                        : page(last.effect().created(), last.key());
            }
        } finally {
            report();
        }
    }

    /**
     * Returns whether a row has committed between the recovered state and the recovery. A state below command level 4
     * records no time, so only rows that name an owner are then known to be later than it.
     */
    private boolean isAhead(Row row) {
        return SqlOperation.precedes(row.effect(), rewind.recovery())
                && (rewind.since() != 0 || !ownerOf(row).kind().equals(StepOwner.UNNAMED));
    }

    private static StepOwner ownerOf(Row row) {
        StepOwner named = SqlOperation.ownerIn(row.effect().result().array());
        return named != null ? named : new StepOwner(StepOwner.UNNAMED, "", row.key(), "");
    }

    private List<Row> page(long created, String after) throws SQLException {
        tables.limitTime(PAGE_TIME);
        try (PreparedStatement select = Statements.prepare(connection, ROWS, shard, created, created, after);
                ResultSet rows = select.executeQuery()) {
            List<Row> page = new ArrayList<>();
            while (rows.next()) {
                Bytes head = Bytes.of(Objects.requireNonNullElse(rows.getBytes(2), new byte[0]));
                page.add(new Row(rows.getString(1), new EffectTables.Effect(head, rows.getLong(3))));
            }
            return page;
        }
    }

    /** Records {@code time} as the point up to which all rows have been read, and commits the open transaction. */
    private void advance(long time) throws SQLException {
        String insert = "insert into muster_fence (shard, token) values (?, ?)";
        if (!Dialect.of(connection).insertIfAbsent(connection, insert, progress, time)) {
            Statements.execute(
                    connection,
                    "update muster_fence set token = ? where shard = ? and token < ?",
                    time,
                    progress,
                    time);
        }
        connection.commit();
    }

    private void report() {
        if (steps > 0) {
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.SQL_AHEAD + " the database is ahead of the recovered cluster: " + steps
                            + " SQL steps of "
                            + rewind.shard() + " have committed after "
                            + (rewind.since() == 0 ? "its state" : Instant.ofEpochMilli(rewind.since()))
                            + ". Their SQL stays in effect. 'muster sql-ahead' lists all their owners, such as "
                            + String.join(", ", names));
        }
    }

    /**
     * Warns if the database has rows only for other cluster names. If a backup was restored under a new name, the rows
     * of the former cluster are not found.
     */
    private void reportOtherName() throws SQLException {
        String own = cluster + "/";
        String known = "select 1 from muster_fence where substring(shard, 1, ?) = ? limit 1";
        String other = Statements.text(connection, "select shard from muster_fence where shard like '%/%' limit 1");
        if (!other.isEmpty() && Statements.number(connection, known, own.length(), own) == 0) {
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.SQL_OF_OTHER_CLUSTERS + " the database has no SQL step of the recovered cluster '"
                            + cluster + "', but it has"
                            + " the row '" + other + "' in muster_fence. If the backup is of that cluster, SQL that"
                            + " has committed since will run again: restore it under its own muster.cluster.name");
        }
    }

    private void reportUnknown() throws SQLException {
        String query = "select 1 from muster_effect where shard = ? and created < ? limit 1";
        if (Statements.number(connection, query, shard, rewind.recovery() * 1000) == 1) {
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.SQL_AHEAD_INCOMPLETE
                            + " the database may be ahead of the recovered cluster, and Muster cannot tell where,"
                            + " because " + rewind.shard() + " was recovered from a state below command level 4."
                            + " 'muster sql-ahead' lists only the steps since the upgrade to that level."
                            + " Check the database before you start a lost execution again");
        }
    }
}
