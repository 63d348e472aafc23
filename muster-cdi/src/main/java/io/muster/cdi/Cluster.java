package io.muster.cdi;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.Conditions;
import io.muster.Member;
import io.muster.spi.Telemetry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * An injectable view of the cluster from this node. Queries are answered locally, without contacting other nodes.
 *
 * <p>Changes in the cluster are fired as CDI events of type {@link io.muster.ClusterEvent}. Synchronous observers
 * receive them in order. {@code @ObservesAsync} is also supported. Muster logs the exceptions of both kinds of
 * observer.
 */
public interface Cluster {

    /** Returns the id of this node. */
    String self();

    /** Returns the names of this node's groups. */
    List<String> groups();

    /** Returns the {@linkplain #status(String) status} of the default group, or of the only group. */
    ClusterStatus status();

    /**
     * Returns the status of a group. Computing the {@linkplain ClusterStatus#digest() digest} may read the whole state
     * and delay writes. Use {@link #glance(String)} unless you compare digests.
     *
     * @param group the group name
     * @throws IllegalArgumentException if this node has no such group
     */
    ClusterStatus status(String group);

    /** Returns the {@linkplain #glance(String) status without digest} of the default group, or of the only group. */
    ClusterStatus glance();

    /**
     * Returns the status of a group with a digest of 0. The cost does not depend on the size of the state, so this
     * method suits probes and frequent polling.
     *
     * @param group the group name
     * @throws IllegalArgumentException if this node has no such group
     */
    ClusterStatus glance(String group);

    /**
     * Returns the conditions of a group that can be awaited without blocking, such as a leader, a member or an index.
     *
     * @param group the group name
     * @throws IllegalArgumentException if this node has no such group
     */
    Conditions when(String group);

    /**
     * Returns this node's counters and gauges. The keys are the names used by the metrics endpoint, including labels:
     * {@code muster_write_total{outcome="ok"}}.
     */
    SortedMap<String, Long> metrics();

    /** Returns the interface for adding metrics and spans to those of this node. */
    Telemetry telemetry();

    /** Returns the operations that change membership and leadership. */
    Administration administration();

    /** Returns the {@linkplain #when(String) conditions} of the default group. */
    default Conditions when() {
        return when(glance().group());
    }

    /** Returns the members of the default group. */
    default List<Member> members() {
        return glance().members();
    }

    /** Returns the leader of the default group; empty if this node knows no leader. */
    default Optional<Member> leader() {
        ClusterStatus status = glance();
        return status.members().stream()
                .filter(member -> member.id().equals(status.leaderId()))
                .findFirst();
    }

    /**
     * {@return the verified claims of a node's ticket, empty without a valid one; see {@link
     * io.muster.MusterNode#claims}}
     *
     * @param nodeId the id of a connected peer or of this node
     */
    Map<String, List<String>> claims(String nodeId);
}
