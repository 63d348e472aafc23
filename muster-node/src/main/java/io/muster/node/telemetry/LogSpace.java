package io.muster.node.telemetry;

/** How much disk space the log has left. */
public enum LogSpace {
    /** The log has enough disk space, as far as is known. */
    AMPLE,
    /**
     * The current log segment file is nearly full. If the next segment cannot be allocated, the remaining space is used
     * only to store votes, terms and membership changes.
     */
    LOW,
    /** The log is out of disk space. It accepts no writes until another segment file can be allocated. */
    NONE
}
