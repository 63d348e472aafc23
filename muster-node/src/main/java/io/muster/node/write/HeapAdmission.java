package io.muster.node.write;

import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.MalformedEnvelopeException;
import io.muster.apply.handler.HandlerTraits;
import io.muster.duty.ConfinedTo;
import io.muster.heap.HeapBudget;
import io.muster.heap.HeapUsage;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import io.muster.status.RefusalKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a write out of the log if the heap has no room for what it may store. The services check their own data, so in
 * their groups only an idempotency key counts.
 *
 * <p>No analysis can tell a small write that deletes by storing a tombstone from one that adds an entry. Small writes
 * therefore go on in a critical heap, at a rate that the next measurement can follow.
 */
@ConfinedTo("loop")
public final class HeapAdmission {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /** The beginning of the key of an operator's call, which may be the only way to delete. */
    private static final String OPERATORS_KEY = "muster-admin/";

    /** The heap for each small write a second. At that rate, the idempotency keys of a day take a few percent. */
    private static final long HEAP_FOR_A_WRITE = 8 << 20;

    /** The time for which an unused rate is saved up. */
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(32);

    private final String group;
    private final CommandHandler handler;
    private final HeapBudget budget;
    private final LongSupplier nanoTime;

    /** The time until which each command has used its rate. Each has its own, so that additions block no deletion. */
    private final Map<Integer, Long> usedUntil = new HashMap<>();

    /** Creates the check of one group. */
    public HeapAdmission(String group, CommandHandler handler, HeapBudget budget, LongSupplier nanoTime) {
        this.group = group;
        this.handler = handler;
        this.budget = budget;
        this.nanoTime = nanoTime;
    }

    /** Returns the exception that refuses a write, or null if the leader may append it. */
    @Nullable
    MusterException refusal(@Nullable CommandId id, Payload envelope) {
        HeapUsage usage = budget.usage(group);
        if (usage == null || (!usage.isFull() && usage.bound() < usage.at(HeapUsage.DOUBTFUL))) {
            return null;
        }
        List<byte[]> commands;
        try {
            commands = Envelope.commands(envelope.toArray());
        } catch (MalformedEnvelopeException rejectedWhenProposed) {
            return null;
        }
        Envelope.Key key = Envelope.keyOf(envelope);
        boolean beans = HeapBudget.holdsBeans(group);
        if (!beans && envelope.size() > HeapBudget.SMALL_WRITE_BYTES && usage.isDoubtful()) {
            return beingMeasured(id);
        }
        boolean stores =
                beans && !commands.stream().allMatch(HandlerTraits.of(handler).work()::storesNothing);
        if (!stores && key == null) {
            return null;
        }
        boolean small = !stores
                || (commands.stream().mapToLong(command -> command.length).sum() <= HeapBudget.SMALL_WRITE_BYTES
                        && commands.stream().noneMatch(HandlerTraits.of(handler).past()::isImport));
        boolean accepted = Envelope.isAccepted(envelope);
        int mark = accepted ? HeapUsage.RESERVE_END : small ? HeapUsage.CRITICAL : HeapUsage.DOUBTFUL;
        if (usage.bound() < usage.at(mark) && (small || accepted || !usage.isFull())) {
            return null;
        }
        if (!usage.isFull()) {
            return beingMeasured(id);
        }
        boolean inReserve = !stores
                || (key != null && key.value().startsWith(OPERATORS_KEY))
                || usage.occupied() < usage.at(HeapUsage.RESERVE_END);
        return small && inReserve && takeRate(commands, usage.heap())
                ? null
                : RefusalKind.HEAP.overload(
                        HeapBudget.FULL_PHRASE + " (" + usage.share() + "; remove data, or raise the heap)",
                        RETRY_AFTER,
                        id);
    }

    /** Returns a refusal after which the caller's node sends the write again, until its deadline. */
    private static MusterException beingMeasured(@Nullable CommandId id) {
        return RefusalKind.HEAP.mark(
                new NotReadyException(Phase.RUNNING, HeapBudget.FULL_PHRASE + " is being measured", id));
    }

    private boolean takeRate(List<byte[]> commands, long heap) {
        int number = commands.isEmpty() ? 0 : handler.number(commands.getFirst());
        // The map is bounded by the commands of this build.
        int kind = handler.commands().contains(number) ? number : 0;
        long now = nanoTime.getAsLong();
        long saved = Math.min(BURST_NANOS, now - usedUntil.getOrDefault(kind, now - BURST_NANOS));
        if (saved <= 0) {
            return false;
        }
        usedUntil.put(kind, now - saved + TimeUnit.SECONDS.toNanos(1) * HEAP_FOR_A_WRITE / heap);
        return true;
    }
}
