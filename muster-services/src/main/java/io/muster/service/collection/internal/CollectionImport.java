package io.muster.service.collection.internal;

import io.muster.codec.view.ExportLine;
import io.muster.codec.view.JsonValues;
import io.muster.codec.view.LineOutcome;
import io.muster.codec.view.ListMerge;
import io.muster.service.collection.internal.CollectionLines.Layout;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ImportTarget;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.ServiceCodecs;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Imports lines into a collection of any kind. It compares them with a linearizable read, and writes what is due. */
public final class CollectionImport implements ImportTarget<CollectionImport.Entry> {
    private static final Bytes PRESENT =
            Bytes.of(ServiceCodecs.of(Boolean.class).encode(true));

    private final DataAccess access;
    private final CollectionTypes.Shape shape;
    private final Layout layout;
    private final boolean fifo;

    /** An encoded line. {@code deadline} is in epoch milliseconds, or 0 for none. */
    public record Entry(Bytes key, Bytes value, long deadline, long priority, int position, int occurrence) {
        /** Returns the size of the key and the value. */
        public int size() {
            return key.size() + value.size();
        }
    }

    CollectionImport(DataAccess access, CollectionTypes.Shape shape) {
        this.access = access;
        this.shape = shape;
        this.layout = Layout.of(shape.type());
        this.fifo = shape.type().startsWith("fifo<");
        if (List.of("ids", "latch", "barrier").contains(shape.type())) {
            throw new IllegalArgumentException("'" + access.name() + "' holds no data: check the name");
        }
        new Keys<>(access, shape.first()).checkClass();
    }

    @Override
    public Entry convert(ExportLine line) {
        String kind = "a " + shape.type();
        if (layout != Layout.RANKED) {
            line.refuse(kind, "priority");
        }
        if (layout == Layout.RANKED || layout == Layout.POSITIONS) {
            line.refuse(kind, "expiresAt");
        } else if (layout == Layout.SINGLE) {
            line.refuse(kind, "key");
        }
        boolean keyed = layout != Layout.POSITIONS && layout != Layout.SINGLE;
        Bytes key = keyed ? key(line.get("key")) : Bytes.EMPTY;
        Bytes value = layout == Layout.SET
                ? PRESENT
                : encode(shape.last(), JsonValues.fromTree(shape.last().codec(), line.get("value"), "value"), "value");
        if (shape.type().equals("counter") && line.number("value") == 0) {
            throw new IllegalArgumentException("a counter of 0 has no entry. Remove the line");
        }
        return new Entry(
                layout == Layout.PAIRS ? MultimapView.pair(key, value) : key,
                value,
                line.deadline(),
                layout == Layout.RANKED ? line.number("priority") : 0,
                layout == Layout.POSITIONS ? Math.toIntExact(Math.max(0, line.number("key"))) : 0,
                line.count("occurrence"));
    }

    Bytes key(@Nullable Object tree) {
        return encode(shape.first(), JsonValues.keyFromTree(shape.first().codec(), tree, "key"), "key");
    }

    @SuppressWarnings("unchecked") // built by the element's shape
    private static <T> Bytes encode(Element<T> element, @Nullable Object value, String role) {
        if (value == null) {
            throw new IllegalArgumentException(role + " is missing or null. Give a " + element.name());
        }
        return element.encode((T) value);
    }

    @Override
    public boolean repeatsKeys() {
        return layout == Layout.PAIRS;
    }

    @Override
    public int size(Entry entry) {
        return entry.size();
    }

    @Override
    public List<LineOutcome> merge(List<Entry> entries, boolean overwrite, @Nullable Commands commands) {
        if (layout == Layout.POSITIONS) {
            return mergeElements(entries, overwrite, commands);
        }
        List<LineOutcome> outcomes = access.group().read(() -> compare(entries, overwrite));
        List<Entry> due = ImportTarget.written(entries, outcomes);
        if (commands != null && !due.isEmpty()) {
            admit(due, overwrite);
            access.send(layout == Layout.RANKED ? offer(due) : putBack(due, overwrite), commands.next(outcomes));
        }
        return outcomes;
    }

