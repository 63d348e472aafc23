package io.muster.node.env;

/** How much disk space the log has left. */
public enum LogSpace {
    /** Enough for everything, as far as is known. */
    AMPLE,
    /**
     * The next segment is near. If the disk has no room for it, what is left of this one is a reserve: for votes, terms
     * and changes of members, not for commands.
     */
    LOW,
    /** The log stands still until there is room for another segment. */
    NONE
}
