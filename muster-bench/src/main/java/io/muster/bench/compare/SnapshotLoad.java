package io.muster.bench.compare;

import java.util.HashMap;
import java.util.Map;

/** The state and the snapshot interval of {@link LatencyComparison}. Other comparisons replicate only a counter. */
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
}
