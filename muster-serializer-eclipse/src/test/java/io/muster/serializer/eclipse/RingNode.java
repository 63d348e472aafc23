package io.muster.serializer.eclipse;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.ObjectGraph;
import io.muster.StateMachine;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A node whose state is a ring of links, each with a chord. As a program it prints the ring that it finds. */
final class RingNode {
    static final Duration TIMEOUT = Timeouts.minutes(1);

    private RingNode() {}

    static final class Ring implements StateMachine<Integer, Integer> {
        @ObjectGraph
        private Link first;

        @Override
        public Integer apply(Integer size, ApplyContext context) {
            List<Link> links = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                links.add(new Link());
            }
            for (int i = 0; i < size; i++) {
                links.get(i).number = i;
                links.get(i).next = links.get((i + 1) % size);
                links.get(i).chord = links.get(i / 2);
            }
            first = size == 0 ? first : links.getFirst();
            return size;
        }

        String describe() {
            List<Link> links = new ArrayList<>();
            for (Link at = first; at != null && (links.isEmpty() || !at.equals(first)); at = at.next) {
                links.add(at);
            }
            return links.stream()
                            .filter(link -> link.chord.equals(links.get(link.number / 2)))
                            .count() + " links";
        }
    }

    static MusterNode.Builder builder(String id, int port, Path directory) {
        return MusterNode.builder()
                .nodeId(id)
                .host("127.0.0.1")
                .port(port)
                .dataDirectory(directory.resolve(id))
                .property("muster.log.segment-size", "2MiB")
                .property("muster.limits.command-size", "256KiB")
                .property("muster.compaction.retain-entries", "0")
                .property("muster.snapshot.entries", "5")
                .group(MusterNode.DEFAULT_GROUP, new Ring());
    }

    /** Arguments: node id, port, directory, and the address of a node to join, if any. */
    public static void main(String[] args) {
        MusterNode.Builder builder = builder(args[0], Integer.parseInt(args[1]), Path.of(args[2]));
        if (args.length > 3) {
            builder.peers(args[3]).property("muster.bootstrap.join", "true");
        }
        try (MusterNode node = builder.start()) {
            node.awaitLeader(TIMEOUT);
            Group group = node.group(MusterNode.DEFAULT_GROUP);
            String ring = group.read(
                    Consistency.LINEARIZABLE,
                    TIMEOUT,
                    () -> group.machine(Ring.class).describe());
            System.out.println("found " + ring + (group.status().snapshotIndex() > 0 ? " in a snapshot" : ""));
        }
    }
}
