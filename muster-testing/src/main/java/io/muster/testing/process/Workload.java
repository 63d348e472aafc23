package io.muster.testing.process;

import io.muster.testing.linear.History;
import java.util.Optional;

/**
 * The operations that callers perform during a run, and the check of their results. All callers of a run share one
 * instance and call it concurrently.
 */
public interface Workload {
    /**
     * Returns the name of the workload for reports.
     *
     * @return a short name
     */
    String name();

    /**
     * Creates the initial data. All nodes are ready and no fault has been injected yet.
     *
     * @param cluster the cluster to prepare
     */
    default void prepare(ProcessCluster cluster) {}

    /**
     * Performs one operation, or a few related ones. Every request must go through the caller, which counts the
     * responses.
     *
     * @param caller the caller
     */
    void step(Caller caller);

    /**
     * Compares the recorded responses with the final state. All nodes are healthy and the callers have stopped.
     *
     * @param cluster the cluster to query
     * @throws AssertionError if an acknowledged write is lost or duplicated, or the state is otherwise wrong
     */
    void check(ProcessCluster cluster);

    /**
     * Returns the path of any linearizable read, which the run uses to verify readiness. A ready node must not
     * repeatedly refuse it for lack of a quorum. Do not provide one for services that are ready without a leader
     * ({@code muster.health.readiness=member}), or whose read timeout is much shorter than an election timeout.
     *
     * @return path and query of a GET, already encoded; empty, the default, if there is none
     */
    default String readPath() {
        return "";
    }

    /**
     * Returns the history, if the workload records one. The run saves it next to the nodes' output, whether it passes
     * or fails.
     *
     * @return all calls so far
     */
    default Optional<History> history() {
        return Optional.empty();
    }
}
