package io.muster.node.write;

import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.apply.keys.IdempotencyKeys;
import io.muster.apply.keys.KeyBudget;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.RefusalCode;
import io.muster.raft.Payload;
import io.muster.status.RefusalKind;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a write with a new idempotency key out of the log while there is no room for the key. A stored key always
 * passes. At the limit, it makes old results shrink to receipts. The leader does this, because a caller's node may lag
 * or hold no replica.
 */
@ConfinedTo("loop")
public final class KeyAdmission {
    /**
     * The weight of the key table from which the leader marks a write with a maximum number of keys as growing.
     * Unmarked writes evict keys at a slightly higher weight, which leaves room for pending writes.
     */
    public static final long WEIGHT_MAX = ApplyLimits.DEFAULT.keyBytes() - (2 << 20);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final int RECENT_MAX = 1024;

    /** The part of a table that one {@link #shrinking} visits. */
    private static final int SHRINKING_PART = 64;

    /** The most weight of one {@link #shrinking}, about 10,000 small results, because later entries wait for it. */
    private static final long SHRINKING_WEIGHT_MAX = 4 << 20;

    private static final long SHRINKING_PAUSE_MILLIS = 1000;

    private final Supplier<IdempotencyKeys> table;
    private final KeyBudget budget;
    private final long weightMax;
    private final LongSupplier clock;
    private final BooleanSupplier caughtUp;
    /** The hashes of the keys admitted last. A follower may answer their writes before this node applies them. */
    private int[] recent = new int[0];

    private int passed;
    private long shrunkAt;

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

    private static boolean shrinks(Envelope.Key key) {
        return key.max() == Envelope.Key.NO_EVICTION;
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
                ? RefusalKind.STORED.overload(RefusalCode.KEYS_FULL_PHRASE + limit, untilRoom(key), id)
                : new NoQuorumException("the new leader has not applied its log yet", RETRY_AFTER, id);
    }

    private Duration untilRoom(Envelope.Key key) {
        long now = clock.getAsLong();
        return budget.isExhausted(now) ? budget.untilRoom(now, shrinks(key)) : RETRY_AFTER;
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
        if (budget.isExhausted(now) && !budget.isFull(now) && shrinks(key)) {
            return null;
        }
        // With key.max() keys, a group replaces its oldest key, so it needs no more of the budget.
        return usage.keys() < key.max() && !(evicts && heavy) && budget.isExhausted(now)
                ? " (muster.idempotency.max-bytes=" + budget.maxBytes()
                        + "; raise it or the heap, or shorten muster.idempotency.window)"
                : null;
    }

    /**
     * Marks whether the key of an envelope may displace another. If {@code receipts} allows it, also marks whether its
     * result may shrink later, and whether it makes old results shrink.
     */
    void mark(byte[] envelope, BooleanSupplier receipts) {
        Envelope.Key key = Envelope.keyOf(Payload.wrap(envelope));
        if (key == null) {
            return;
        }
        IdempotencyKeys.Usage usage = table.get().usage();
        long now = clock.getAsLong();
        if (key.max() == Envelope.Key.NO_EVICTION || (usage.weight() >= weightMax && !budget.isReached(now))) {
            Envelope.markGrowing(envelope);
        }
        if (Envelope.needsResult(envelope) && receipts.getAsBoolean()) {
            Envelope.markPinned(envelope);
        }
        if (usage.hasOldResult(now, key.windowMillis())
                && budget.shrinks(now)
                && shrinks(key)
                && receipts.getAsBoolean()) {
            Envelope.markShrinking(envelope);
        }
    }

    /**
     * Returns a SESSION envelope that makes old results shrink, or null if none should. All groups share the budget, so
     * one without writes must make room too.
     */
    byte @Nullable [] shrinking() {
        if (!budget.mayShrink()) {
            return null;
        }
        IdempotencyKeys.Usage usage = table.get().usage();
        long now = clock.getAsLong();
        if (Math.abs(now - shrunkAt) < SHRINKING_PAUSE_MILLIS
                || !usage.hasOldResult(now, budget.window())
                || !caughtUp.getAsBoolean()
                || !budget.shrinks(now)) {
            return null;
        }
        shrunkAt = now;
        return Envelope.shrinking(Math.min(usage.weight() / SHRINKING_PART, SHRINKING_WEIGHT_MAX), budget.window());
    }
}
