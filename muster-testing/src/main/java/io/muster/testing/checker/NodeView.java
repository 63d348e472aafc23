package io.muster.testing.checker;

import io.muster.raft.Input;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.Role;
import io.muster.raft.Status;
import org.jspecify.annotations.Nullable;

/** The checkers' view of a node. A crashed node stays visible, because the content of its disk still counts. */
public interface NodeView {
    /**
     * Number by which the core knows it.
     *
     * @return node key
     */
    long key();

    /**
     * Name for people.
     *
     * @return such as {@code n1}
     */
    String name();

    /**
     * What its replica was told about itself and its group.
     *
     * @return of the last run if it does not run
     */
    ReplicaConfig config();

    /**
     * Whether it runs.
     *
     * @return false between a crash and the restart
     */
    boolean running();

    /**
     * Counts its starts.
     *
     * @return 1 in the first run
     */
    int incarnation();

    /**
     * State of the replica after its latest step.
     *
     * @return of the last run if it does not run
     */
    Status status();

    /**
     * State of the replica before its latest step.
     *
     * @return equal to {@link #status()} in the first step of a run
     */
    Status before();

    /**
     * What its latest step was given, or the one that it is taking.
     *
     * @return null before the first step of a run
     */
    @Nullable
    Input given();

    /**
     * What it asked its storage to keep.
     *
     * @return the same object for all its runs
     */
    Journal journal();

    /**
     * Whether its latest step was that of a leader; it may have ended the leadership.
     *
     * @return true also for the step in which it was elected
     */
    default boolean led() {
        return status().role() == Role.LEADER || (before().role() == Role.LEADER && before().term() == status().term());
    }
}
