package io.muster.service.collection.internal;

import io.muster.ApplyContext;
import io.muster.service.internal.Bytes;
import java.nio.ByteBuffer;
import java.util.NavigableSet;

/** Stores lists as entries whose keys are consecutive positions. The first position moves when the front changes. */
final class ListRows {
    private final DataTable table;

    ListRows(DataTable table) {
        this.table = table;
    }

    /** Encodes a position as a key. The sign bit is flipped, so that keys sort as their positions do. */
    private static Bytes key(long position) {
        return Bytes.of(ByteBuffer.allocate(Long.BYTES)
                .putLong(position ^ Long.MIN_VALUE)
                .array());
    }

    private static long head(DataTable table, String name) {
        NavigableSet<Bytes> keys = table.keys(name);
        return keys.isEmpty() ? 0 : ByteBuffer.wrap(keys.first().array()).getLong() ^ Long.MIN_VALUE;
    }

    /** Returns the element at an index within the list. */
    static Bytes element(DataTable table, String name, int index) {
        return table.require(name, key(head(table, name) + index)).value();
    }

    DataReply splice(DataCommand.Splice splice, ApplyContext context) {
        String name = splice.name();
        int size = table.keys(name).size();
        int removed = splice.remove() ? 1 : 0;
        if (splice.index() < 0 || splice.index() > size - removed) {
            return new DataReply.OutOfRange(size);
        }
        int index = splice.fromEnd() ? size - removed - splice.index() : splice.index();
        long head = head(table, name);
        DataTable.Row old = splice.remove() ? table.require(name, key(head + index)) : null;
        if (old != null && splice.expected() != null && !splice.expected().equals(old.value())) {
            return new DataReply.Unchanged(old.value());
        }
        int growth = splice.values().size() - removed;
        int behind = size - index - removed;
        boolean front = index < behind;
        if (front) {
            move(splice, head, index, -growth, context);
        } else {
            move(splice, head + index + removed, behind, growth, context);
        }
        long position = head + index - (front ? growth : 0);
        for (Bytes value : splice.values()) {
            table.put(splice, key(position++), value, 0, context);
        }
        if (growth < 0) {
            table.remove(name, key(front ? head : head + size - 1), context);
        }
        return DataState.displaced(Bytes.EMPTY, old);
    }

    /**
     * Copies {@code count} elements by {@code distance} positions, in an order that overwrites none before it is
     * copied.
     */
    private void move(DataCommand.Splice splice, long from, int count, int distance, ApplyContext context) {
        for (int i = 0; i < count && distance != 0; i++) {
            long position = distance < 0 ? from + i : from + count - 1 - i;
            table.put(
                    splice,
                    key(position + distance),
                    table.require(splice.name(), key(position)).value(),
                    0,
                    context);
        }
    }

    DataReply swap(DataCommand.Swap swap, ApplyContext context) {
        int size = table.keys(swap.name()).size();
        if (Math.min(swap.first(), swap.second()) < 0 || Math.max(swap.first(), swap.second()) >= size) {
            return new DataReply.OutOfRange(size);
        }
        long head = head(table, swap.name());
        Bytes first = element(table, swap.name(), swap.first());
        table.put(swap, key(head + swap.first()), element(table, swap.name(), swap.second()), 0, context);
        table.put(swap, key(head + swap.second()), first, 0, context);
        return new DataReply.Done();
    }

    DataReply truncate(DataCommand.Truncate truncate, ApplyContext context) {
        Bytes from = key(head(table, truncate.name()) + truncate.size());
        return table.removeAll(truncate.name(), table.keys(truncate.name()).tailSet(from, true), context);
    }
}
