package io.muster;

/** A set of defaults for unset keys. The default is production. */
public enum Preset {
    /**
     * The defaults for a single developer machine: the node uses the loopback address and short election timeouts, and
     * stores its data in files. The node starts after any change to the application: it replays its log with the new
     * code, or else moves its data aside.
     */
    DEVELOPMENT,
    /**
     * The defaults for automated tests: the node uses the loopback address and the shortest election timeouts, and
     * keeps its data in memory.
     */
    TESTING,
    /**
     * The defaults for real clusters: the node listens on all network interfaces if it has credentials, uses long
     * election timeouts, and fsyncs each write before acknowledging it.
     */
    PRODUCTION
}
