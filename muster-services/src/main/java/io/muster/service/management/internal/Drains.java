package io.muster.service.management.internal;

import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.json.Json;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.question.Reply;
import io.muster.service.Services;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.sharding.Sharding;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Moves all leaderships away from this node, or lets it lead shards again, also at the request of another member. */
final class Drains {
    /** The question is the timeout of a drain in milliseconds, or empty for a resumption. The answer is JSON text. */
    private static final Question<String, String> DRAIN =
            new Question<>("muster.management.drain", Body.TEXT, Body.TEXT);

    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Lets the other member report its own timeout, which has more detail. */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    private final Services services;
    private final MusterNode node;

    /** Starts to serve the requests of other members. */
    Drains(Services services) {
        this.services = services;
        this.node = services.node();
        PeerViews.serve(node, DRAIN, request -> Json.write(answer(request)));
    }

    private Map<String, String> answer(String request) {
        try {
            if (request.isEmpty()) {
                resume();
            } else {
                drain(Duration.ofMillis(Long.parseLong(request)));
            }
            return Map.of();
        } catch (MusterException e) {
            return Map.of("failure", String.valueOf(e.getMessage()));
        }
    }

    /** Drains or resumes a member, which may be this node. */
    void ask(String member, boolean drain, Duration timeout) {
        if (ClusterRoutes.groups(node).getFirst().members().stream()
                .noneMatch(each -> each.id().equals(member))) {
            throw new Rejection(404, "there is no member '" + Names.shown(member, 128) + "': list them for their ids");
        }
        String request = drain ? Long.toString(timeout.toMillis()) : "";
        Duration limit = timeout.plus(MARGIN);
        try {
            Asked<String> asked = DRAIN.ask(node.requests(), member, request, limit);
            Reply<String> reply = asked.await(node.host(), limit);
            if (!asked.isDone()) {
                throw unfinished(member, "it has not answered in time");
            }
            if (Json.parse(reply.orThrow()) instanceof Map<?, ?> answer
                    && answer.get("failure") instanceof String failure) {
                throw unfinished(member, failure);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unfinished(member, "the wait was interrupted");
        }
    }

    private static ServiceException unfinished(String member, String why) {
        return new ServiceException(
                ServiceCodes.NO_RESPONSE,
                ServiceException.Reason.UNKNOWN,
                "node '" + member + "' may have made only a part of the change: " + why + ". Check what it leads");
    }

    private void resume() {
        if (services.runsShards() && services.sharding().weight() == 0) {
            services.sharding().setWeight(Math.max(1, node.config().get(ServiceKeys.SHARD_WEIGHT)));
        }
    }

    void drain(Duration timeout) {
        long deadline = Waits.deadline(node.host(), timeout);
        Optional<Sharding> shards = services.runsShards() ? Optional.of(services.sharding()) : Optional.empty();
        int weight = shards.map(Sharding::weight).orElse(0);
        try {
            if (shards.isPresent()) {
                handOver(shards.get(), deadline - timeout.toNanos() / 2);
            }
            for (String group : node.groups()) {
                if (node.glance(group).inLeaderRole()) {
                    node.administration()
                            .stepDown(group, Waits.max(Waits.left(node.host(), deadline), Duration.ofMillis(1)));
                }
            }
        } catch (RuntimeException e) {
            shards.ifPresent(sharding -> sharding.setWeight(weight));
            throw e;
        }
    }

    /**
     * Sets the weight to 0, and waits for the balancer to move this node's shards. Unlike a plain step-down, the
     * balancer first lets a shard's work finish.
     */
    private void handOver(Sharding shards, long deadline) {
        shards.setWeight(0);
        try {
            while (deadline - node.host().nanoTime() > 0
                    && shards.status().stream().anyMatch(shard -> shard.leader().equals(Optional.of(node.id())))) {
                node.host().sleep(PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
