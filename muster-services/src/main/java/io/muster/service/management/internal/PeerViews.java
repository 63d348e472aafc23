package io.muster.service.management.internal;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.MusterNode;
import io.muster.json.Json;
import io.muster.service.Services;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.management.NodeLoad;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Asks other members for what only they know, so that every node can show the whole cluster. */
final class PeerViews {
    private static final String STATUS = ProblemMonitor.STATUS_TOPIC;
    private static final String LOAD = "muster.management.load";
    private static final String RELEASES = "muster.management.releases";
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final MusterNode node;

    /** The answer of a member about its releases. */
    public record Releases(List<Administration.ReleaseStatus> groups) {}

    /** Creates the views, and starts to answer the corresponding requests of other members. */
    PeerViews(Services services) {
        this.node = services.node();
        serve(node, STATUS, node::glance);
        serve(node, LOAD, unused -> load(services));
        serve(node, RELEASES, unused -> new Releases(ReleaseRoutes.local(node)));
    }

    /** Answers the requests of other members with JSON. */
    static void serve(MusterNode node, String topic, Function<String, Object> answer) {
        try {
            node.requests().serve(topic, body -> {
                CompletableFuture<byte[]> reply = new CompletableFuture<>();
                return reply.completeAsync(
                        () -> Json.write(answer.apply(new String(body, StandardCharsets.UTF_8)))
                                .getBytes(StandardCharsets.UTF_8),
                        task -> node.host().system().execute("muster-management", task));
            });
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
                : await(ask(leader, STATUS, group), ClusterStatus.class)
                        .orElse(local)
                        .members();
    }

    /** Returns the load of the members of a group that answer in time. */
    List<NodeLoad> loads(String group) {
        List<CompletableFuture<byte[]>> replies = node.glance(group).members().stream()
                .map(member -> ask(member.id(), LOAD, ""))
                .toList();
        return replies.stream()
                .flatMap(reply -> await(reply, NodeLoad.class).stream())
                .toList();
    }

    /** Returns the releases of all groups, as each other member that answers in time sees them. */
    List<Administration.ReleaseStatus> releases() {
        List<CompletableFuture<byte[]>> replies = node.glance(node.groups().getFirst()).members().stream()
                .filter(member -> !member.id().equals(node.id()))
                .map(member -> ask(member.id(), RELEASES, ""))
                .toList();
        return replies.stream()
                .flatMap(reply -> await(reply, Releases.class).stream())
                .flatMap(answer -> answer.groups().stream())
                .toList();
    }

    private CompletableFuture<byte[]> ask(String member, String topic, String text) {
        return node.requests().send(member, topic, text.getBytes(StandardCharsets.UTF_8), TIMEOUT);
    }

    private <T> Optional<T> await(CompletableFuture<byte[]> reply, Class<T> type) {
        try {
            return Optional.of(
                    Json.as(Json.parse(new String(node.host().await(reply, TIMEOUT), StandardCharsets.UTF_8)), type));
        } catch (ExecutionException | TimeoutException | IllegalArgumentException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
