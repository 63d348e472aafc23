package io.muster.service.entity.internal.inbox;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Timers;
import io.muster.service.sharding.internal.Expiring;
import io.muster.service.sharding.internal.PartTables;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The replicated replies to persisted calls. One timer removes all expired replies, so a reply needs no timer of its
 * own.
 */
public final class Replies {
    /** How long the reply to a call without a key is kept, in milliseconds. */
    public static final long BRIEFLY = 60_000;

    /**
     * The value of {@code keepReply} that stands for the shard's {@code muster.idempotency.window}. A call cannot carry
     * the window of its own node, because a repetition from any node must have the same bytes. At command level 1 the
     * value is taken literally, as milliseconds, and matches the default window.
     */
    public static final long FOR_KEY_WINDOW = BRIEFLY + 86_400_000;

    /** The body of a {@link Kind#DROPPED} reply whose call was withdrawn from a cycle before it began. */
    public static final Bytes WITHDRAWN = Bytes.of(new byte[] {1});

    /**
     * The most replies to calls without a key that a shard keeps. Callers read their replies within moments, so a busy
     * shard need not keep them for the whole minute.
     */
    private static final int BRIEF_MAX = 8192;

    private static final long SWEEP_GRID = 10_000;
    private static final int PER_SWEEP = 10_000;
    private static final String SWEEP = "replies";

    private final ReplyRows rows = new ReplyRows();
    private final Timers<String> sweep;
    private final PartTables tables;

    /** How a call has ended. */
    public enum Kind {
        RETURNED,
        THREW,
        DROPPED
    }

    /**
     * An encoded result or exception, kept until the log time {@code until}. It is {@code brief} if its call had no
     * idempotency key.
     */
    public record Reply(Kind kind, Bytes body, long until, boolean brief) {}

    Replies(PartTables tables) {
        this.tables = tables;
        tables.add("replies", rows, () -> rows.weight(tables.level()));
        sweep = tables.timers("sweep", String.class);
    }

    @Nullable
    Reply find(String id) {
        return rows.find(id);
    }

    void put(String id, Kind kind, Bytes body, long now, long keep) {
        rows.put(id, new Reply(kind, body, now + keep, keep == BRIEFLY));
        rows.limitBrief(BRIEF_MAX);
        sweepAfter(now + keep);
    }

    void remove(String id) {
        rows.remove(id);
    }

    private void sweepAfter(long until) {
        Instant time = Instant.ofEpochMilli(Math.ceilDiv(until, SWEEP_GRID) * SWEEP_GRID);
        if (sweep.due(SWEEP).filter(due -> !due.isAfter(time)).isEmpty()) {
            sweep.set(SWEEP, time);
        }
    }

    /**
     * Removes expired replies if a sweep is due. Replies to calls with a key stay at least until {@code keyedUntil},
     * because a recovery extends the windows of their keys.
     */
    void tick(Instant now, long keyedUntil) {
        if (sweep.takeDue(now, 1).isEmpty()) {
            return;
        }
        sweep(true, now.toEpochMilli(), 0);
        sweep(false, now.toEpochMilli(), keyedUntil);
    }

    private void sweep(boolean brief, long now, long notBefore) {
        ReplyRows.Row first = rows.first(brief);
        for (int i = 0; i < PER_SWEEP && first != null && Math.max(notBefore, first.until()) <= now; i++) {
            rows.remove(first.id());
            first = rows.first(brief);
        }
        if (first != null) {
            sweepAfter(Math.max(notBefore, first.until()));
        }
    }

    long keyedBytes() {
        return rows.keyedWeight(tables.level());
    }

    /** Returns the brief replies or the keyed ones, with the times of the sweeps that remove them. */
    Expiring expiring(boolean brief) {
        long next = sweep.due(SWEEP).map(Instant::toEpochMilli).orElse(0L);
        return new Expiring(
                brief ? rows.weight(tables.level()) - keyedBytes() : keyedBytes(),
                false,
                () -> rows.expiries(brief, tables.level())
                        .map(step -> new Expiring.Step(
                                Math.max(next, Math.ceilDiv(step.time(), SWEEP_GRID) * SWEEP_GRID), step.bytes())));
    }
}
