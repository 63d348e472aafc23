package io.muster.internal;

import io.muster.CommandId;
import io.muster.Host;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.OverloadedException;
import io.muster.apply.NodeClock;
import io.muster.config.CountLimits;
import io.muster.heap.HeapBudget;
import io.muster.inspect.Erasure;
import io.muster.inspect.ReplicaAccess;
import io.muster.spi.Telemetry;
import io.muster.status.AbandonedGroups;
import io.muster.status.CopyPause;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What a node offers to Muster's other modules beyond its API. A node has one instance for its whole life, also while
 * it waits for its peers and has no replicas yet. Thread-safe.
 *
 * <p>The API cannot name this type, so two of its objects carry it: the system tasks of the {@link Host}, and the
 * {@link Telemetry}, which is all that a CDI bean sees of a node. A wrapper of a node passes the port on by returning
 * those objects.
 */
public interface NodeInternals {
    /** An object of the API that leads to the port of its node. */
    interface Carrier {
        /** Returns the port. */
        NodeInternals internals();
    }

    /** Returns the port of a node, as {@link #of(Host)} does. */
    static NodeInternals of(MusterNode node) {
        return of(node.host());
    }

    /**
     * Returns the port of the node that a host belongs to.
     *
     * @throws IllegalStateException if a wrapper has replaced the node's system tasks
     */
    static NodeInternals of(Host host) {
        return carriedBy(host.system(), "Host.system()");
    }

    /**
     * Returns the port of the node that some telemetry belongs to.
     *
     * @throws IllegalStateException if a wrapper has replaced the node's telemetry
     */
    static NodeInternals of(Telemetry telemetry) {
        return carriedBy(telemetry, "telemetry()");
    }

    private static NodeInternals carriedBy(@Nullable Object object, String method) {
        if (object instanceof Carrier carrier) {
            return carrier.internals();
        }
        throw new IllegalStateException(method + " has returned " + object
                + ", which belongs to no Muster node: a wrapper must return the object of the node that it wraps");
    }

    /** Returns the budget of the heap. */
    HeapBudget heap();

    /** Returns the limits on numbers of things. */
    CountLimits limits();

    /** Returns the pause of a cluster that was restored from a backup. */
    CopyPause pause();

    /** Returns the time by which the services work. */
    NodeClock clock();

    /** Returns 256 new random bits. In a simulation they follow from its seed. */
    byte[] newSecret();

    /** Sets a receiver of each histogram's name and value in microseconds, beside the application's exporter. */
    void observeLatencies(ObjLongConsumer<String> observer);

    /** Adopts the receivers and the application's metrics of the node that this one replaces in a test. */
    void takeOver(NodeInternals previous);

    /** Returns the groups that the node has found in its data, and that its build lacks. */
    AbandonedGroups abandonedGroups();

    /** Returns whether every member has announced this build's format number to this node. */
    boolean isUpgraded();

    /** Returns whether this node would leave the cluster at a stop, as a temporary member or a surplus voter. */
    boolean leavesAtStop();

    /**
     * Returns the name of the group whose members are those of the cluster, or null while the node starts and on a
     * client. Any group of the application may lag behind it, or not have begun.
     */
    @Nullable
    String clusterGroup();

    /** Returns the heap bytes of a group's idempotency keys on this node, or 0 without a replica. It never blocks. */
    long keyBytes(String group);

    /** Returns whether this node's replica of a group has stored an idempotency key. */
    boolean holdsKey(String group, String key);

    /** Returns the result under an idempotency key in this node's replica, no bytes for a receipt, or null. */
    byte @Nullable [] resultOf(String group, String key);

    /**
     * Releases the id of a refused write, which would otherwise keep later results stored. Returns the refusal with
     * another id for a retry. No attempt under the first id may have reached a log, and none may follow.
     */
    OverloadedException exchangeId(String group, CommandId used, OverloadedException refusal);

    /**
     * Returns the access to the replicas.
     *
     * @throws NotReadyException if the node has not opened its data
     */
    ReplicaAccess replicas();

    /**
     * Returns the erasure of deleted values from this node's files.
     *
     * @throws NotReadyException if the node has not opened its data
     */
    Erasure erasure();
}
