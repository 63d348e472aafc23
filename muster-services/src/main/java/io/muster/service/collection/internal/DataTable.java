package io.muster.service.collection.internal;

import io.muster.ApplyContext;
import io.muster.codec.type.Added;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Counter;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Recoveries;
import io.muster.service.internal.Table;
import io.muster.service.internal.Tables;
import io.muster.service.internal.Timers;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entries of all collections, and the indexes and totals derived from them. An empty collection has no rows. */
final class DataTable {
    private static final int CLEARED_MAX = 100;

    /** An estimate of the heap that an entry needs beside its key and value. */
    static final int ENTRY_OVERHEAD = 256;

    private static final int OPENINGS_MAX = 1000;

    private final Table<String, Header> headers;
    private final Table<EntryId, Row> rows;
    private final Timers<EntryId> expiry;

    /** Local to this replica: the collections for which it has logged a cleared time to live. */
    private final Set<String> cleared = new HashSet<>();

    private final Timers<EntryId> redelivery;
    private final Counter lastEmptied;
    private final Recoveries recoveries;
    private final Removals removals;
    private final Map<String, Content> contents = new ConcurrentHashMap<>();
    /**
     * The number of watchers of each collection on this replica. Changes of unwatched collections publish no notice.
     */
    private final Map<String, Integer> watched = new ConcurrentHashMap<>();

    /** The latches that opened most recently, each with the version at which it opened. Local to this replica. */
    private final LinkedHashMap<String, Long> openings = new LinkedHashMap<>();

    private final AtomicLong bytes = new AtomicLong();

    /**
     * The type of a collection, and the version of its last removal. It is written only for the first entry and for
     * removals, so that a put changes only one row.
     */
    record Header(String type, long lastRemoval) {}

    record EntryId(String name, Bytes key) {}

    /**
     * A stored entry. {@code arrival} is its sequence number in a queue or barrier, and otherwise 0. {@code deliveries}
     * is how often it was taken from a queue of {@link QueueRows}, and otherwise 0.
     */
    record Row(
            Bytes value,
            long version,
            long priority,
            long arrival,
            @Added(level = Levels.QUEUES_AND_LATCHES) int deliveries) {
        Row(Bytes value, long version, long priority, long arrival) {
            this(value, version, priority, arrival, 0);
        }

        boolean taken() {
            return deliveries > 0 && priority != QueueRows.AVAILABLE;
        }
    }

    /** The totals of one collection. */
    record Usage(int entries, long bytes, int taken) {
        static final Usage NONE = new Usage(0, 0, 0);

        Usage plus(int sign, Bytes key, @Nullable Row row) {
            return row == null
                    ? this
                    : new Usage(entries + sign, bytes + sign * weight(key, row), taken + (row.taken() ? sign : 0));
        }
    }

    /** A position in the order of eviction. */
    private record Age(long version, Bytes key) {
        static final Comparator<Age> OLDEST_FIRST =
                Comparator.comparingLong(Age::version).thenComparing(Age::key);
    }

    /** The notice that an entry was put or removed. For a removal, {@code value} is the old value. */
    record Changed(String name, Bytes key, Bytes value, boolean removed, boolean expired, long version) {}

    /** A position in a queue. */
    record Rank(long priority, long arrival) implements Comparable<Rank> {
        @Override
        public int compareTo(Rank other) {
            int order = Long.compare(priority, other.priority);
            return order != 0 ? order : Long.compare(arrival, other.arrival);
        }
    }

    private static final class Content {
        final NavigableSet<Bytes> keys = new TreeSet<>();
        final NavigableMap<Rank, Bytes> ranks = new TreeMap<>();
        long lastPut;
        volatile Usage usage = Usage.NONE;

        /** The entries in the order of eviction. Built at the first eviction, so that other maps do not pay for it. */
        @Nullable
        NavigableSet<Age> ages;
    }

    DataTable(Tables tables) {
        headers = tables.table("collections", String.class, Header.class);
        rows = tables.table("entries", EntryId.class, Row.class);
        expiry = tables.timers("expiry", EntryId.class);
        redelivery = tables.timers("redelivery", EntryId.class);
        lastEmptied = tables.counter("emptied");
        recoveries = new Recoveries(tables);
        removals = new Removals(tables);
        rows.index(this::index);
    }

