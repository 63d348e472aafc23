package io.muster.node.env;

/** How much disk space the log has left. */
public enum LogSpace {
    /** No shortage is known. */
    AMPLE,
    /**
     * The current segment is nearly full. If the next cannot be allocated, the remainder is reserved for votes, terms
     * and membership changes.
     */
    LOW,
    /** The log accepts no writes until another segment can be allocated. */
    NONE
}
