package io.muster.wire;

/**
 * The 16-byte identifier of a cluster. A node that does not yet know its cluster uses {@link #UNKNOWN}; it can be
 * probed, but forms no link with a node that knows its cluster.
 *
 * @param high first 8 bytes
 * @param low last 8 bytes
 */
public record ClusterId(long high, long low) {
    /** The placeholder cluster id of a node that has not joined a cluster. */
    public static final ClusterId UNKNOWN = new ClusterId(0, 0);

    /** Returns whether this is a real cluster id rather than {@link #UNKNOWN}. */
    public boolean known() {
        return high != 0 || low != 0;
    }

    @Override
    public String toString() {
        return known() ? String.format("%016x%016x", high, low) : "unknown";
    }
}
