package io.muster.service.sharding.internal;

import io.muster.service.internal.Counter;
import io.muster.service.internal.GroupClock;
import io.muster.service.internal.Rows;
import io.muster.service.internal.Table;
import io.muster.service.internal.Tables;
import io.muster.service.internal.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongBiFunction;

/** Declares the state of one part in one shard. The stored names start with the name of the part. */
public final class PartTables {
    private final Tables tables;
    private final String prefix;
    private final ShardId shard;
    private final IntSupplier level;
    private final List<LongSupplier> weights = new ArrayList<>();
    private long bytes;

    PartTables(Tables tables, String part, ShardId shard, IntSupplier level) {
        this.level = level;
        this.tables = tables;
        this.prefix = part + ".";
        this.shard = shard;
    }

    /** Returns the shard's clock. */
    public GroupClock clock() {
        return tables.clock();
    }

    /** Returns the shard. */
    public ShardId shard() {
        return shard;
    }

    /** Returns the command level of the shard. It is not known while the tables are being declared. */
    public int level() {
        return level.getAsInt();
    }

    /** Declares a table; {@code weight} estimates the heap bytes of a row, which count against the shard's limit. */
    public <K, V> Table<K, V> table(String name, Class<K> keyType, Class<V> rowType, ToLongBiFunction<K, V> weight) {
        Table<K, V> table = tables.table(prefix + name, keyType, rowType);
        table.index((key, before, after) -> bytes += (after == null ? 0 : weight.applyAsLong(key, after))
                - (before == null ? 0 : weight.applyAsLong(key, before)));
        return table;
    }

    /** Declares rows that are not a table; {@code weight} must depend only on replicated state. */
    public void add(String name, Rows rows, LongSupplier weight) {
        tables.add(prefix + name, rows);
        weights.add(weight);
    }

    /** Declares a counter. */
    public Counter counter(String name) {
        return tables.counter(prefix + name);
    }

    /** Declares a set of timers. They are not weighed, so include their size in the weight of their rows. */
    public <K> Timers<K> timers(String name, Class<K> keyType) {
        return tables.timers(prefix + name, keyType);
    }

    long bytes() {
        long all = bytes;
        for (int i = 0; i < weights.size(); i++) {
            all += weights.get(i).getAsLong();
        }
        return all;
    }
}
