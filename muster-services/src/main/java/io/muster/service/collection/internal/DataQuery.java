package io.muster.service.collection.internal;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a read selects from one collection. Clients send these records to the leader, so their names and components
 * must stay readable during a rolling restart.
 */
sealed interface DataQuery {

    /** Runs the query. Queries of collections whose entries can expire treat the keys in {@code expired} as absent. */
    Found run(DataTable table, String name, Set<Bytes> expired);

    /** Returns the only key that the query looks at, or null. */
    default @Nullable Bytes only() {
        return null;
    }

    /** An entry, with its position if it is in a queue. */
    record Entry(Bytes key, Bytes value, long priority, long arrival) {
        static Entry of(Bytes key, DataTable.Row row) {
            return new Entry(key, row.value(), row.priority(), row.arrival());
        }

        int size() {
            return key.size() + value.size();
        }

        DataReply.Item item() {
            return new DataReply.Item(key, value, priority);
        }
    }

    /**
     * The result of a query.
     *
     * @param number a count or a version, depending on the query
     * @param removed for a key that {@link Find} has missed, the version of its last removal
     */
    record Found(
            long number,
            List<Entry> entries,
            @Added(level = Levels.CACHES) long removed) {
        Found(long number, List<Entry> entries) {
            this(number, entries, 0);
        }

        static Found of(long number) {
            return new Found(number, List.of());
        }

        @Nullable
        Entry first() {
            return entries.isEmpty() ? null : entries.getFirst();
        }

        @Nullable
        Bytes value() {
            return entries.isEmpty() ? null : entries.getFirst().value();
        }
    }

    private static Found one(DataTable table, String name, @Nullable Bytes key, long number) {
        DataTable.Row row = key == null ? null : table.find(name, key);
        return key == null || row == null ? Found.of(number) : new Found(number, List.of(Entry.of(key, row)));
    }

    private static Stream<Entry> live(DataTable table, String name, Stream<Bytes> keys, Set<Bytes> expired) {
        return keys.filter(key -> !expired.contains(key)).map(key -> Entry.of(key, table.require(name, key)));
    }

    /** Counts the entries. */
    record Size() implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return Found.of((long) table.keys(name).size() - expired.size());
        }
    }

    /** Gives the version of the collection. */
    record Version() implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return Found.of(table.version(name));
        }
    }

    /** Selects the entry with a key. For an absent one, it gives {@link Removals#latest}. */
    record Find(Bytes only) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return find(table, name, only, expired, true);
        }
    }

    /** Like {@link Find}, but a sweep counts as no removal. Since command level 10. */
    record FindToCompute(Bytes only) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return find(table, name, only, expired, false);
        }
    }

    private static Found find(DataTable table, String name, Bytes key, Set<Bytes> expired, boolean sweeps) {
        Found found = one(table, name, expired.contains(key) ? null : key, 0);
        Removals removals = table.removals();
        return found.entries().isEmpty()
                ? new Found(removals.latest(), List.of(), removals.last(name, key, sweeps))
                : found;
    }

    /** Selects a page of the entries that follow a key, or the first page. */
    record Page(@Nullable Bytes after) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            NavigableSet<Bytes> all = table.keys(name);
            Stream<Bytes> keys = PageIterator.lazily(after == null ? all : all.tailSet(after, false));
            return new Found(0, PageIterator.take(live(table, name, keys, expired), Entry::size));
        }
    }

    /** Selects all entries, or the one with a key, and gives the version of the collection. */
    record Content(@Nullable Bytes only) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            NavigableSet<Bytes> all = table.keys(name);
            Stream<Bytes> keys = PageIterator.lazily(only == null ? all : all.subSet(only, true, only, true));
            return new Found(
                    table.version(name), live(table, name, keys, expired).toList());
        }
    }

    /** Selects the entries whose keys have a prefix. */
    record WithPrefix(Bytes prefix, long limit) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return new Found(
                    0,
                    live(table, name, table.keysWithPrefix(name, prefix), expired)
                            .limit(limit)
                            .toList());
        }
    }

    /**
     * Selects the first and the last entry, or nothing if all have expired. Values are included if {@code values} is
     * true.
     */
    record Ends(boolean values) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            NavigableSet<Bytes> all = table.keys(name);
            return expired.size() < all.size()
                    ? new Found(0, List.of(entry(table, name, all.first()), entry(table, name, all.last())))
                    : Found.of(0);
        }

        private Entry entry(DataTable table, String name, Bytes key) {
            return new Entry(key, values ? table.require(name, key).value() : Bytes.EMPTY, 0, 0);
        }
    }

    /** Selects an element of a list, if the index is within it, and gives the size of the list. */
    record AtIndex(int index, boolean fromEnd) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            int size = table.keys(name).size();
            return index < 0 || index >= size
                    ? Found.of(size)
                    : new Found(size, List.of(element(table, name, fromEnd ? size - 1 - index : index)));
        }
    }

    /** Selects a page of a list. */
    record FromIndex(int index) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            Stream<Entry> rest =
                    IntStream.range(index, table.keys(name).size()).mapToObj(at -> element(table, name, at));
            return new Found(0, PageIterator.take(rest, Entry::size));
        }
    }

    private static Entry element(DataTable table, String name, int index) {
        return new Entry(Bytes.EMPTY, ListRows.element(table, name, index), 0, 0);
    }

    /** Selects the earliest item with the lowest or the highest priority. */
    record Extreme(boolean highest) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return one(table, name, DataState.end(table, name, highest), 0);
        }
    }

    /** Selects a page of the items that follow a position in a priority queue, or the first page. */
    record Ranked(DataTable.@Nullable Rank after, boolean descending) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            NavigableMap<DataTable.Rank, Bytes> ranks =
                    descending ? table.ranks(name).descendingMap() : table.ranks(name);
            Stream<Bytes> keys = PageIterator.lazily((after == null ? ranks : ranks.tailMap(after, false)).values());
            return new Found(0, PageIterator.take(live(table, name, keys, expired), Entry::size));
        }
    }

    /** Selects the oldest available element of a queue. */
    record Head() implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return one(table, name, QueueRows.head(table, name), 0);
        }
    }

    /** Counts the available elements of a queue. */
    record Available() implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return Found.of(
                    (long) table.usage(name).entries() - table.usage(name).taken());
        }
    }

    /** Counts the taken elements of a queue. */
    record Taken() implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return Found.of(table.usage(name).taken());
        }
    }

    /**
     * Selects the count of a latch, and gives its version. The count is 0 if the latch has opened after the version
     * {@code since}.
     */
    record Latch(long since) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return table.lastOpening(name) > since
                    ? new Found(table.version(name), List.of(new Entry(Bytes.EMPTY, LatchRows.OPEN, 0, 0)))
                    : one(table, name, Bytes.EMPTY, table.version(name));
        }
    }

    /** Gives 1 if a latch is open or has opened since a version, and otherwise 0. */
    record Opened(long since) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return Found.of(
                    LatchRows.OPEN.equals(
                                    new Latch(since).run(table, name, expired).value())
                            ? 1
                            : 0);
        }
    }

    /** Counts the parties that wait at a barrier. */
    record Parties() implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return Found.of(BarrierRows.waitingParties(table, name, expired));
        }
    }

    /** Gives the token of the round that a call of a barrier has passed, or 0. */
    record Round(Bytes call) implements DataQuery {
        @Override
        public Found run(DataTable table, String name, Set<Bytes> expired) {
            return Found.of(BarrierRows.round(table, name, call));
        }
    }
}
