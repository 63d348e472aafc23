package io.muster.spi;

import io.muster.Administration;
import io.muster.ClusterEvent;
import io.muster.ClusterStatus;
import io.muster.Conditions;
import io.muster.Group;
import io.muster.Host;
import io.muster.Requests;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;

/** The runtime to which a {@link io.muster.MusterNode} delegates. Implementations are thread-safe. */
public interface RunningNode extends AutoCloseable {
    /** {@return the id of this node} */
    String id();

    /** {@return the names of this node's groups, in registration order} */
    List<String> groups();

    /**
     * {@return the group with the given name}
     *
     * @param name the group name
     * @throws IllegalArgumentException if this node has no such group
     */
    Group group(String name);

    /**
     * Returns the local status of a group, including the potentially expensive {@linkplain ClusterStatus#digest()
     * digest}.
     *
     * @param group the group name
     * @return the current status, without waiting for other nodes
     * @throws IllegalArgumentException if this node has no such group
     */
    ClusterStatus status(String group);

    /**
     * Returns a group's status like {@link #status}, but skips computing the hash of the replicated state and reports
     * that digest as 0. This is cheap for a state of any size.
     *
     * @param group the group name
     * @return the current status, without waiting for other nodes
     * @throws IllegalArgumentException if this node has no such group
     */
    ClusterStatus glance(String group);

    /**
     * Returns the term in which this node is the leader, confirmed by quorum contact within the election timeout.
     *
     * @param group name of the group
     * @return the term, or 0 if this node is not the leader
     * @throws IllegalArgumentException if this node has no such group
     */
    long leadingTerm(String group);

    /**
     * Waits until this node knows a leader of the group.
     *
     * @param group name of the group
     * @param timeout the maximum time to wait
     * @return id of the leader
     * @throws io.muster.NoQuorumException if none is known at the deadline
     * @throws io.muster.NotReadyException if the node stops meanwhile
     * @throws io.muster.CallInterruptedException if the thread is interrupted
     */
    String awaitLeader(String group, Duration timeout);

    /**
     * {@return the interface for waiting asynchronously until a group meets a condition, such as having a leader}
     *
     * @param group name of the group
     * @throws IllegalArgumentException if this node has no such group
     */
    Conditions when(String group);

    /** {@return the threads and clocks of this node} */
    Host host();

    /** {@return the interface for changing members, leaders and groups} */
    Administration administration();

    /** {@return the interface for requests between nodes} */
    Requests requests();

    /**
     * Registers a listener for future events, which are delivered in order, outside the event loop.
     *
     * @param listener called by one thread at a time; exceptions from it are logged
     * @return a handle that unregisters the listener when closed
     */
    AutoCloseable listen(Consumer<ClusterEvent> listener);

    /**
     * Returns this node's counters and gauges under the names that the metrics endpoint uses, including any labels,
     * such as {@code muster_write_total{outcome="ok"}}.
     *
     * @return the current values, sorted by name; the call does not block
     */
    SortedMap<String, Long> metrics();

    /** {@return the interface for adding metrics and spans to those of this node} */
    Telemetry telemetry();

    /**
     * {@return the verified claims of the credential, such as a JWT, with which a node has authenticated} See {@link
     * io.muster.MusterNode#claims}.
     *
     * @param nodeId the id of a peer or of this node
     */
    Map<String, List<String>> claims(String nodeId);

    /** Signals that this node is about to shut down; see {@link io.muster.MusterNode#prepareToClose}. */
    void prepareToClose();

    /**
     * Stops this node within the shutdown timeout: rejects new calls, drains calls in flight, fsyncs the log and closes
     * it. Further calls have no effect.
     */
    @Override
    void close();
}
