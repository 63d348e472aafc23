package io.muster.testing.process;

/** The meaning of a response for its caller. */
public enum Verdict {
    /** The request succeeded and took effect exactly once. */
    OK,
    /**
     * The application rejected the request with a 4xx status. Whether that is acceptable is up to the workload that
     * sent it.
     */
    DECLINED,
    /** The request had no effect and never will. */
    DEFINITE,
    /** The request may have taken effect, may do so later, or may never do so. */
    UNKNOWN,
    /** The response is not one that the service's HTTP API is allowed to give, so the test fails. */
    UNEXPECTED
}
