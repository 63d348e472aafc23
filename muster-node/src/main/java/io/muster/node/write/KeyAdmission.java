package io.muster.node.write;

import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.OverloadedException;
import io.muster.apply.ApplyLimits;
import io.muster.apply.Envelope;
import io.muster.apply.IdempotencyKeys;
import io.muster.apply.KeyBudget;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.RefusalCode;
import io.muster.raft.Payload;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a write with a new idempotency key out of the log while there is no room for the key. A stored key always
 * passes. The leader checks this, because a caller's node may lag or hold no replica.
 */
@ConfinedTo("loop")
public final class KeyAdmission {
    /**
     * The weight of the key table from which the leader marks a write as growing, so that its key evicts no other.
     * Unmarked writes evict keys at a slightly higher weight, which leaves room for pending writes.
     */
    public static final long WEIGHT_MAX = ApplyLimits.DEFAULT.keyBytes() - (2 << 20);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final int RECENT_MAX = 1024;

    private final Supplier<IdempotencyKeys> table;
    private final KeyBudget budget;
    private final long weightMax;
    private final LongSupplier clock;
    private final BooleanSupplier caughtUp;
    /** The hashes of the keys admitted last. A follower may answer their writes before this node applies them. */
    private int[] recent = new int[0];

    private int passed;

    /**
     * Creates the check of one group.
     *
     * @param clock returns the time with which the leader stamps entries
     * @param caughtUp returns whether the table has all keys of earlier terms
     */
    public KeyAdmission(
            Supplier<IdempotencyKeys> table,
            KeyBudget budget,
            long weightMax,
            LongSupplier clock,
            BooleanSupplier caughtUp) {
        this.table = table;
        this.budget = budget;
        this.weightMax = weightMax;
        this.clock = clock;
        this.caughtUp = caughtUp;
    }

    /** Returns the exception that refuses a write, or null if the leader may append it. */
    @Nullable
    MusterException refusal(@Nullable CommandId id, Payload envelope) {
        Envelope.Key key = Envelope.keyOf(envelope);
        if (key == null) {
            return null;
        }
        int hash = key.value().hashCode();
        String limit = reachedLimit(key);
        if (limit == null) {
            recent = recent.length == 0 ? new int[RECENT_MAX] : recent;
            recent[Math.floorMod(passed++, RECENT_MAX)] = hash;
            return null;
        }
        if (table.get().contains(key.value()) || Arrays.stream(recent).anyMatch(each -> each == hash)) {
            return null;
        }
        return caughtUp.getAsBoolean()
                ? new OverloadedException(RefusalCode.KEYS_FULL_PHRASE + limit, untilRoom(), id)
                : new NoQuorumException("the new leader has not applied its log yet", RETRY_AFTER, id);
    }

    private Duration untilRoom() {
        long now = clock.getAsLong();
        return budget.isExhausted(now) ? budget.untilRoom(now) : RETRY_AFTER;
    }

    /** Returns whether a write has an idempotency key that the group has stored. */
    boolean isStored(Payload envelope) {
        Envelope.Key key = Envelope.keyOf(envelope);
        return key != null && table.get().contains(key.value());
    }

    /** Like {@link #isStored}, but also true for a key whose write this leader may not have applied yet. */
    boolean isRepetition(Payload envelope) {
        Envelope.Key key = Envelope.keyOf(envelope);
        return key != null
                && (isStored(envelope)
                        || Arrays.stream(recent)
                                .anyMatch(each -> each == key.value().hashCode()));
    }

    private @Nullable String reachedLimit(Envelope.Key key) {
        long now = clock.getAsLong();
        IdempotencyKeys.Usage usage = table.get().usage();
        boolean heavy = usage.weight() >= weightMax;
        boolean evicts = key.max() != Envelope.Key.NO_EVICTION;
        if (budget.isInReserve(table.get(), now)) {
            return null;
        }
        // With key.max() keys, a group replaces its oldest key, so it needs no more of the budget.
        return usage.keys() < key.max() && !(evicts && heavy) && budget.isExhausted(now)
                ? " (muster.idempotency.max-bytes=" + budget.maxBytes()
                        + "; raise it or the heap, or shorten muster.idempotency.window)"
                : null;
    }

    /** Marks an envelope as growing if its key could otherwise displace another before the table is full. */
    void mark(byte[] envelope) {
        IdempotencyKeys.Usage usage = table.get().usage();
        Envelope.Key key = usage.weight() < weightMax ? null : Envelope.keyOf(Payload.wrap(envelope));
        if (key != null && (key.max() == Envelope.Key.NO_EVICTION || !budget.isReached(clock.getAsLong()))) {
            Envelope.markGrowing(envelope);
        }
    }
}
