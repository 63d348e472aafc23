package io.muster.inspect;

import io.muster.ClusterStatus;

/** Writes and recognizes the reason of a node that has no data and waits for an existing cluster. */
public final class JoinWait {
    private static final String PURPOSE = " to join their cluster";

    private JoinWait() {}

    /** Returns the reason of such a node, given what it waits for. */
    public static String reason(String waiting) {
        return waiting + PURPOSE;
    }

    /** Returns whether a status is that of such a node. A node that restores a backup or repairs its log has data. */
    public static boolean isIn(ClusterStatus status) {
        return String.valueOf(status.reason()).contains(PURPOSE);
    }
}
