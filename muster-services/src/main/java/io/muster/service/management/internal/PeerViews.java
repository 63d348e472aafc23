package io.muster.service.management.internal;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.MusterNode;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.service.Services;
import io.muster.service.internal.Members;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.management.NodeLoad;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Asks other members for what only they know, so that every node can show the whole cluster. */
final class PeerViews {
    private static final Question<Empty, NodeLoad> LOAD =
            new Question<>("muster.management.load", Body.EMPTY, Body.json(NodeLoad.class));
    private static final Question<Empty, Releases> RELEASES =
            new Question<>("muster.management.releases", Body.EMPTY, Body.json(Releases.class));
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final MusterNode node;

    /** The answer of a member about its releases. */
    public record Releases(List<Administration.ReleaseStatus> groups) {}

    /** Creates the views, and starts to answer the corresponding requests of other members. */
    PeerViews(Services services) {
        this.node = services.node();
        serve(node, ProblemMonitor.STATUS, node::glance);
        serve(node, LOAD, _ -> load(services));
        serve(node, RELEASES, _ -> new Releases(ReleaseRoutes.local(node)));
    }

    /** Answers a question of other members on the pool of the node. */
    static <Q, A> void serve(MusterNode node, Question<Q, A> question, Function<Q, A> answer) {
        try {
            question.serve(node.requests(), task -> node.host().system().execute("muster-management", task), answer);
        } catch (IllegalStateException e) {
            // An earlier ManagementApi of this node already serves the topic, with the same answers.
        }
    }

    private static NodeLoad load(Services services) {
        MusterNode node = services.node();
        Map<String, Long> metrics = node.metrics();
        return new NodeLoad(
                node.id(),
                metrics.getOrDefault("muster_raft_proposals_total{outcome=\"applied\"}", 0L),
                metrics.getOrDefault("muster_commit_latency_microseconds_count", 0L),
                metrics.getOrDefault("muster_commit_latency_microseconds_sum", 0L),
                services.runsShards() ? Optional.of((long) services.sharding().weight()) : Optional.empty());
    }

    /**
     * Returns the members of a group from its leader, which alone knows their lag. Without an answer, it returns this
     * node's view.
     */
    List<Member> members(String group) {
        ClusterStatus local = node.glance(group);
        String leader = local.leaderId();
        return leader == null || leader.equals(node.id())
                ? local.members()
                : await(ProblemMonitor.STATUS.ask(node.requests(), leader, group, TIMEOUT))
                        .orElse(local)
                        .members();
    }

    /** Returns the load of the members of a group that answer in time. */
    List<NodeLoad> loads(String group) {
        return askAll(LOAD, node.glance(group).members().stream().map(Member::id))
                .toList();
    }

    /** Returns the releases of all groups, as each other member that answers in time sees them. */
    List<Administration.ReleaseStatus> releases() {
        Stream<String> others = Members.ofCluster(node).stream().map(Member::id).filter(id -> !id.equals(node.id()));
        return askAll(RELEASES, others)
                .flatMap(answer -> answer.groups().stream())
                .toList();
    }

    private <A> Stream<A> askAll(Question<Empty, A> question, Stream<String> members) {
        return question.askAll(node.requests(), members.toList(), Empty.VALUE, TIMEOUT).values().stream()
                .flatMap(asked -> await(asked).stream());
    }

    private <A> Optional<A> await(Asked<A> asked) {
        try {
            return asked.await(node.host(), TIMEOUT).answer();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
