package io.muster.service.workflow.internal.journal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardUsage;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.RunKey;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Refuses the starts and signals that a shard has no room for. */
public record JournalRoom(PartClient<JournalState, JournalCommand, JournalReply> client) {
    /** The room that a start or a signal needs besides its value. */
    static final int ROW_BYTES = 1000;

    /** Throws {@link OverloadedException} if a shard is full, or if its budget refuses one of the workflow types. */
    void forStart(ShardId shard, Set<String> types, long bytes) {
        Optional<String> exhausted = exhaustedBudget(shard, types, bytes);
        if (exhausted.isPresent()) {
            throw new OverloadedException(exhausted.get(), client.untilBudget(shard, bytes), null);
        }
        require(shard, bytes);
    }

    /**
     * Throws {@link OverloadedException} if a retry or a restart would move a closed execution from the store to the
     * heap while the shard's open work takes twice its limit. The store can hold far more than the heap.
     */
    void forReopening(ShardId shard, RunKey key) {
        if (isCrowded(shard, Consistency.LOCAL)
                && isCrowded(shard, Consistency.LINEARIZABLE)
                && Boolean.TRUE.equals(client.read(shard, Consistency.LINEARIZABLE, JournalQueries.UNCOUNTED, key))) {
            throw new OverloadedException(
                    shard.name() + " (its open work takes twice muster.shard.max-bytes: repeat the retry or the restart"
                            + " when some of it has ended)",
                    Driver.IDLE,
                    null);
        }
    }

    private boolean isCrowded(ShardId shard, Consistency level) {
        ShardUsage usage = client.usage(shard, level);
        return usage.used() - usage.finished() > 2 * usage.limit();
    }

    /**
     * Returns a description of the room or budget that a step must wait for before it starts a child, or null if it
     * need not wait. It never waits for room that open executions use, because they may be waiting for the child. A
     * compensation never waits.
     */
    public @Nullable String lacking(Execution parent, JournalCommand.Progress step) {
        if (!(step instanceof JournalCommand.StartChild child) || parent.undoes()) {
            return null;
        }
        ShardId shard = client.layout().locate(ShardId.DEFAULT_GROUP, child.type(), parent.stepKey(child.slot(), null));
        long bytes = (long) child.spec().input().size() + ROW_BYTES;
        ShardUsage usage;
        try {
            usage = client.usage(shard, Consistency.LOCAL);
        } catch (MusterException unavailable) {
            // The parent goes on: the child's start is sent as a message, which waits until that shard is available.
            return null;
        }
        if (usage.refused(bytes).stream().anyMatch(holder -> holder.type().equals(child.type()))) {
            return "the budget of " + shard.name() + " (" + ServiceCodes.BUDGET_USED_UP + ") to admit a child '"
                    + child.type() + "'";
        }
        return usage.overfilled(bytes) ? "room in " + shard.name() + " (muster.shard.max-bytes) for a child" : null;
    }

    /** Returns a message with the remedy if the shard's budget refuses one of the types. */
    private Optional<String> exhaustedBudget(ShardId shard, Set<String> types, long bytes) {
        // Confirms a local refusal linearizably, because this replica may lack the caller's latest deletions.
        return exhaustedBudget(shard, Consistency.LOCAL, types, bytes)
                .flatMap(_ -> exhaustedBudget(shard, Consistency.LINEARIZABLE, types, bytes));
    }

    private Optional<String> exhaustedBudget(ShardId shard, Consistency level, Set<String> types, long bytes) {
        ShardUsage usage = client.usage(shard, level);
        return usage.refused(bytes).stream()
                .filter(holder -> types.contains(holder.type()))
                .findFirst()
                .map(holder -> "the budget of " + shard.name() + " for failures and keys ("
                        + ServiceCodes.BUDGET_USED_UP + " '" + holder.type()
                        + "' holds " + holder.failures() + " bytes of failures and " + holder.receipts()
                        + " bytes of keys: "
                        + (holder.failures() > holder.receipts()
                                ? "retry or delete its failures, shorten its retention"
                                : "shorten its keyWindow, start jobs without keys")
                        + ", or raise muster.shard.max-bytes=" + usage.limit() + ")");
    }

    /** Throws {@link OverloadedException} if a shard is full.  */
    void require(ShardId shard, long bytes) {
        try {
            client.checkRoom(shard, bytes);
        } catch (OverloadedException full) {
            // Catches up before the second check, because this replica may be behind.
            client.read(shard, Consistency.LINEARIZABLE, JournalQueries.DROPPABLE, true);
            client.checkRoom(shard, bytes);
        }
    }
}
