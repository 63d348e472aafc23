package io.muster.service.queue.internal;

/**
 * How an execution relates to a queue.
 *
 * @param claim its queue, and the key and priority that its activities and children inherit
 * @param scope what holds the permit
 * @param order the position of its start in the queue, or 0
 */
public record Admission(Claim claim, Scope scope, long order) {
    /** What holds the permit. */
    public enum Scope {
        /** The execution, from its beginning to its end, except while it is parked. */
        EXECUTION,
        /** Each attempt at its only activity. */
        JOB,
        /** An ancestor of the execution. If the claim names no queue, there is no permit. */
        INHERITED
    }

    /**
     * Returns whether the execution already runs under a permit of this queue. Its steps must then not wait for another
     * one, which might never come.
     */
    public boolean covers(String queue) {
        return scope != Scope.JOB && claim.queue().equals(queue);
    }
}
