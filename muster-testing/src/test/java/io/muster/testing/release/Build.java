package io.muster.testing.release;

/** The builds of a test application. Each computes other results for the same writes. */
enum Build {
    A,
    B,
    C,
    /** Cannot load the state of another build. */
    BROKEN,
    /** Has no place for some values of a state with more than one write. */
    LOSSY;

    long next(long hash, long write) {
        return (hash + write) * (31 + 2L * name().hashCode()) + 1;
    }

    /** Only build C knows the writes whose number is a multiple of 16. */
    boolean knows(long write) {
        return write % 16 != 0 || this == C;
    }
}
