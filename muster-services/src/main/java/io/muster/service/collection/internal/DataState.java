package io.muster.service.collection.internal;

import io.muster.ApplyContext;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Counter;
import io.muster.service.internal.Levels;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.ServiceLogic;
import io.muster.service.internal.Tables;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The state machine of the group {@code muster-data}. Keys and values are bytes, so no user code runs in apply. */
final class DataState implements ServiceLogic<DataCommand, DataReply> {
    static final String GROUP = "muster-data";

    private static final DataReply DONE = new DataReply.Done();

    private final Tables tables = new Tables();
    private final DataTable table = new DataTable(tables);
    private final Restrictions restrictions = new Restrictions(tables);
    private final ListRows lists = new ListRows(table);
    private final Counter arrivals = tables.counter("arrivals");
    private final QueueRows queues = new QueueRows(table, arrivals, tables.tokens());
    private final IdCounter ids = new IdCounter(tables);
    private final LatchRows latches = new LatchRows(table);
    private final BarrierRows barriers = new BarrierRows(table, arrivals, tables.tokens());
    private final TypeCodec<Long> numbers = ServiceCodecs.of(Long.class);

    Restrictions restrictions() {
        return restrictions;
    }

    DataTable table() {
        return table;
    }

    @Override
    public Tables tables() {
        return tables;
    }

    @Override
    public int level() {
        return Levels.SWEEPS;
    }

    @Override
    public int floor() {
        return Levels.COLLECTIONS_FLOOR;
    }

    @Override
    public int releasedLevel() {
        return Levels.RELEASED;
    }

    @Override
    public int level(DataCommand command) {
        if (command instanceof DataCommand.WithClaims claimed) {
            return Math.max(Levels.QUEUES_AND_LATCHES, level(claimed.command()));
        }
        if (command instanceof DataCommand.Bounded bounded) {
            return Math.max(Levels.QUEUES_AND_LATCHES, level(bounded.write()));
        }
        Added added = command.getClass().getAnnotation(Added.class);
        if (added != null) {
            return added.level();
        }
        return command instanceof DataCommand.Update it && it.when() == DataCommand.Condition.SAME_HASH
                ? Levels.EXPIRY_BY_LOG
                : 1;
    }

    @Override
    public boolean isRefusal(DataReply reply) {
        return !(reply instanceof DataReply.Done
                || reply instanceof DataReply.Item
                || reply instanceof DataReply.Count
                || reply instanceof DataReply.Delivered);
    }

    @Override
    public DataReply apply(DataCommand command, ApplyContext context) {
        if (tables.level() >= Levels.EXPIRY_BY_LOG) {
            table.advanceTo(context);
            queues.returnOverdue(context);
        }
        return restrictions.permit(command) ? execute(command, context) : new DataReply.Restricted();
    }

    @Override
    public @Nullable DataCommand withoutContext(DataCommand command) {
        return command instanceof DataCommand.WithClaims claimed ? claimed.command() : null;
    }