    private void index(EntryId id, @Nullable Row before, @Nullable Row after) {
        Content content = contents.computeIfAbsent(id.name(), _ -> new Content());
        bytes.addAndGet(weight(id.key(), after) - weight(id.key(), before));
        Usage without = content.usage.plus(-1, id.key(), before);
        content.usage = without.plus(1, id.key(), after);
        if (before != null && content.ages != null) {
            content.ages.remove(new Age(before.version(), id.key()));
        }
        if (before != null && before.arrival() > 0) {
            content.ranks.remove(new Rank(before.priority(), before.arrival()));
        }
        if (after == null) {
            content.keys.remove(id.key());
            if (content.keys.isEmpty()) {
                contents.remove(id.name());
            }
            return;
        }
        content.lastPut = Math.max(content.lastPut, after.version());
        if (before == null) {
            content.keys.add(id.key());
        }
        if (content.ages != null) {
            content.ages.add(new Age(after.version(), id.key()));
        }
        if (after.arrival() > 0) {
            content.ranks.put(new Rank(after.priority(), after.arrival()), id.key());
        }
    }

    static long weight(Bytes key, @Nullable Row row) {
        return row == null
                ? 0
                : (long) ENTRY_OVERHEAD + key.size() + row.value().size();
    }

    /** Returns the estimated size of all collections. Any thread may call it. */
    long bytes() {
        return bytes.get();
    }

    /** Returns the totals of a collection. Any thread may call this method. */
    Usage usage(String name) {
        Content content = contents.get(name);
        return content == null ? Usage.NONE : content.usage;
    }

    Removals removals() {
        return removals;
    }

    /** Returns the times at which taken elements return to their queues. */
    Timers<EntryId> redelivery() {
        return redelivery;
    }

    /** Returns the names of the collections that have entries, in order. */
    List<String> names() {
        return contents.keySet().stream().sorted().toList();
    }

    /** Returns the stored type of a collection, or null if it is empty. */
    @Nullable
    String type(String name) {
        Header header = headers.find(name);
        return header == null ? null : header.type();
    }

    /** Returns the log time in epoch milliseconds at which an entry expires, or 0. */
    long deadline(String name, Bytes key) {
        return expiry.size() == 0
                ? 0
                : expiry.due(new EntryId(name, key)).map(Instant::toEpochMilli).orElse(0L);
    }

    void watch(String name, int change) {
        watched.merge(name, change, (count, more) -> count + more == 0 ? null : count + more);
    }

    /**
     * Records that a latch has opened, so that a waiting client learns this even if another waiter deletes the latch.
     */
    void noteOpening(String name, ApplyContext context) {
        openings.putLast(name, versionOf(context.index()));
        if (openings.size() > OPENINGS_MAX) {
            openings.pollFirstEntry();
        }
    }

    /** Returns the version at which this replica last saw a latch open, or 0. */
    long lastOpening(String name) {
        return openings.getOrDefault(name, 0L);
    }

    /** Returns the stored type of a collection if it is not the given one, and otherwise null. */
    @Nullable
    String otherType(String name, String type) {
        Header header = headers.find(name);
        return header == null || header.type().equals(type) ? null : header.type();
    }

    /** Returns the version of the changes at a log index. After a recovery, indexes may repeat, but versions do not. */
    long versionOf(long index) {
        return recoveries.floor() + index;
    }

    long version(String name) {
        Content content = contents.get(name);
        return content == null
                ? lastEmptied.value()
                : Math.max(content.lastPut, headers.require(name).lastRemoval());
    }

    @Nullable
    Row find(String name, Bytes key) {
        return rows.find(new EntryId(name, key));
    }

    Row require(String name, Bytes key) {
        return rows.require(new EntryId(name, key));
    }

    NavigableSet<Bytes> keys(String name) {
        Content content = contents.get(name);
        return content == null ? Collections.emptyNavigableSet() : content.keys;
    }

    Stream<Bytes> keysWithPrefix(String name, Bytes prefix) {
        int length = prefix.size();
        return PageIterator.lazily(keys(name).tailSet(prefix, true))
                .takeWhile(key ->
                        key.size() >= length && Arrays.equals(key.array(), 0, length, prefix.array(), 0, length));
    }

    NavigableMap<Rank, Bytes> ranks(String name) {
        Content content = contents.get(name);
        return content == null ? Collections.emptyNavigableMap() : content.ranks;
    }

    @Nullable
    Row put(DataCommand.Typed command, Bytes key, Row row, ApplyContext context) {
        Row before = rows.put(new EntryId(command.name(), key), row);
        if (before == null && headers.find(command.name()) == null) {
            headers.put(command.name(), new Header(command.type(), 0));
        }
        announce(command.name(), key, row, context);
        return before;
    }

    /** Gives a present entry another priority. */
    void reprioritize(EntryId id, long priority, int moreDeliveries, ApplyContext context) {
        Row before = rows.require(id);
        int deliveries = (int) Math.min(Integer.MAX_VALUE, (long) before.deliveries() + moreDeliveries);
        Row row = new Row(before.value(), versionOf(context.index()), priority, before.arrival(), deliveries);
        rows.put(id, row);
        announce(id.name(), id.key(), row, context);
    }

