package io.muster;

/** A set of defaults for unset keys. A preset changes only values, never behaviour. The default is production. */
public enum Preset {
    /**
     * The defaults for a single developer machine: the node uses the loopback address and short election timeouts, and
     * stores its data in files.
     */
    DEVELOPMENT,
    /**
     * The defaults for automated tests: the node uses the loopback address and the shortest election timeouts, and
     * keeps its data in memory.
     */
    TESTING,
    /**
     * The defaults for real clusters: the node listens on all network interfaces, uses long election timeouts, and
     * fsyncs each write before acknowledging it.
     */
    PRODUCTION
}