    private DataReply execute(DataCommand command, ApplyContext context) {
        String other = command instanceof DataCommand.Typed typed ? table.otherType(typed.name(), typed.type()) : null;
        if (other != null) {
            return new DataReply.WrongType(other);
        }
        return switch (command) {
            case DataCommand.Put put -> displaced(Bytes.EMPTY, table.put(put, put.key(), put.value(), 0, context));
            case DataCommand.Update update -> update(update, context);
            case DataCommand.PutAll all -> putAll(all, context);
            case DataCommand.PutBack back -> putBack(back, context);
            case DataCommand.Add add -> add(add, context);
            case DataCommand.Load load -> load(load, true, context);
            case DataCommand.Compute compute -> load(compute.load(), false, context);
            case DataCommand.Increment increment -> increment(increment, context);
            case DataCommand.Clear clear -> clear(clear.name(), context);
            case DataCommand.Delete delete -> clear(delete.name(), context);
            case DataCommand.InvalidateLoads loads -> {
                table.removals().addAll(loads.name(), table.versionOf(context.index()));
                yield DONE;
            }
            case DataCommand.Sweep sweep -> {
                table.removals().addSweep(sweep.name(), table.versionOf(context.index()));
                yield DONE;
            }
            case DataCommand.RecordRemovals _ -> {
                table.removals().begin(table.versionOf(context.index()));
                yield DONE;
            }
            case DataCommand.Upgrade _ -> DONE;
            case DataCommand.SetClock set -> {
                tables.clock().set(set.reading(), context);
                yield DONE;
            }
            case DataCommand.Tick _ -> table.expire(context);
            case DataCommand.Splice splice -> lists.splice(splice, context);
            case DataCommand.Swap swap -> lists.swap(swap, context);
            case DataCommand.Truncate truncate -> lists.truncate(truncate, context);
            case DataCommand.Offer offer -> offer(offer, context);
            case DataCommand.Poll poll -> poll(poll.name(), poll.highest(), context);
            case DataCommand.RemoveRange range -> removeRange(range, context);
            case DataCommand.WithClaims claimed -> execute(claimed.command(), context);
            case DataCommand.Restrict restrict -> restrictions.apply(restrict);
            case DataCommand.Bounded bounded -> bounded(bounded, context);
            case DataCommand.OfferAll all -> offerAll(all, context);
            case DataCommand.SetValue set -> setValue(set, context);
            case DataCommand.RemovePrefix remove ->
                table.removeAll(
                        remove.name(),
                        table.keysWithPrefix(remove.name(), remove.prefix()).toList(),
                        context);
            case DataCommand.Enqueue enqueue -> queues.enqueue(enqueue, context);
            case DataCommand.Take take -> queues.take(take, context);
            case DataCommand.Settle settle -> queues.settle(settle, context);
            case DataCommand.SetCount set -> latches.setCount(set, context);
            case DataCommand.CountDown down -> latches.countDown(down, context);
            case DataCommand.Arrive arrive -> barriers.arrive(arrive, context);
            case DataCommand.DrawIds draw -> new DataReply.Count(ids.draw(draw.count(), context));
        };
    }

    static DataReply displaced(Bytes key, DataTable.@Nullable Row row) {
        return row == null ? DONE : new DataReply.Item(key, row.value(), row.priority());
    }

    private DataReply update(DataCommand.Update update, ApplyContext context) {
        DataTable.Row row = table.find(update.name(), update.key());
        boolean holds = switch (update.when()) {
            case ALWAYS -> true;
            case ABSENT -> row == null;
            case PRESENT -> row != null;
            case EQUAL -> row != null && row.value().equals(update.expected());
            case SAME_HASH -> row != null && row.value().hash().equals(update.expected());
        };
        if (!holds) {
            return new DataReply.Unchanged(row == null ? null : row.value());
        }
        Bytes value = update.value();
        if (value == null) {
            table.removals().add(update.name(), update.key(), table.versionOf(context.index()));
        }
        return displaced(
                Bytes.EMPTY,
                value == null
                        ? table.remove(update.name(), update.key(), context)
                        : table.put(update, update.key(), value, update.ttlMillis(), context));
    }

    private DataReply clear(String name, ApplyContext context) {
        table.removals().addAll(name, table.versionOf(context.index()));
        return table.removeAll(name, table.keys(name), context);
    }

    private DataReply load(DataCommand.Load load, boolean sweeps, ApplyContext context) {
        DataTable.Row row = table.find(load.name(), load.key());
        if (row != null || table.removals().last(load.name(), load.key(), sweeps) > load.since()) {
            return new DataReply.Unchanged(row == null ? null : row.value());
        }
        table.put(load, load.key(), load.value(), load.ttlMillis(), context);
        return DONE;
    }

    private DataReply increment(DataCommand.Increment increment, ApplyContext context) {
        DataTable.Row row = table.find(increment.name(), increment.key());
        Long sum = sum(row, increment.delta());
        if (sum == null) {
            return new DataReply.Unchanged(null);
        }
        long ttl = row == null ? increment.ttlMillis() : DataCommand.KEEP_TTL;
        table.put(increment, increment.key(), Bytes.of(numbers.encode(sum)), ttl, context);
        return new DataReply.Count(sum);
    }

    /**
     * Returns null if the sum overflows, or if a class of the application that is also named Long has stored the row.
     */
    private @Nullable Long sum(DataTable.@Nullable Row row, long delta) {
        try {
            return row == null
                    ? delta
                    : Math.addExact(
                            Objects.requireNonNull(numbers.decode(row.value().array())), delta);
        } catch (ArithmeticException | MalformedValueException e) {
            return null;
        }
    }

    private DataReply bounded(DataCommand.Bounded bounded, ApplyContext context) {
        DataReply reply = execute(bounded.write(), context);
        table.evict(bounded.name(), bounded.maxSize(), context);
        return reply;
    }

