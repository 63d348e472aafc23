package io.muster.service.sharding.internal;

import io.muster.Consistency;
import io.muster.ReadTimeoutException;
import io.muster.ServiceException;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides what a shard still admits at its limit, and how long other work must wait. This class is thread-safe. */
final class FullShards {
    private final Shards shards;
    private final ShardQuery<Need, Long> room;
    private final ShardQuery<Long, Long> budget;

    /**
     * The room that a caller asks for.
     *
     * @param keepsReply whether the work leaves a reply for the window of its key
     * @param key its idempotency key, or null
     * @param limit the caller's {@code muster.shard.max-bytes}, or 0 if that is not set
     */
    record Need(
            String part,
            long bytes,
            boolean keepsReply,
            @Nullable String key,
            long limit) {}

    FullShards(Shards shards) {
        this.shards = shards;
        this.room = ShardQuery.ofState("shard", "room", Need.class, Long.class, this::millisUntilRoom);
        this.budget = ShardQuery.ofState("shard", "budget", Long.class, Long.class, this::millisUntilBudget);
        shards.queries().serve(room);
        shards.queries().serve(budget);
    }

    /** Returns the time until a full shard admits some work, which is zero if it does so now. */
    Duration untilRoom(ShardId id, Need need) {
        return ask(id, room, need);
    }

    /** Returns the time until the failures and receipts of a shard no longer refuse a start of the given size. */
    Duration untilBudget(ShardId id, long bytes) {
        return ask(id, budget, bytes);
    }

    private <A> Duration ask(ShardId id, ShardQuery<A, Long> query, A argument) {
        try {
            return Duration.ofMillis(Objects.requireNonNull(
                    shards.queries().read(id, Consistency.LOCAL, query, argument, Duration.ZERO)));
        } catch (ServiceException | ReadTimeoutException absentLeader) {
            return Driver.IDLE;
        }
    }

    private long millisUntilRoom(ShardState state, Need need) {
        long now = now();
        long own = shards.maxBytes(state.id());
        long limit = need.limit() == 0 || own < shards.limit(state.id()).ceiling() ? own : need.limit();
        ShardUsage usage = state.usage(limit, now);
        long missing = (need.keepsReply() ? usage.charged() : usage.chargedBesideReplies()) + need.bytes() - limit;
        boolean reserved = need.limit() == 0 && state.bytesOf(need.part()) + need.bytes() <= limit / 8;
        if (missing <= 0 || reserved || isRepetition(state, need.key())) {
            return 0;
        }
        List<Expiring> kinds = state.expiring(now);
        // Open work may end at any moment, so only a kind that holds more than it decides the wait.
        long open = usage.occupied() - kinds.stream().mapToLong(Expiring::bytes).sum();
        return millisUntilFree(kinds.stream().filter(kind -> kind.bytes() >= Math.max(missing, open)), missing, now);
    }

    /** Returns whether a key is stored. Its call then only fetches the first outcome, and needs no room. */
    private boolean isRepetition(ShardState state, @Nullable String key) {
        return key != null
                && NodeInternals.of(shards.node()).holdsKey(state.id().name(), key);
    }

    private long millisUntilBudget(ShardState state, long bytes) {
        long now = now();
        ShardUsage usage = state.usage(shards.maxBytes(state.id()), now);
        long excess = usage.protectedBytes() - usage.budget();
        Stream<Expiring> kinds = state.expiring(now).stream();
        return excess > 0
                ? millisUntilFree(
                        kinds.filter(Expiring::budgeted),
                        usage.overflowed()
                                ? excess
                                : Math.min(excess, usage.used() - usage.journals() + bytes - usage.limit()),
                        now)
                : millisUntilFree(kinds, usage.crowding(bytes), now);
    }

    /** Asks the largest kind that expires. New work soon replaces what the smaller ones free. */
    private static long millisUntilFree(Stream<Expiring> kinds, long missing, long now) {
        long time = kinds.sorted(Comparator.comparingLong(Expiring::bytes).reversed())
                .mapToLong(kind -> kind.freesAt(missing))
                .filter(each -> each > 0)
                .findFirst()
                .orElse(now);
        // The entry that removes the rows comes a moment after their expiry.
        return Math.max(0, time - now) + Driver.IDLE.toMillis();
    }

    private long now() {
        return LogClock.now(shards.node().host()).toEpochMilli();
    }
}
