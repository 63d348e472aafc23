package io.muster.service.internal;

import io.muster.codec.type.Added;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replicated timers, at most one for each key. A {@link TimerDriver} submits a tick when the first is due, and the
 * tick's apply calls {@link #takeDue}. A timer therefore fires once, and never before its log time.
 *
 * @param <K> what a timer is for
 */
public final class Timers<K> {
    /** The most timers that one tick should fire. */
    public static final int PER_TICK = 1000;

    private final Table<K, Due> table;
    private final Counter order;
    private final TreeMap<Due, K> queue =
            new TreeMap<>(Comparator.comparingLong(Due::time).thenComparingLong(Due::order));
    private boolean earlier;
    private @Nullable K coarse;

    /** The notice that the first timer of a group is now earlier than before. */
    public enum Notice {
        EARLIER
    }

    record Due(
            long time,
            long order,
            @Added(level = Levels.TIME_OF_DAY) boolean timeOfDay) {}

    Timers(Table<K, Due> table, Counter order) {
        this.table = table;
        this.order = order;
        table.index((key, before, after) -> {
            if (before != null) {
                queue.remove(before);
            }
            if (after != null) {
                queue.put(after, key);
            }
        });
    }

    /** Sets or moves the timer of a key. The time is rounded up to a millisecond. */
    public void set(K key, Instant time) {
        set(key, time, false);
    }

    /** Like the other {@code set}. A timer for a {@code timeOfDay} moves with the {@link GroupClock}. */
    public void set(K key, Instant time, boolean timeOfDay) {
        Due due = new Due(time.plusNanos(999_999).toEpochMilli(), order.next(), timeOfDay);
        Due old = table.find(key);
        table.put(key, due);
        if (old != null && old.time() <= due.time()) {
            // The driver already wakes for the old time.
            return;
        }
        Due before = queue.lowerKey(due);
        earlier |= before == null || (isFirstCoarse() && before.equals(queue.firstKey()));
    }

    /**
     * Lets the tick for this key's timer wait until the next full second. The stored due time is unchanged, so an
     * earlier tick still fires the timer. Applies to one key at a time.
     */
    public void coarsen(K key) {
        coarse = key;
    }

    /** Returns whether a key has a timer for a time of day. */
    public boolean isTimeOfDay(K key) {
        Due due = table.find(key);
        return due != null && due.timeOfDay();
    }

    void postponeTimesOfDay(long millis) {
        for (K key : keys().stream().filter(this::isTimeOfDay).toList()) {
            Due due = table.require(key);
            table.put(key, new Due(due.time() + Math.min(millis, Long.MAX_VALUE - due.time()), due.order(), true));
        }
    }

    private boolean isFirstCoarse() {
        return queue.firstEntry().getValue().equals(coarse);
    }

    /** Removes the timer of a key, and returns whether there was one. */
    public boolean cancel(K key) {
        return table.remove(key) != null;
    }

    /** Returns when the timer of a key is due. */
    public Optional<Instant> due(K key) {
        return Optional.ofNullable(table.find(key)).map(due -> Instant.ofEpochMilli(due.time()));
    }

    /** Returns whether the timer of a key is set to exactly the epoch millisecond {@code millis}. */
    public boolean isSetTo(K key, long millis) {
        Due due = table.find(key);
        return due != null && due.time() == millis;
    }

    /** Returns when the first timer is due. */
    public Optional<Instant> next() {
        if (!queue.isEmpty() && isFirstCoarse()) {
            long rounded = Math.ceilDiv(queue.firstKey().time(), 1000) * 1000;
            Due second = queue.higherKey(queue.firstKey());
            return Optional.of(Instant.ofEpochMilli(second == null ? rounded : Math.min(rounded, second.time())));
        }
        return queue.isEmpty()
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(queue.firstKey().time()));
    }

    /** Removes and returns at most {@code max} due timers, by time and then in the order in which they were set. */
    public List<K> takeDue(Instant now, int max) {
        List<K> due = new ArrayList<>();
        while (due.size() < max && !queue.isEmpty() && queue.firstKey().time() <= now.toEpochMilli()) {
            K key = queue.firstEntry().getValue();
            table.remove(key);
            due.add(key);
        }
        return due;
    }

    /** Returns a view of the keys whose timers are due, for queries. */
    public Collection<K> dueAt(Instant now) {
        return queue.headMap(new Due(now.toEpochMilli(), Long.MAX_VALUE, false), true)
                .values();
    }

    /** Returns a view of the keys of all timers, for queries. */
    public Collection<K> keys() {
        return queue.values();
    }

    /** Returns the number of timers. */
    public int size() {
        return table.size();
    }

    boolean takeEarlier() {
        boolean was = earlier;
        earlier = false;
        return was;
    }
}
