package io.muster.testing.combined;

import java.util.List;

/** The builds of the application. Each computes other results for the same writes. */
enum Build {
    A,
    B,
    /** Also knows the {@linkplain Ledger#isNew new writes}. */
    C,
    /** Cannot load the state of another build. */
    BROKEN,
    /** Has no place for some stored values. */
    LOSSY;

    static final List<Build> WORKING = List.of(A, B, C);

    long number() {
        return name().hashCode();
    }
}
