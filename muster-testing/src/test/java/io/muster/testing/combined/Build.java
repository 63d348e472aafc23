package io.muster.testing.combined;

import java.util.List;

/** The builds of the application. Each but {@link #A2} computes other results for the same writes. */
enum Build {
    A,
    /** Differs from {@link #A} in no write, so it may replay the writes of that build. */
    A2,
    B,
    /** Also knows the {@linkplain Ledger#isNew new writes}. */
    C,
    /** Cannot load the state of another build. */
    BROKEN,
    /** Has no place for some stored values. */
    LOSSY;

    static final List<Build> WORKING = List.of(A, A2, B, C);

    /** Returns the number on which the results depend. */
    long writes() {
        return this == A2 ? A.number() : number();
    }

    long number() {
        return name().hashCode();
    }
}
