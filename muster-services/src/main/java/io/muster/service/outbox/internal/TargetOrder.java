package io.muster.service.outbox.internal;

import java.util.Optional;

/**
 * The queries that order the transactions for one target by the ids of their batches. This class is thread-safe.
 *
 * <p>A row waits for the rows of earlier batches that have its target. The earliest batch waits for none, so there is
 * no cycle. Two kinds of batch hold back no other: one with a dead letter, and one that waits for a later start.
 */
final class TargetOrder {
    /**
     * The failure text of a signal whose execution is started by a later batch. A batch with this text holds back no
     * other.
     */
    static final String LATER_START = "the start of its execution is in a later transaction of the outbox";

    /**
     * How many rows the search for a successor reads, because the target is not indexed. The scan for due rows finds a
     * more distant successor.
     */
    private static final int LOOKAHEAD = 1000;

    private final Connections connections;
    private final String cluster;

    TargetOrder(Connections connections, String cluster) {
        this.connections = connections;
        this.cluster = cluster;
    }

    /** Returns a row of an earlier batch that has the same target and must take effect before the given row. */
    Optional<RowId> predecessor(Row row) {
        // The CASE makes the condition depend on both rows. With a condition on "head" alone, PostgreSQL reads the
        // whole table for each row that has a predecessor.
        return connections
                .query(
                        "select batch, seq from muster_outbox o where cluster_name = ? and batch < ? and target = ?"
                                + " and " + row.target().kinds() + " and not exists (select 1 from muster_outbox head"
                                + " where head.cluster_name = o.cluster_name and head.batch = o.batch"
                                + " and head.seq <= o.seq"
                                + " and case when head.due is null or head.failure = ? then head.seq end <= o.seq)"
                                + " order by batch, seq limit 1",
                        found -> new RowId(found.getString(1), found.getInt(2)),
                        cluster,
                        row.id().batch(),
                        row.target().name(),
                        LATER_START)
                .stream()
                .findFirst();
    }

    /** Returns the next batch that has a row for a target. */
    Optional<String> successor(String batch, Target target) {
        return connections
                .query(
                        "select batch from (select batch, kind, target from muster_outbox where cluster_name = ?"
                                + " and batch > ? order by batch, seq limit " + LOOKAHEAD + ") later"
                                + " where target = ? and " + target.kinds() + " order by batch limit 1",
                        found -> found.getString(1),
                        cluster,
                        batch,
                        target.name())
                .stream()
                .findFirst();
    }
}
