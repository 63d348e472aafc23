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
     * Performs one operation of this workload, or a few related ones. Every request must be sent through {@code
     * caller}, so that its response is counted.
     *
     * @param caller the test client that sends the requests
     */
    void step(Caller caller);

    /**
     * Checks that the cluster's final state agrees with the responses that this workload received. Called when all
     * nodes are healthy and the test's clients have stopped.
     *
     * @param cluster the cluster to query
     * @throws AssertionError if an acknowledged write is lost or duplicated, or the state is otherwise wrong
     */
    void check(ProcessCluster cluster);

    /**
     * Returns the HTTP path of a request that performs a linearizable read. The test sends this request to nodes that
     * report ready, and fails if one repeatedly refuses it for lack of a quorum.
     *
     * <p>Keep the default if the service reports ready without a leader ({@code muster.health.readiness=member}), or if
     * its read timeout is much shorter than an election timeout.
     *
     * @return the encoded path and query of a GET request, or an empty string (the default) to skip this check
     */
    default String readPath() {
        return "";
    }

    /**
     * Returns the client operations that this workload has recorded. They are saved to a file next to the nodes'
     * output, whether the test passes or fails.
     *
     * @return all operations so far, or empty (the default) if this workload does not record them
     */
    default Optional<History> history() {
        return Optional.empty();
    }
}
