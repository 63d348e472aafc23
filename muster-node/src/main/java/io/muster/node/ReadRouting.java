package io.muster.node;

import io.muster.apply.WriteLookup;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.NodeAccess;
import io.muster.node.release.Releases;
import io.muster.node.remote.ClientGroup;
import io.muster.node.remote.RemoteGroup;
import io.muster.node.remote.ReplicaReads;
import io.muster.node.remote.StandbyReads;
import io.muster.node.turns.BoundedReads;
import io.muster.node.turns.TurnAgent;
import io.muster.node.turns.TurnReads;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Routes the reads of the application's groups to other nodes when this node is a client, is on standby, or is taking
 * its turn to write a snapshot.
 */
final class ReadRouting {

    private ReadRouting() {}

    /** Routes this node's reads, and serves those of other nodes. Must be called before the node's threads start. */
    static void connect(Map<String, LocalGroup> groups, NodeAccess node, Releases releases) {
        Map<Integer, LocalGroup> readable = new TreeMap<>();
        Map<Integer, TurnAgent> turns = new TreeMap<>();
        Map<String, LocalGroup> ofApplication = new TreeMap<>();
        groups.forEach((name, local) -> {
            RemoteGroup standby = releases.asStandby(name);
            if ((name.startsWith("muster-") && standby == null) || local.state().isWitness()) {
                return;
            }
            local.handle().replies().askWith(node.requests());
            ClientGroup remote = new ClientGroup(local, node);
            StandbyReads others = new StandbyReads(remote, node::hasEnded);
            if (node.ports().config().client()) {
                local.handle().reads().routeWith(others);
                return;
            }
            TurnAgent agent = new TurnAgent(remote);
            readable.put(remote.id(), local);
            if (!name.startsWith("muster-")) {
                ofApplication.put(name, local);
            }
            turns.put(remote.id(), agent);
            StandbyReads onStandby = standby == null ? null : new StandbyReads(standby, node::hasEnded);
            BoundedReads bounded = new BoundedReads(
                    others, agent::readers, node.ports().config().limits().queue());
            local.handle()
                    .reads()
                    .routeWith(new TurnReads(local.state(), bounded, others, remote::answering, onStandby));
        });
        if (!readable.isEmpty()) {
            serve(node, releases, new ReplicaReads(node.host(), node.ports().config(), readable, node.loop()), turns);
            serveWrites(node, ofApplication);
        }
    }

    private static void serveWrites(NodeAccess node, Map<String, LocalGroup> groups) {
        node.requests()
                .serve(
                        WriteLookup.TOPIC,
                        request -> CompletableFuture.completedFuture(WriteLookup.answer(request, name -> {
                            LocalGroup group = groups.get(name);
                            return group == null
                                    ? null
                                    : new WriteLookup.Source(
                                            group.state().handler(),
                                            group.state().state(),
                                            node.ports().cluster());
                        })));
    }

    private static void serve(NodeAccess node, Releases releases, ReplicaReads reads, Map<Integer, TurnAgent> turns) {
        node.requests().serve(ReplicaReads.TOPIC, request -> {
            Unpacker in = new Unpacker(request);
            int operation = in.integer(1, ReplicaReads.REST);
            int id = in.integer(Integer.MIN_VALUE, Integer.MAX_VALUE);
            CompletableFuture<byte[]> answer = reads.serve(id, operation, in);
            return answer == null ? releases.answer(id, in) : answer;
        });
        TurnAgent.TURN.serve(node.requests(), request -> {
            Unpacker in = new Unpacker(request);
            TurnAgent agent = turns.get(in.integer(Integer.MIN_VALUE, Integer.MAX_VALUE));
            return agent == null ? new byte[0] : agent.answer(in);
        });
    }
}
