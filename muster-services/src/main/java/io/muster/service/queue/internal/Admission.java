package io.muster.service.queue.internal;

/**
 * What an execution has to do with a queue.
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
        /** An ancestor, if the claim names a queue. */
        INHERITED
    }

    /** Returns whether the execution runs under a permit of a queue, so that its steps would wait for it in vain. */
    public boolean covers(String queue) {
        return scope != Scope.JOB && claim.queue().equals(queue);
    }
}
