package io.muster.service.lock.internal;

import io.muster.ApplyContext;
import io.muster.codec.type.Added;
import io.muster.config.CountLimits;
import io.muster.config.CountLimits.Limit;
import io.muster.heap.HeapBudget;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Levels;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Table;
import io.muster.service.internal.Tables;
import io.muster.service.internal.Timers;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.RateCommand;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The replicated reservations of the rate limiters. Reservations are made in the order of time, so only those within
 * one period of the last can delay the next, however many callers wait. Times are milliseconds of log time.
 *
 * <p>A limiter has one window for each period that its callers use. A caller is held to the window of its own period,
 * and its permits count in all of them.
 */
public final class RateTable {
    /** The least size of the table, which holds the limiters in use apart from those in the reserve. */
    static final int SIZE_MIN = 100_000;

    /** The heap for each limiter of the table. It is several times what one takes, so most of the heap stays free. */
    private static final int HEAP_PER_LIMITER = 2048;

    /**
     * The further limiters that each rate may have. The limiters of one purpose, such as those of all users, share a
     * rate. They thus cannot keep a limiter with another rate out.
     */
    private static final int RESERVE_OF_RATE = 1000;

    private static final int RESERVE_MAX = 20 * RESERVE_OF_RATE;

    /**
     * The number of time slices of a period. The reservations of a slice share a batch, which bounds the size of a row.
     */
    private static final int BATCHES_PER_PERIOD = 50;

    /** How far a new leader's clock may be ahead, in milliseconds, without freeing permits early. */
    private static final long CLOCK_LEAD_MAX = 30_000;

    /** The most periods of one limiter in use at a time. */
    static final Limit PERIODS = new Limit("periods of a rate limiter", 8, true, "use another name for each period");

    /** Separates the name from the period in the key of a limiter's additional window. No name contains it. */
    private static final String SEPARATOR = "\n";

    private final TreeSet<String> further = new TreeSet<>();
    private final Table<String, Window> windows;
    private final Timers<String> idle;
    private final Table<String, Share> reserve;
    private final Map<Share, Integer> reserveByRate = new HashMap<>();

    /** The rate in whose reserve a window counts. */
    record Share(int limit, long period) {}

    /** Several permits that all count as reserved at {@code time}, the time of the latest one. */
    record Batch(long time, int permits) {}

