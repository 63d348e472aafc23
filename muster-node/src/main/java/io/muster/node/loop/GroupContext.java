package io.muster.node.loop;

import io.muster.node.call.GroupLifetime;
import io.muster.node.call.NodeSessions;
import io.muster.node.env.EventHub;
import io.muster.node.env.NodeEnvironment;
import io.muster.node.peer.NodePorts;
import io.muster.node.state.GroupStateMachine;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.Restored;

/**
 * The dependencies of one group's components.
 *
 * @param id id in records and frames
 * @param name name in the API
 * @param config what its replica is told
 * @param restored what was found on disk
 * @param state its state
 * @param sessions client sessions of this node
 * @param events where its events go
 * @param node the node around it
 * @param environment clocks and threads
 * @param seed start of its numbers of reads and calls, other than in any earlier life of this node
 * @param lifetime how long it lasts
 * @param spreadTicks the period over which the elections of this node's groups are spread
 */
public record GroupContext(
        int id,
        String name,
        ReplicaConfig config,
        Restored restored,
        GroupStateMachine state,
        NodeSessions sessions,
        EventHub events,
        NodePorts node,
        NodeEnvironment environment,
        long seed,
        GroupLifetime lifetime,
        int spreadTicks) {}
