package io.muster.service.collection.internal;

import io.muster.ApplyContext;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Counter;
import io.muster.service.internal.Tokens;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores the queues with acknowledgements. The priority of a taken element is the token of its delivery, so the
 * available elements rank first, by arrival.
 */
record QueueRows(DataTable table, Counter arrivals, Tokens tokens) {
    static final long AVAILABLE = 0;
    private static final long DELAYED = Long.MAX_VALUE;

    /** Returns the key of the oldest available element, or null. */
    static @Nullable Bytes head(DataTable table, String name) {
        Map.Entry<DataTable.Rank, Bytes> first = table.ranks(name).firstEntry();
        return first != null && first.getKey().priority() == AVAILABLE ? first.getValue() : null;
    }

    DataReply enqueue(DataCommand.Enqueue enqueue, ApplyContext context) {
        long version = table.versionOf(context.index());
        for (Bytes value : enqueue.values()) {
            long arrival = arrivals.next();
            Bytes key =
                    Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(arrival).array());
            table.put(enqueue, key, new DataTable.Row(value, version, AVAILABLE, arrival), context);
        }
        return new DataReply.Done();
    }

    DataReply take(DataCommand.Take take, ApplyContext context) {
        Bytes key = head(table, take.name());
        if (key == null) {
            return new DataReply.Unchanged(null);
        }
        var id = new DataTable.EntryId(take.name(), key);
        table.reprioritize(id, tokens.next(context), 1, context);
        returnAfter(id, take.millis(), context);
        DataTable.Row row = table.require(take.name(), key);
        return new DataReply.Delivered(key, row.value(), row.priority(), row.deliveries());
    }

    DataReply settle(DataCommand.Settle settle, ApplyContext context) {
        DataTable.Row row = table.find(settle.name(), settle.key());
        if (row == null || !row.taken() || row.priority() != settle.token()) {
            return new DataReply.Unchanged(null);
        }
        var id = new DataTable.EntryId(settle.name(), settle.key());
        switch (settle.how()) {
            case ACKNOWLEDGE -> table.remove(settle.name(), settle.key(), context);
            case RELEASE -> release(id, settle.millis(), context);
            case EXTEND -> returnAfter(id, settle.millis(), context);
        }
        return new DataReply.Done();
    }

    private void release(DataTable.EntryId id, long delayMillis, ApplyContext context) {
        table.reprioritize(id, delayMillis > 0 ? DELAYED : AVAILABLE, 0, context);
        if (delayMillis > 0) {
            returnAfter(id, delayMillis, context);
        } else {
            table.redelivery().cancel(id);
        }
    }

    private void returnAfter(DataTable.EntryId id, long millis, ApplyContext context) {
        table.redelivery().set(id, context.time().plusMillis(millis));
    }

    void returnOverdue(ApplyContext context) {
        table.redelivery().takeDue(context.time(), Integer.MAX_VALUE).forEach(id -> release(id, 0, context));
    }
}