    /**
     * The batches of a limiter, oldest first, with the term and the time of the entry that wrote them. {@code
     * unusedFor} is the time from the last reservation with this period to the last batch.
     */
    record Window(
            long period,
            long term,
            long written,
            List<Batch> batches,
            @Added(level = Levels.RATE_PERIODS) long unusedFor) {
        long last() {
            return batches.getLast().time();
        }

        /** Returns the time at which the window is removed. Permits reserved with other periods do not delay it. */
        long end() {
            return last() - unusedFor + period;
        }

        /** Returns a copy of this window that also counts permits that were reserved with another period. */
        Window counting(int permits, long now) {
            long time = Math.max(now, last());
            ArrayDeque<Batch> next = new ArrayDeque<>(batches);
            next.removeIf(batch -> batch.time() + period <= time);
            append(next, new Batch(time, permits), period);
            return new Window(period, term, now, List.copyOf(next), unusedFor + time - last());
        }

        /**
         * Returns this window for the term of an entry. In a new term, the batches are shifted so that the time since
         * the last write does not count, because the new leader's clock may be ahead.
         */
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
                            .toList(),
                    unusedFor);
        }
    }

    /** Declares the tables. */
    public RateTable(Tables tables) {
        this.windows = tables.table("rate-windows", String.class, Window.class);
        this.idle = tables.timers("rate-idle", String.class);
        this.reserve = tables.table("rate-reserve", String.class, Share.class);
        reserve.index((_, before, after) -> reserveByRate.merge(
                Objects.requireNonNull(after == null ? before : after),
                after == null ? -1 : 1,
                (count, change) -> count + change == 0 ? null : count + change));
        windows.index((key, _, after) -> {
            if (after == null) {
                further.remove(key);
            } else if (key.contains(SEPARATOR)) {
                further.add(key);
            }
        });
    }

    /** Returns the size of the table that a member's heap allows. */
    static int sizeFor(HeapBudget budget) {
        return Math.clamp(budget.heap() / HEAP_PER_LIMITER, SIZE_MIN, Integer.MAX_VALUE - RESERVE_MAX);
    }

    /** Reports the counts of this table, which {@code group} holds. */
    public void watch(ServiceGroup<?, ?> group) {
        CountLimits limits = NodeInternals.of(group.node()).limits();
        String remedy = "use fewer names or shorter periods, or raise the heap";
        limits.watch(
                new Limit(
                        "rate limiters", sizeFor(NodeInternals.of(group.node()).heap()), true, remedy),
                () -> group.local(windows::size));
        limits.watchEach(
                PERIODS,
                () -> group.local(() -> further.stream()
                        .collect(Collectors.toMap(
                                key -> key.substring(0, key.indexOf(SEPARATOR)), _ -> 2, (count, _) -> count + 1))));
    }

    /**
     * Applies a reservation, and creates a window for its period if the limiter has none. The reply is {@code Busy}
     * if the table is full, and {@code OtherPeriod} if the limiter may not get another window.
     */
    public CoordinationReply apply(RateCommand rate, ApplyContext context) {
        RateCommand.Reserve command = switch (rate) {
            case RateCommand.Reserve plain -> plain;
            case RateCommand.AddPeriod add -> add.reserve();
            case RateCommand.BeyondTable beyond -> beyond.reserve();
        };
        long now = context.time().toEpochMilli();
        SortedMap<String, Window> others = windowsOf(command.name(), context);
        for (String key : others.keySet()) {
            if (windows.require(key).period() == command.periodMillis()) {
                Window own = others.remove(key);
                return reserve(command, key, own.batches(), others, context);
            }
        }
        Window longest = others.values().stream()
                .max(Comparator.comparingLong(Window::period))
                .orElse(null);
        if (longest != null && (rate instanceof RateCommand.Reserve || others.size() >= PERIODS.max())) {
            return new CoordinationReply.OtherPeriod(longest.period());
        }
        Share share = new Share(command.limit(), command.periodMillis());
        int size = rate instanceof RateCommand.BeyondTable beyond ? beyond.tableSize() : SIZE_MIN;
        boolean full = windows.size() - reserve.size() >= size;
        if (full && !(rate instanceof RateCommand.BeyondTable && hasReserve(share))) {
            return new CoordinationReply.Busy();
        }
        // Permits that are reserved for later count as used now, so that their waiters do not block the new period.
        List<Batch> inherited = (longest == null ? List.<Batch>of() : longest.batches())
                .stream()
                        .map(batch -> new Batch(Math.min(now, batch.time()), batch.permits()))
                        .toList();
        String key = longest == null ? command.name() : command.name() + SEPARATOR + command.periodMillis();
        CoordinationReply reply = reserve(command, key, inherited, others, context);
        if (full && windows.find(key) != null) {
            reserve.put(key, share);
        }
        return reply;
    }

    private boolean hasReserve(Share share) {
        return reserveByRate.getOrDefault(share, 0) < RESERVE_OF_RATE && reserve.size() < RESERVE_MAX;
    }

    private CoordinationReply reserve(
            RateCommand.Reserve command,
            String key,
            List<Batch> reserved,
            Map<String, Window> others,
            ApplyContext context) {
        long now = context.time().toEpochMilli();
        long period = command.periodMillis();
        ArrayDeque<Batch> batches = new ArrayDeque<>(reserved);
        long time = batches.isEmpty() ? now : Math.max(now, batches.getLast().time());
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
        append(batches, new Batch(time, command.permits()), period);
        store(key, new Window(period, context.term(), now, List.copyOf(batches), 0));
        others.forEach((other, window) -> store(other, window.counting(command.permits(), now)));
        return new CoordinationReply.Permits(true, time - now);
    }

    private static void append(ArrayDeque<Batch> batches, Batch batch, long period) {
        long width = Math.ceilDiv(period, BATCHES_PER_PERIOD);
        boolean joins = !batches.isEmpty() && batches.getLast().time() / width == batch.time() / width;
        long earlier = joins ? batches.removeLast().permits() : 0;
        batches.add(new Batch(batch.time(), (int) Math.min(Integer.MAX_VALUE, earlier + batch.permits())));
    }

    /** Returns the windows of a limiter that are in use, by their keys. */
    private SortedMap<String, Window> windowsOf(String name, ApplyContext context) {
        List<String> keys = new ArrayList<>(further.subSet(name + SEPARATOR, name + SEPARATOR + Character.MAX_VALUE));
        keys.add(name);
        SortedMap<String, Window> found = new TreeMap<>();
        for (String key : keys) {
            Window window = current(key, context);
            if (window != null) {
                found.put(key, window);
            }
        }
        return found;
    }

    /** Removes the limiters that have had no reservation for a period. */
    public void removeIdle(ApplyContext context) {
        idle.takeDue(context.time(), Timers.PER_TICK).forEach(name -> current(name, context));
    }

    /** Updates a window to the term and time of an entry, and returns it, or null if it is absent or has expired. */
    private @Nullable Window current(String name, ApplyContext context) {
        Window stored = windows.find(name);
        if (stored == null) {
            return null;
        }
        Window window = stored.seenBy(context);
        if (window.end() <= context.time().toEpochMilli()) {
            windows.remove(name);
            reserve.remove(name);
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
        idle.set(name, Instant.ofEpochMilli(window.end()));
    }
}
