package io.muster;

/** A set of defaults for unset keys. A preset changes only values, never behaviour. The default is production. */
public enum Preset {
    /** For one developer machine: loopback, short election timeouts, data in files. */
    DEVELOPMENT,
    /** For automated tests: loopback, the shortest election timeouts, data in memory. */
    TESTING,
    /** For real clusters: all interfaces, long election timeouts, an fsync before every acknowledgement. */
    PRODUCTION
}
