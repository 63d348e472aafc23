package io.muster.service.entity.internal.inbox;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Table;
import io.muster.service.internal.Timers;
import io.muster.service.sharding.internal.PartTables;
import java.time.Instant;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The replicated replies to persisted calls. One timer sweeps them all, so that a reply costs no entry of its own. */
public final class Replies {
    /** How long the reply to a call without a key is kept, in milliseconds. */
    public static final long BRIEFLY = 60_000;

    /**
     * Stands for the {@code muster.idempotency.window} of the shard. A repetition must have the same bytes, so a call
     * cannot carry the window of its node. At command level 1 this value means what it says, which is the default.
     */
    public static final long FOR_KEY_WINDOW = BRIEFLY + 86_400_000;

    /** The body of a {@link Kind#DROPPED} reply whose call was withdrawn from a cycle before it began. */
    public static final Bytes WITHDRAWN = Bytes.of(new byte[] {1});

    /** Callers read their replies within moments, so a busy shard need not hold a whole minute of them. */
    private static final int BRIEF_MAX = 8192;

    private static final long SWEEP_GRID = 10_000;
    private static final int PER_SWEEP = 10_000;
    private static final String SWEEP = "replies";

    private final Table<String, Reply> rows;
    private final Timers<String> sweep;
    private final TreeSet<Expiry> brief = new TreeSet<>();
    private final TreeSet<Expiry> keyed = new TreeSet<>();

    /** How a call has ended. */
    public enum Kind {
        RETURNED,
        THREW,
        DROPPED
    }

    /** An encoded result or exception. */
    public record Reply(Kind kind, Bytes body, long until, boolean brief) {}

    private record Expiry(long until, String id) implements Comparable<Expiry> {
        @Override
        public int compareTo(Expiry other) {
            return until != other.until ? Long.compare(until, other.until) : id.compareTo(other.id);
        }
    }

    Replies(PartTables tables) {
        rows = tables.table(
                "replies",
                String.class,
                Reply.class,
                (id, reply) -> 250L + reply.body().size());
        sweep = tables.timers("sweep", String.class);
        rows.index((id, before, after) -> {
            if (before != null) {
                (before.brief() ? brief : keyed).remove(new Expiry(before.until(), id));
            }
            if (after != null) {
                (after.brief() ? brief : keyed).add(new Expiry(after.until(), id));
            }
        });
    }

    @Nullable
    Reply find(String id) {
        return rows.find(id);
    }

    void put(String id, Kind kind, Bytes body, long now, long keep) {
        rows.put(id, new Reply(kind, body, now + keep, keep == BRIEFLY));
        if (brief.size() > BRIEF_MAX) {
            rows.remove(brief.first().id());
        }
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

    /** Keeps the replies to keys until a time, because a recovery extends the windows of their keys. */
    void tick(Instant now, long keyedUntil) {
        if (sweep.takeDue(now, 1).isEmpty()) {
            return;
        }
        sweep(brief, now.toEpochMilli(), 0);
        sweep(keyed, now.toEpochMilli(), keyedUntil);
    }

    private void sweep(SortedSet<Expiry> queue, long now, long notBefore) {
        for (int i = 0;
                i < PER_SWEEP
                        && !queue.isEmpty()
                        && Math.max(notBefore, queue.first().until()) <= now;
                i++) {
            rows.remove(queue.first().id());
        }
        if (!queue.isEmpty()) {
            sweepAfter(Math.max(notBefore, queue.first().until()));
        }
    }
}
