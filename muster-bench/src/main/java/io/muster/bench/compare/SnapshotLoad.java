package io.muster.bench.compare;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** The state and the snapshot interval under independent requests. {@link Comparison} replicates only a counter. */
final class SnapshotLoad {
    /** The system property that gives a node this load. */
    static final String PROPERTY = "bench.snapshots";

    static final boolean ENABLED = Boolean.getBoolean(PROPERTY);

    /** The number of writes between two snapshots. */
    static final int INTERVAL = 20_000;

    static final int ROWS = 100_000;

    private SnapshotLoad() {}

    /** Returns the rows that each snapshot holds beside the counter. They take about 5 MB. */
    static Map<Integer, String> rows() {
        Map<Integer, String> rows = new HashMap<>();
        for (int i = 0; ENABLED && i < ROWS; i++) {
            rows.put(i, "a row of the replicated table, number " + i);
        }
        return rows;
    }

    /** Writes the snapshot of a peer. */
    static void write(DataOutput out, long count, Collection<Map.Entry<Integer, String>> rows) throws IOException {
        out.writeLong(count);
        out.writeInt(rows.size());
        for (Map.Entry<Integer, String> row : rows) {
            out.writeInt(row.getKey());
            out.writeUTF(row.getValue());
        }
    }

    /** Replaces the rows with those of a peer's snapshot, and returns its count. */
    static long read(DataInput in, Map<Integer, String> rows) throws IOException {
        long count = in.readLong();
        rows.clear();
        for (int left = in.readInt(); left > 0; left--) {
            rows.put(in.readInt(), in.readUTF());
        }
        return count;
    }
}
