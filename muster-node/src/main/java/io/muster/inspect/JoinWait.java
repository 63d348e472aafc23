package io.muster.inspect;

/** A group of a node that is still starting, and may be waiting for an existing cluster. */
public interface JoinWait {
    /** Returns whether the node waits to join. A node that restores a backup or repairs its log has data. */
    boolean waitsToJoin();
}