    private List<LineOutcome> compare(List<Entry> entries, boolean overwrite) {
        long now = LogClock.now(access.group().host()).toEpochMilli();
        Set<Entry> earlier = new HashSet<>();
        List<LineOutcome> outcomes = new ArrayList<>();
        for (Entry entry : entries) {
            DataTable.Row row = access.table().find(access.name(), entry.key);
            boolean equal = !earlier.add(entry)
                    || (row != null
                            && row.value().equals(entry.value)
                            && row.priority() == entry.priority
                            && (!overwrite || access.table().deadline(access.name(), entry.key) == entry.deadline));
            outcomes.add(
                    entry.deadline != 0 && entry.deadline <= now
                            ? LineOutcome.EXPIRED
                            : LineOutcome.of(equal || row != null, equal, overwrite));
        }
        return outcomes;
    }

    /** Throws unless the collections have room for entries. */
    void admit(List<Entry> entries, boolean overwrite) {
        access.admit(access.group()
                .local(() -> entries.stream()
                        .mapToLong(entry -> growth(entry, overwrite))
                        .sum()));
    }

    private long growth(Entry entry, boolean overwrite) {
        DataTable.Row row = layout == Layout.POSITIONS ? null : access.table().find(access.name(), entry.key);
        return row == null
                ? DataTable.ENTRY_OVERHEAD + entry.size()
                : overwrite ? entry.value.size() - row.value().size() : 0;
    }

    DataCommand.PutBack putBack(List<Entry> entries, boolean overwrite) {
        return new DataCommand.PutBack(
                access.name(),
                access.type(),
                entries.stream().map(Entry::key).toList(),
                entries.stream().map(Entry::value).toList(),
                entries.stream().map(Entry::deadline).toList(),
                overwrite);
    }

    private DataCommand.OfferAll offer(List<Entry> entries) {
        return new DataCommand.OfferAll(
                access.name(),
                access.type(),
                entries.stream()
                        .map(entry -> new DataReply.Item(entry.key, entry.value, entry.priority))
                        .toList());
    }

    /** The elements of a queue may be in delivery, so none is ever replaced, and each new one goes to the end. */
    private List<LineOutcome> mergeElements(List<Entry> entries, boolean overwrite, @Nullable Commands commands) {
        List<ListMerge.Element> elements = entries.stream()
                .map(entry -> new ListMerge.Element(entry.value, entry.position, entry.occurrence))
                .toList();
        ListMerge merge = access.group()
                .read(() -> ListMerge.of(
                        access.table().keys(access.name()).size(), contents(), elements, overwrite && !fifo));
        List<Entry> due = ImportTarget.written(entries, merge.outcomes());
        if (commands == null || due.isEmpty()) {
            return merge.outcomes();
        }
        admit(due, false);
        List<Bytes> values = due.stream().map(Entry::value).toList();
        if (fifo) {
            access.send(new DataCommand.Enqueue(access.name(), access.type(), values), commands.next(merge.outcomes()));
            return merge.outcomes();
        }
        if (merge.outcomes().contains(LineOutcome.REPLACED)) {
            var cut = new DataCommand.Truncate(access.name(), access.type(), merge.retained());
            access.send(cut, commands.next(merge.outcomes()));
        }
        int from = 0;
        for (int to = 1; to <= values.size(); to++) {
            if (to == values.size()
                    || merge.indexes().get(to) != merge.indexes().get(to - 1) + 1) {
                insert(merge.indexes().get(from), values.subList(from, to), commands, merge);
                from = to;
            }
        }
        return merge.outcomes();
    }

    private void insert(int index, List<Bytes> values, Commands commands, ListMerge merge) {
        var splice = new DataCommand.Splice(access.name(), access.type(), index, false, false, null, values);
        if (access.send(splice, commands.next(merge.outcomes())) instanceof DataReply.OutOfRange) {
            throw new IllegalArgumentException("the list '" + access.name() + "' has shrunk meanwhile. Import again");
        }
    }

    /** Returns the elements by index. */
    private IntFunction<Object> contents() {
        if (!fifo) {
            return index -> ListRows.element(access.table(), access.name(), index);
        }
        List<Bytes> keys = new ArrayList<>();
        Iterator<Bytes> rest = access.table().keys(access.name()).iterator();
        return index -> {
            while (keys.size() <= index) {
                keys.add(rest.next());
            }
            return access.table().require(access.name(), keys.get(index)).value();
        };
    }
}
