package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Table;
import io.muster.service.sharding.internal.PartTables;
import java.time.Duration;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The executions of one shard that left something undone: failures that were removed unrepaired, and cancellations that
 * skipped compensations. A row lasts for a week, or until an operator deletes its execution. Since command level 5.
 */
public final class LossTable {
    private static final long KEPT_MILLIS = Duration.ofDays(7).toMillis();

    /** The table size at which executions stop getting their own rows. Further losses share a row per workflow type. */
    private static final int ROWS_MAX = 100;

    private final Table<Key, Row> rows;

    /** What was left undone. The names are stored. */
    public enum Kind {
        /** A failure was removed, and nobody had repaired it. */
        DROPPED,
        /** A cancellation has skipped steps that the code no longer reaches. */
        UNCOMPENSATED
    }

    /** Identifies a row. The key of the execution is empty in a shared row. */
    public record Key(RunKey run, Kind kind) {}

    /** The number of executions in a row, and the log time of the latest. */
    public record Row(long count, long time) {}

    LossTable(PartTables tables) {
        rows = tables.table(
                "losses", Key.class, Row.class, (key, _) -> 200L + key.run.key().length());
    }

    void add(RunKey run, Kind kind, long now) {
        Key key = new Key(rows.size() < ROWS_MAX ? run : new RunKey(run.type(), ""), kind);
        Row known = rows.find(key);
        rows.put(key, new Row(known == null ? 1 : known.count + 1, now));
    }

    /** Removes the rows of an execution, and returns whether it had one. */
    boolean remove(RunKey run) {
        int before = rows.size();
        if (before > 0) {
            Stream.of(Kind.values()).forEach(kind -> rows.remove(new Key(run, kind)));
        }
        return rows.size() < before;
    }

    void dismiss(Key key) {
        rows.remove(key);
    }

    /** Returns the time of the first expiry, or {@link Long#MAX_VALUE}. */
    long nextExpiry() {
        return rows.size() == 0
                ? Long.MAX_VALUE
                : rows.rows().values().stream().mapToLong(Row::time).min().orElseThrow() + KEPT_MILLIS;
    }

    void expire(long now) {
        all().forEach((key, row) -> {
            if (row.time + KEPT_MILLIS <= now) {
                rows.remove(key);
            }
        });
    }

    /** Returns a copy of the rows. */
    public SortedMap<Key, Row> all() {
        SortedMap<Key, Row> all = new TreeMap<>(Comparator.comparing(Key::run).thenComparing(Key::kind));
        all.putAll(rows.rows());
        return all;
    }
}
