package io.muster.service.lock.internal;

import io.muster.ApplyContext;
import io.muster.service.internal.Table;
import io.muster.service.internal.Tables;
import io.muster.service.internal.Timers;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.RateCommand;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicated reservations of the rate limiters. Reservations are made in the order of time, so only those within
 * one period of the last can delay the next, however many callers wait. Times are milliseconds of log time.
 */
public final class RateTable {
    /** The most limiters in use at a time. */
    static final int NAMES_MAX = 100_000;

    /** Reservations in the same fraction of a period share a batch, which bounds the size of a row. */
    private static final int BATCHES_PER_PERIOD = 50;

    /** The largest lead of a new leader's clock that cannot free permits early. */
    private static final long CLOCK_LEAD_MAX = 30_000;

    private final Table<String, Window> windows;
    private final Timers<String> idle;

    /** Permits that count as reserved at the time of the last of them. */
    record Batch(long time, int permits) {}

    /** The batches of a limiter, oldest first, with the term and the time of the entry that wrote them. */
    record Window(long period, long term, long written, List<Batch> batches) {
        long last() {
            return batches.getLast().time();
        }

        /** The time since the last write does not count under a new leader, whose clock may be ahead. */
        Window seenBy(ApplyContext context) {
            if (context.term() == term) {
                return this;
            }
            long now = context.time().toEpochMilli();
            long shift = Math.min(now - written, CLOCK_LEAD_MAX);
            return new Window(
                    period,
                    context.term(),
                    now,
                    batches.stream()
                            .map(batch -> new Batch(batch.time() + shift, batch.permits()))
                            .toList());
        }
    }

    /** Declares the tables. */
    public RateTable(Tables tables) {
        this.windows = tables.table("rate-windows", String.class, Window.class);
        this.idle = tables.timers("rate-idle", String.class);
    }

    /** Applies a reservation. The reply is {@code Busy} if the table is full. */
    public CoordinationReply reserve(RateCommand.Reserve command, ApplyContext context) {
        long now = context.time().toEpochMilli();
        long period = command.periodMillis();
        Window window = current(command.name(), context);
        if (window == null && windows.size() >= NAMES_MAX) {
            return new CoordinationReply.Busy();
        } else if (window != null && window.period() != period) {
            return new CoordinationReply.OtherPeriod(window.period());
        }
        ArrayDeque<Batch> batches = new ArrayDeque<>(window == null ? List.of() : window.batches());
        long time = window == null ? now : Math.max(now, window.last());
        long used = batches.stream().mapToLong(Batch::permits).sum() + command.permits();
        while (!batches.isEmpty()
                && (used > command.limit() || batches.getFirst().time() + period <= time)) {
            Batch oldest = batches.removeFirst();
            used -= oldest.permits();
            time = Math.max(time, oldest.time() + period);
        }
        if (time - now > command.waitMillis()) {
            return new CoordinationReply.Permits(false, time - now);
        }
        long width = Math.ceilDiv(period, BATCHES_PER_PERIOD);
        boolean joins = !batches.isEmpty() && batches.getLast().time() / width == time / width;
        int earlier = joins ? batches.removeLast().permits() : 0;
        batches.add(new Batch(time, earlier + command.permits()));
        store(command.name(), new Window(period, context.term(), now, List.copyOf(batches)));
        return new CoordinationReply.Permits(true, time - now);
    }

    /** Removes the limiters that have had no reservation for a period. */
    public void removeIdle(ApplyContext context) {
        idle.takeDue(context.time(), Timers.PER_TICK).forEach(name -> current(name, context));
    }

    /** Brings a row up to the term and the time of an entry, and returns it or null. */
    private @Nullable Window current(String name, ApplyContext context) {
        Window stored = windows.find(name);
        if (stored == null) {
            return null;
        }
        Window window = stored.seenBy(context);
        if (window.last() + window.period() <= context.time().toEpochMilli()) {
            windows.remove(name);
            idle.cancel(name);
            return null;
        }
        if (window.term() != stored.term()) {
            store(name, window);
        }
        return window;
    }

    private void store(String name, Window window) {
        windows.put(name, window);
        idle.set(name, Instant.ofEpochMilli(window.last() + window.period()));
    }
}
