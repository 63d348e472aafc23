package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.codec.type.Added;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Levels;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import io.muster.service.internal.SizeLimit;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicLong;

/** Compares the size of all collections with {@code muster.collections.max-bytes}. This class is thread-safe. */
final class DataSpace {
    private final ServiceGroup<DataCommand, DataReply> group;
    private final DataTable table;
    private final SizeLimit limit;
    private final ServiceQuery<Boolean, Usage> usage;

    /** On a client, the size of all collections that the leader last reported, plus the growth admitted since. */
    private final AtomicLong estimate = new AtomicLong();

    private volatile long estimateUntil;

    /** On a client, the limit that the leader's heap budget last left, or 0. */
    private volatile long lowered;

    /** The size of all collections. {@code lowered} is their limit if the heap budget has lowered it, or else 0. */
    record Usage(
            long bytes,
            boolean anyExpired,
            @Added(level = Levels.ONE_BUDGET) long lowered) {}

    DataSpace(ServiceGroup<DataCommand, DataReply> group, DataTable table, SizeLimit limit) {
        this.group = group;
        this.table = table;
        this.limit = limit;
        this.estimateUntil = group.host().nanoTime();
        group.serveStoredReplies();
        this.usage = ServiceQuery.declare(
                group,
                "space",
                Boolean.class,
                Usage.class,
                _ -> new Usage(
                        table.bytes(),
                        table.anyExpired(LogClock.now(group.host())),
                        limit.maxBytes() < limit.ceiling() ? limit.maxBytes() : 0));
    }

    /**
     * Returns whether the collections may grow by {@code growth} bytes. A client reuses the size that the leader has
     * reported for one second, as long as that size leaves enough room.
     */
    boolean fits(long growth) {

        if (!group.onClient()) {
            return table.bytes() + growth <= maxBytes();
        }
        if (estimate.get() + growth > maxBytes()
                || !Waits.left(group.host(), estimateUntil).isPositive()) {
            usage.peek(true).ifPresent(now -> {
                estimate.set(now.bytes());
                lowered = now.lowered();
                estimateUntil = Waits.deadline(group.host(), Driver.IDLE);
            });
        }
        long maxBytes = maxBytes();
        return estimate.getAndUpdate(bytes -> bytes + growth <= maxBytes ? bytes + growth : bytes) + growth <= maxBytes;
    }

    /**
     * Throws unless the collections may grow by {@code growth} bytes. If they are full, first removes expired entries.
     */
    void admit(long growth) {
        if (growth <= 0 || fits(growth)) {
            return;
        }
        if (usage.get(Consistency.LOCAL, true).anyExpired() && sweep()) {
            // This linearizable read waits until the local replica has applied the removal.
            usage.get(true);
        }
        if (!fits(growth)) {
            throw limit.refusal(maxBytes());
        }
    }

    /** Writes a command that removes expired entries, and returns whether the write succeeded. */
    boolean sweep() {
        try {
            group.call(new DataCommand.Tick());
            return true;
        } catch (MusterException e) {
            Driver.LOG.log(Level.DEBUG, () -> "expired entries were not removed: " + e.getMessage());
            return false;
        }
    }

    private long maxBytes() {
        long known = lowered;
        return known > 0 ? Math.min(known, limit.ceiling()) : limit.maxBytes();
    }
}
