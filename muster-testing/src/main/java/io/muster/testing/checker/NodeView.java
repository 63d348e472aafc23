package io.muster.testing.checker;

import io.muster.raft.Input;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.Role;
import io.muster.raft.Status;
import org.jspecify.annotations.Nullable;

/** The checkers' view of a node. A crashed node stays visible, because the content of its disk still counts. */
public interface NodeView {
    /** Returns the node key. */
    long key();

    /** Returns the display name, such as {@code n1}. */
    String name();

    /** Returns the settings with which this node's replica was last started. */
    ReplicaConfig config();

    /** Returns whether the node is running. */
    boolean running();

    /** Returns how many times the node has been started. */
    int incarnation();

    /** Returns the replica's status after it handled its latest input, even if the node is now down. */
    Status status();

    /**
     * Returns the replica's status before it handled its latest input, or its initial status if it has handled none.
     */
    Status before();

    /** Returns the input that the replica is handling or handled last, or null if it has not received one yet. */
    @Nullable
    Input given();

    /** Returns the record of which storage writes the node has issued and which are durable. It survives restarts. */
    Journal journal();

    /**
     * Returns whether the node was leader while it handled its latest input. This includes an input that made it
     * leader, or that made it step down without changing its term.
     */
    default boolean led() {
        return status().role() == Role.LEADER || (before().role() == Role.LEADER && before().term() == status().term());
    }
}
