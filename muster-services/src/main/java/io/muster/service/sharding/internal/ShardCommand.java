package io.muster.service.sharding.internal;

import io.muster.Sensitive;
import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.GroupClock;
import io.muster.service.internal.Levels;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of a shard. */
sealed interface ShardCommand {
    /**
     * Begins a leader's work with a new fencing token, if the entry has this term. The first such command records the
     * number of shards in the shard group.
     */
    record Begin(
            long term,
            int shards,
            long maxBytes,
            @Added(level = Levels.EVICTION) boolean keepsResults) implements ShardCommand {}

    /** Raises the shard to a command level, which every member supports. Later entries are applied at that level. */
    record Upgrade(
            int level,
            @Added(level = Levels.EVICTION) boolean keepsResults,

            @Added(level = Levels.RUN_SECRETS) @Sensitive @Nullable
            Bytes secret)
            implements ShardCommand {
        Upgrade(int level) {
            this(level, false, null);
        }
    }

    /** Fires the due timers of all parts. */
    record Tick() implements ShardCommand {}

    /** Tells the group the time of day. */
    @Added(level = Levels.TIME_OF_DAY)
    record SetClock(GroupClock.Reading reading) implements ShardCommand {}

    /** A part's command: from a caller if the token is 0, otherwise from the leader with this token. */
    record Run(
            String part,
            long token,
            Bytes body,
            @Added(level = Levels.JOBS_AND_RETRIES) CallContexts.@Nullable Values context)
            implements ShardCommand {
        Run(String part, long token, Bytes body) {
            this(part, token, body, null);
        }
    }

    /** Counts an attempt at inherited work, which is work that became ready under an earlier leader. */
    record Attempt(long token, String work) implements ShardCommand {}

    /** Removes the attempts that a former leader has recorded. Its JVM is still running, so they caused no crash. */
    record Withdraw(long token) implements ShardCommand {}

    /**
     * Delivers consecutive letters (commands for this shard) from another shard's outbox. With {@code afterGap}, the
     * source holds no earlier letter that the target lacks, so the target does not wait for the numbers before {@code
     * first}.
     */
    record Relay(
            ShardId source,
            long first,
            List<Letters.Letter> letters,
            @Added(level = Levels.JOBS_AND_RETRIES) boolean afterGap)
            implements ShardCommand {}

    /** Carries a part of the body of one letter, which has {@code size} bytes and does not fit a command. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record RelayPiece(Relay piece, int offset, int size) implements ShardCommand {}

    /** Records the {@code muster.idempotency.window} of the leader. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record SetKeyWindow(long millis) implements ShardCommand {}

    /** Replaces the size at which the shard evicts, because the heap budget leaves it more or less. */
    @Added(level = Levels.WORK_FROM_WRITES)
    record SetLimit(long maxBytes) implements ShardCommand {}

    /** Evicts finished work down to a size. Without {@code alsoRetained}, it evicts only spare rows. */
    @Added(level = Levels.ONE_BUDGET)
    record Evict(long maxBytes, boolean alsoRetained) implements ShardCommand {}

    /** Removes idempotency keys that no caller can send again. */
    @Added(level = Levels.EVICTION)
    record ReleaseKeys(List<String> keys) implements ShardCommand {}

    /** Removes the letters up to number {@code last} from this shard's outbox, once the target has received them. */
    record Relayed(ShardId target, long last) implements ShardCommand {}

    /** Stops the delivery of letters to this shard for a time. */
    record Hold(String id, long millis) implements ShardCommand {}

    /** Ends a {@code Hold}. The reply is {@code Stale} if a letter was delivered since the hold began. */
    record Release(String id) implements ShardCommand {}
}
