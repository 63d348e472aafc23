package io.muster.wire;

/**
 * The facts about a cluster's origin that each member stores, and passes on in its handshakes. Each fact changes in one
 * direction only, so the members agree without the log. A node learns them before it receives any state.
 *
 * @param budgeted whether the cluster has had a heap budget from its beginning
 * @param copy whether it was restored from the backup of a cluster with another name
 * @param resumed whether an operator has let such a copy run work
 */
public record ClusterTraits(boolean budgeted, boolean copy, boolean resumed) {
    /** The traits that a version without them implies. */
    public static final ClusterTraits NONE = of(0);

    /** Decodes what {@link #bits} has returned, and ignores other bits. */
    public static ClusterTraits of(long bits) {
        return new ClusterTraits((bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0);
    }

    public int bits() {
        return (budgeted ? 1 : 0) | (copy ? 2 : 0) | (resumed ? 4 : 0);
    }

    /** Returns whether the services must run no work. */
    public boolean isPaused() {
        return copy && !resumed;
    }

    public ClusterTraits withBudget(boolean has) {
        return new ClusterTraits(has, copy, resumed);
    }

    public ClusterTraits afterResume() {
        return new ClusterTraits(budgeted, copy, copy);
    }

    /** Returns what this node knows once a peer has shown its traits. */
    public ClusterTraits merge(ClusterTraits peer) {
        return new ClusterTraits(budgeted && peer.budgeted, copy || peer.copy, resumed || peer.resumed);
    }
}
