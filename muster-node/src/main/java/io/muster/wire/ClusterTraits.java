package io.muster.wire;

/**
 * The facts about a cluster's origin that each member stores, and passes on in its handshakes. Each fact changes in one
 * direction only, so the members agree without the log. A node learns them before it receives any state.
 *
 * @param copy whether it was restored from a backup; earlier versions have set it only under another cluster name
 * @param resumed whether an operator has let such a copy run work
 */
public record ClusterTraits(boolean copy, boolean resumed) {
    /** The traits that a version without them implies. */
    public static final ClusterTraits NONE = of(0);

    /** The traits of a cluster that has just been restored. */
    public static final ClusterTraits RESTORED = new ClusterTraits(true, false);

    /** Decodes what {@link #bits} has returned, and ignores other bits. An earlier version uses the lowest. */
    public static ClusterTraits of(long bits) {
        return new ClusterTraits((bits & 2) != 0, (bits & 4) != 0);
    }

    public int bits() {
        return (copy ? 2 : 0) | (resumed ? 4 : 0);
    }

    /** Returns whether the services must run no work. */
    public boolean isPaused() {
        return copy && !resumed;
    }

    public ClusterTraits afterResume() {
        return new ClusterTraits(copy, copy);
    }

    /** Returns what this node knows once a peer has shown its traits. */
    public ClusterTraits merge(ClusterTraits peer) {
        return new ClusterTraits(copy || peer.copy, resumed || peer.resumed);
    }
}
