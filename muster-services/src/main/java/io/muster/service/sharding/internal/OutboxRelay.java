package io.muster.service.sharding.internal;

import io.muster.service.internal.Driver;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Carries the letters of one shard to their targets while this node leads it, one batch at a time for each target. */
final class OutboxRelay {
    private static final Duration AFTER_REFUSAL = Duration.ofMillis(200);

    private final Shards shards;
    private final ShardId source;
    private final Runnable wake;
    private final Map<ShardId, Route> routes = new HashMap<>();

    private static final class Route {
        @Nullable
        CompletableFuture<ShardReply> relaying;

        CompletableFuture<?> removing = CompletableFuture.completedFuture(null);
        long received;
        long notBefore;

        Route(long now) {
            notBefore = now;
        }
    }

    OutboxRelay(Shards shards, ShardId source, Runnable wake) {
        this.shards = shards;
        this.source = source;
        this.wake = wake;
    }

    /** Submits what is due without waiting, and returns the time until the next step. */
    Duration step() {
        List<ShardId> targets = shards.local(source, state -> state.outbox().targets());
        long now = shards.node().host().nanoTime();
        for (ShardId target : targets) {
            // A target that this node lacks keeps its letters until another node leads.
            if (shards.layout().groups().contains(target.group())
                    && target.number() < shards.layout().count(target.group())) {
                step(target, routes.computeIfAbsent(target, absent -> new Route(now)), now);
            }
        }
        return targets.isEmpty() ? Driver.IDLE : AFTER_REFUSAL;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback only signals
    private void step(ShardId target, Route route, long now) {
        CompletableFuture<ShardReply> relaying = route.relaying;
        if (relaying != null && relaying.isDone()) {
            route.relaying = null;
            if (!relaying.isCompletedExceptionally()
                    && relaying.join() instanceof ShardReply.Done done
                    && done.value() > route.received) {
                route.received = done.value();
            } else {
                route.notBefore = now + AFTER_REFUSAL.toNanos();
            }
        }
        if (route.removing.isDone()
                && shards.local(source, state -> state.outbox().first(target)) <= route.received) {
            route.removing = shards.submit(source, new ShardCommand.Relayed(target, route.received), shards.options());
        }
        if (route.relaying == null && now - route.notBefore >= 0) {
            ShardCommand.Relay batch =
                    shards.local(source, state -> state.outbox().batch(source, target, route.received));
            if (!batch.letters().isEmpty()) {
                CompletableFuture<ShardReply> sent = shards.submit(target, batch, shards.options());
                route.relaying = sent;
                sent.whenComplete((reply, failure) -> wake.run());
            }
        }
    }
}