    private DataReply putBack(DataCommand.PutBack back, ApplyContext context) {
        long now = context.time().toEpochMilli();
        long written = 0;
        int count = Math.min(
                back.keys().size(),
                Math.min(back.values().size(), back.deadlines().size()));
        for (int i = 0; i < count; i++) {
            Bytes key = back.keys().get(i);
            long deadline = back.deadlines().get(i);
            boolean free = back.overwrite() || table.find(back.name(), key) == null;
            if (free && (deadline == 0 || deadline > now)) {
                table.put(back, key, back.values().get(i), deadline == 0 ? 0 : deadline - now, context);
                written++;
            }
        }
        return new DataReply.Count(written);
    }

    private DataReply putAll(DataCommand.PutAll all, ApplyContext context) {
        long added = 0;
        for (int i = 0; i < Math.min(all.keys().size(), all.values().size()); i++) {
            added += table.put(all, all.keys().get(i), all.values().get(i), 0, context) == null ? 1 : 0;
        }
        return new DataReply.Count(added);
    }

    /** Adds to a counter, which is stored as a reference to a number. An empty reference means 0. */
    private DataReply add(DataCommand.Add add, ApplyContext context) {
        Long sum = sum(table.find(add.name(), Bytes.EMPTY), add.delta());
        if (sum == null) {
            return new DataReply.Unchanged(null);
        }
        if (sum == 0) {
            table.remove(add.name(), Bytes.EMPTY, context);
        } else {
            table.put(add, Bytes.EMPTY, Bytes.of(numbers.encode(sum)), 0, context);
        }
        return new DataReply.Count(sum);
    }

    private DataReply offer(DataCommand.Offer offer, ApplyContext context) {
        DataTable.Row row = table.find(offer.name(), offer.key());
        Bytes value = offer.value() != null ? offer.value() : row == null ? null : row.value();
        if (value == null) {
            return new DataReply.Unchanged(null);
        }
        long arrival = row != null && row.priority() == offer.priority() ? row.arrival() : arrivals.next();
        table.put(
                offer,
                offer.key(),
                new DataTable.Row(value, table.versionOf(context.index()), offer.priority(), arrival),
                context);
        return table.keys(offer.name()).size() > offer.capacity() ? poll(offer.name(), false, context) : DONE;
    }

    private DataReply offerAll(DataCommand.OfferAll all, ApplyContext context) {
        for (DataReply.Item item : all.items()) {
            offer(
                    new DataCommand.Offer(
                            all.name(), all.type(), item.key(), item.value(), item.priority(), Integer.MAX_VALUE),
                    context);
        }
        return DONE;
    }

    private DataReply setValue(DataCommand.SetValue set, ApplyContext context) {
        DataTable.Row row = table.find(set.name(), set.key());
        if (row == null) {
            return new DataReply.Unchanged(null);
        }
        if (set.expectedHash() != null && !row.value().hash().equals(set.expectedHash())) {
            return new DataReply.Unchanged(row.value());
        }
        long version = table.versionOf(context.index());
        table.put(set, set.key(), new DataTable.Row(set.value(), version, row.priority(), row.arrival()), context);
        return DONE;
    }

    private DataReply poll(String name, boolean highest, ApplyContext context) {
        Bytes key = end(table, name, highest);
        return key == null ? DONE : displaced(key, table.remove(name, key, context));
    }

    /** Returns the key of the earliest item with the lowest or highest priority, or null. */
    static @Nullable Bytes end(DataTable table, String name, boolean highest) {
        NavigableMap<DataTable.Rank, Bytes> ranks = table.ranks(name);
        if (ranks.isEmpty()) {
            return null;
        }
        long priority = (highest ? ranks.lastKey() : ranks.firstKey()).priority();
        return ranks.ceilingEntry(new DataTable.Rank(priority, 0)).getValue();
    }

    private DataReply removeRange(DataCommand.RemoveRange range, ApplyContext context) {
        if (range.lowest() > range.highest()) {
            return new DataReply.Count(0);
        }
        var from = new DataTable.Rank(range.lowest(), 0);
        var to = new DataTable.Rank(range.highest(), Long.MAX_VALUE);
        return table.removeAll(
                range.name(),
                table.ranks(range.name()).subMap(from, true, to, true).values(),
                context);
    }
}
