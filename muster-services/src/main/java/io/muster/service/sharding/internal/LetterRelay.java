package io.muster.service.sharding.internal;

import io.muster.CommandRejectedException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.internal.stalls.WorkKind;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the letters (commands for other shards) of one shard while this node leads it, one batch at a time for each
 * target.
 */
final class LetterRelay {
    private static final int BATCH_BYTES_MAX = 256 << 10;
    /**
     * An upper bound on the bytes that a command needs besides its letters. It is half the smallest {@code
     * muster.limits.command-size}.
     */
    private static final int COMMAND_OVERHEAD = 512;

    private final Shards shards;
    private final ShardId source;
    private final Stalls stalls;
    private final Runnable wake;
    private final Map<ShardId, Route> routes = new HashMap<>();

    /** The progress towards one target. */
    private static final class Route {
        final String name;

        @Nullable
        CompletableFuture<ShardReply> relaying;

        CompletableFuture<?> removing = CompletableFuture.completedFuture(null);
        long received;
        long notBefore;
        int batchBytes;
        /** The number of the letter that is being sent in pieces. {@code sentBytes} is where its next piece begins. */
        long splitLetter;

        int sentBytes;

        Route(String name, long now, int batchBytes) {
            this.name = name;
            this.notBefore = now;
            this.batchBytes = batchBytes;
        }
    }

    LetterRelay(Shards shards, ShardId source, Stalls stalls, Runnable wake) {
        this.shards = shards;
        this.source = source;
        this.stalls = stalls;
        this.wake = wake;
    }

    /** Submits what is due without waiting, and returns the time until the next step. */
    Duration step() {
        List<ShardId> targets = shards.local(source, state -> state.outbox().targets());
        long now = shards.node().host().nanoTime();
        for (ShardId target : targets) {
            Route route = routes.computeIfAbsent(target, _ -> newRoute(target, now));
            if (shards.layout().groups().contains(target.group())
                    && target.number() < shards.layout().count(target.group())) {
                step(target, route, now);
            } else {
                stalls.failed(
                        WorkKind.RELAY,
                        route.name,
                        "this node lacks that shard; configure the same shard groups on all nodes");
            }
        }
        routes.forEach((target, route) -> {
            if (!targets.contains(target)) {
                stalls.clear(route.name);
            }
        });
        return targets.isEmpty() ? Driver.IDLE : Driver.AFTER_REFUSAL;
    }

    private Route newRoute(ShardId target, long now) {
        int limit = shards.node().config().limits().commandSize() - COMMAND_OVERHEAD;
        return new Route(
                "the relay from " + source.name() + " to " + target.name(), now, Math.min(BATCH_BYTES_MAX, limit));
    }

    /** Withdraws the reports of stalls, because another node takes over. */
    void stop() {
        routes.values().forEach(route -> stalls.clear(route.name));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback only signals
    private void step(ShardId target, Route route, long now) {
        CompletableFuture<ShardReply> relaying = route.relaying;
        if (relaying != null && relaying.isDone()) {
            route.relaying = null;
            String failure = evaluate(route, relaying);
            if (failure == null) {
                stalls.clear(route.name);
            } else {
                stalls.failed(WorkKind.RELAY, route.name, failure);
                route.sentBytes = 0;
                route.notBefore = now + Driver.AFTER_REFUSAL.toNanos();
            }
        }
        if (route.removing.isDone()
                && shards.local(source, state -> state.outbox().next(target, 0)) <= route.received) {
            route.removing = shards.submit(source, new ShardCommand.Relayed(target, route.received), shards.options());
        }
        ShardCommand next = route.relaying == null && now - route.notBefore >= 0 ? next(target, route) : null;
        if (next != null) {
            CompletableFuture<ShardReply> sent = shards.submit(target, next, shards.options());
            route.relaying = sent;
            sent.whenComplete((_, _) -> wake.run());
        }
    }

    /** Updates a route with the target's answer. Returns why the relay has made no progress, or null. */
    private static @Nullable String evaluate(Route route, CompletableFuture<ShardReply> answer) {
        if (answer.isCompletedExceptionally()) {
            Throwable failure = answer.exceptionNow();
            if (failure instanceof CommandRejectedException) {
                // Halve the batch size, because the target's leader has a smaller muster.limits.command-size than this
                // node.
                route.batchBytes = Math.max(COMMAND_OVERHEAD, route.batchBytes / 2);
            }
            return String.valueOf(failure.getMessage());
        }
        if (!(answer.join() instanceof ShardReply.Done done)) {
            return "the target holds its letters back for a backup";
        }
        boolean advanced = done.value() > route.received || route.sentBytes > 0;
        route.received = done.value();
        return advanced ? null : "the target waits for letters that a recovery has lost";
    }

    private @Nullable ShardCommand next(ShardId target, Route route) {
        ShardCommand.Relay batch = shards.local(source, state -> state.batch(target, route.received, route.batchBytes));
        if (batch.letters().isEmpty()) {
            return null;
        }
        Letters.Letter letter = batch.letters().getFirst();
        int size = letter.body().size();
        int from = route.splitLetter == batch.first() ? route.sentBytes : 0;
        route.sentBytes = 0;
        if (size <= route.batchBytes) {
            return batch;
        }
        int to = Math.min(size, from + route.batchBytes);
        route.splitLetter = batch.first();
        route.sentBytes = to < size ? to : 0;
        Bytes body = Bytes.of(Arrays.copyOfRange(letter.body().array(), from, to));
        List<Letters.Letter> piece = List.of(new Letters.Letter(letter.part(), body));
        return new ShardCommand.RelayPiece(
                new ShardCommand.Relay(source, batch.first(), piece, batch.afterGap()), from, size);
    }
}
