package io.muster.inspect;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.codec.view.StateObject;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;

/** Reads the replicas of one node. Thread-safe. */
public interface ReplicaAccess {
    /**
     * Returns a group's status at a cost that does not grow with the state. The digest in it covers only the size of a
     * large bean field, and is 0 if the application's own digest is slow.
     */
    ClusterStatus boundedStatus(String group);

    /** Returns the names of the beans, or of the state machine, whose state this node holds in a group. */
    List<String> stateNames(String group);

    /** Returns the past of the replicas. */
    History history();

    /**
     * Runs a query while no command of the group is applied.
     *
     * @param query receives the objects that hold the state, and the index of the last entry that they include
     */
    <T> T read(String group, Consistency level, Duration timeout, BiFunction<List<StateObject>, Long, T> query);
}
