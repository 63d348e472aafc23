package io.muster.bench.compare;

import java.util.HashMap;
import java.util.Map;

/** The state that a cluster replicates, and what its writes do. */
enum Workload {
    /** A counter alone, for {@link Comparison}. */
    COUNTER,
    /** A counter beside immutable rows, with writes of 16 bytes. */
    SMALL,
    /** Mutable accounts, of which each write changes one with a {@link Payment}. */
    TYPICAL;

    static final String PROPERTY = "bench.workload";

    /** The workload of this node process. */
    static final Workload CURRENT = valueOf(System.getProperty(PROPERTY, "COUNTER"));

    /** The number of writes between two snapshots of every system, which is Muster's default. */
    static final int INTERVAL = 100_000;

    static final int ROWS = 100_000;

    int commandBytes() {
        return this == TYPICAL ? Payments.BYTES : 16;
    }

    /** Returns the immutable rows, which take about 5 MB. */
    static Map<Integer, String> rows() {
        Map<Integer, String> rows = new HashMap<>();
        for (int i = 0; CURRENT == SMALL && i < ROWS; i++) {
            rows.put(i, "a row of the replicated table, number " + i);
        }
        return rows;
    }

    static Map<Integer, Account> accounts() {
        Map<Integer, Account> accounts = new HashMap<>();
        for (int i = 0; CURRENT == TYPICAL && i < ROWS; i++) {
            accounts.put(i, Account.of("the owner of the account with number " + i, 0));
        }
        return accounts;
    }
}
