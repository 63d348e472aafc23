package io.muster.testing.process;

/** The meaning of a response for its caller. */
public enum Verdict {
    /** The request took effect once. */
    OK,
    /** The service rejected the request by its own rules. The workload decides what that means. */
    DECLINED,
    /** The request had no effect and never will. */
    DEFINITE,
    /** The request may have taken effect, may do so later, or may never do so. */
    UNKNOWN,
    /** The response is outside the HTTP contract, which fails the run. */
    UNEXPECTED
}
