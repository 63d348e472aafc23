package io.muster.service.collection.internal;

import io.muster.ApplyContext;
import io.muster.service.internal.Bytes;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Stores a latch as its count under the empty key and, while it is closed, one entry for each counted party. */
final class LatchRows {
    /** The value of an open latch. */
    static final Bytes OPEN = encode(0);

    private final DataTable table;

    LatchRows(DataTable table) {
        this.table = table;
    }

    private static OptionalInt count(DataTable table, String name) {
        DataTable.Row row = table.find(name, Bytes.EMPTY);
        return decode(row == null ? null : row.value());
    }

    static OptionalInt decode(@Nullable Bytes value) {
        return value == null
                ? OptionalInt.empty()
                : OptionalInt.of(ByteBuffer.wrap(value.array()).getInt());
    }

    static boolean opens(DataTable.Changed change) {
        return !change.removed() && change.value().equals(OPEN);
    }

    private static Bytes encode(int count) {
        return Bytes.of(ByteBuffer.allocate(Integer.BYTES).putInt(count).array());
    }

    DataReply setCount(DataCommand.SetCount set, ApplyContext context) {
        if (count(table, set.name()).isPresent()) {
            return new DataReply.Unchanged(null);
        }
        table.put(set, Bytes.EMPTY, encode(set.count()), 0, context);
        if (set.count() == 0) {
            table.noteOpening(set.name(), context);
        }
        return new DataReply.Done();
    }

    DataReply countDown(DataCommand.CountDown down, ApplyContext context) {
        OptionalInt stored = count(table, down.name());
        if (stored.isEmpty()) {
            return new DataReply.Unchanged(null);
        }
        int count = stored.getAsInt();
        boolean named = down.party().size() > 0;
        if (count == 0 || (named && table.find(down.name(), down.party()) != null)) {
            return new DataReply.Count(count);
        }
        count--;
        table.put(down, Bytes.EMPTY, encode(count), 0, context);
        if (count == 0) {
            table.noteOpening(down.name(), context);
            table.removeAll(down.name(), table.keys(down.name()).tailSet(Bytes.EMPTY, false), context);
        } else if (named) {
            table.put(down, down.party(), Bytes.EMPTY, 0, context);
        }
        return new DataReply.Count(count);
    }
}