    private void announce(String name, Bytes key, Row row, ApplyContext context) {
        if (watched.containsKey(name)) {
            context.publish(new Changed(name, key, row.value(), false, false, row.version()));
        }
    }

    void expireAfter(EntryId id, Duration ttl, ApplyContext context) {
        expiry.set(id, context.time().plus(ttl));
    }

    /** Removes the least recently written entries of a collection until at most {@code maxSize} remain. */
    void evict(String name, int maxSize, ApplyContext context) {
        Content content = contents.get(name);
        if (content == null || content.keys.size() <= maxSize) {
            return;
        }
        NavigableSet<Age> ages = content.ages;
        if (ages == null) {
            ages = new TreeSet<>(Age.OLDEST_FIRST);
            for (Bytes key : content.keys) {
                ages.add(new Age(require(name, key).version(), key));
            }
            content.ages = ages;
        }
        while (ages.size() > Math.max(1, maxSize)) {
            remove(name, ages.first().key(), context);
        }
    }

    @Nullable
    Row put(DataCommand.Typed command, Bytes key, Bytes value, long ttlMillis, ApplyContext context) {
        if (ttlMillis > 0) {
            expiry.set(new EntryId(command.name(), key), context.time().plusMillis(ttlMillis));
        } else if (ttlMillis == 0 && deadline(command.name(), key) != 0) {
            expiry.cancel(new EntryId(command.name(), key));
            logCleared(command.name());
        }
        return put(command, key, new Row(value, versionOf(context.index()), 0, 0), context);
    }

    /** Logs once for each collection. It is no listed problem, because the caller may want a permanent entry. */
    private void logCleared(String name) {
        if (cleared.size() < CLEARED_MAX && cleared.add(name)) {
            Driver.LOG.log(
                    System.Logger.Level.WARNING,
                    ServiceCodes.EXPIRY_CLEARED + " a write without a time to live has made an expiring entry of '"
                            + name + "' permanent. If the entry should expire, pass a time to live with each put");
        }
    }

    @Nullable
    Row remove(String name, Bytes key, ApplyContext context) {
        return remove(new EntryId(name, key), false, context);
    }

    private @Nullable Row remove(EntryId id, boolean expired, ApplyContext context) {
        Row before = rows.remove(id);
        if (before == null) {
            return null;
        }
        expiry.cancel(id);
        if (before.taken()) {
            redelivery.cancel(id);
        }
        long version = versionOf(context.index());
        Header header = headers.require(id.name());
        if (!contents.containsKey(id.name())) {
            headers.remove(id.name());
            lastEmptied.set(version);
        } else if (header.lastRemoval() != version) {
            headers.put(id.name(), new Header(header.type(), version));
        }
        if (watched.containsKey(id.name())) {
            context.publish(new Changed(id.name(), id.key(), before.value(), true, expired, version));
        }
        return before;
    }

    DataReply removeAll(String name, Collection<Bytes> keys, ApplyContext context) {
        List<Bytes> copy = List.copyOf(keys);
        copy.forEach(key -> remove(name, key, context));
        return new DataReply.Count(copy.size());
    }

    /** Returns whether an entry of any collection has passed its deadline. */
    boolean anyExpired(Instant now) {
        return expiry.next().filter(first -> !first.isAfter(now)).isPresent();
    }

    /** Returns the keys of a collection that have passed their deadline. With a key, only that one is examined. */
    Set<Bytes> expired(String name, @Nullable Bytes key, Instant now) {
        if (!anyExpired(now)) {
            return Set.of();
        }
        if (key != null) {
            return expiry.due(new EntryId(name, key))
                            .filter(due -> !due.isAfter(now))
                            .isPresent()
                    ? Set.of(key)
                    : Set.of();
        }
        return expiry.dueAt(now).stream()
                .filter(id -> id.name().equals(name))
                .map(EntryId::key)
                .collect(Collectors.toSet());
    }

    /**
     * Records any recovery and removes the expired entries. Called before a command, which must neither see an expired
     * entry nor reuse a version from before a recovery.
     */
    void advanceTo(ApplyContext context) {
        recoveries.record(context);
        expiry.takeDue(context.time(), Integer.MAX_VALUE).forEach(id -> remove(id, true, context));
    }

    DataReply expire(ApplyContext context) {
        expiry.takeDue(context.time(), Timers.PER_TICK).forEach(id -> remove(id, true, context));
        return new DataReply.Done();
    }
}
