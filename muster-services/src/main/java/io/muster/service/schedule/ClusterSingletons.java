package io.muster.service.schedule;

import io.muster.service.lock.Holder;
import io.muster.service.lock.LockStatus;
import java.util.List;
import java.util.Optional;

/** Registers and inspects singletons. This interface is thread-safe. */
public interface ClusterSingletons {
    /**
     * Makes this node a candidate for a singleton, without waiting for the cluster.
     *
     * @param name 1 to 255 characters, the same on all nodes
     * @param task the code to run while this node holds the singleton
     * @return a handle that cancels the task and withdraws this node when closed
     * @throws IllegalArgumentException if the name is not valid or is already registered on this node
     */
    AutoCloseable register(String name, SingletonTask task);

    /**
     * {@return the node that holds a singleton, read linearizably; empty if none does}
     *
     * @param name the name of the singleton
     */
    Optional<Holder> holder(String name);

    /** {@return all singletons that a node holds, by name} */
    List<LockStatus> list();
}
