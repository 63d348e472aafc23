package io.muster.service.schedule;

import java.util.Optional;

/**
 * Whether a node runs a singleton, a schedule or a durable consumer.
 *
 * @param kind what the task is
 * @param name its name; for a consumer, the name of its topic, a slash, and its own name
 * @param state whether it runs
 * @param node the id of the node that holds its lock; empty if none does
 */
public record TaskStatus(Kind kind, String name, State state, Optional<String> node) {
    /** What a task is. */
    public enum Kind {
        /** A singleton. */
        SINGLETON,
        /** A schedule. */
        SCHEDULE,
        /** A consumer of a durable topic. */
        CONSUMER
    }

    /** Whether a task runs. */
    public enum State {
        /** A node runs it. */
        ACTIVE,
        /** An operator has paused the schedule. */
        PAUSED,
        /** The singleton has failed, and waits for its next start. */
        FAILING,
        /** No node is a candidate for it. */
        UNATTENDED
    }

    /** {@return whether no node runs the task although it is not paused} */
    public boolean needsAttention() {
        return state == State.FAILING || state == State.UNATTENDED;
    }
}
