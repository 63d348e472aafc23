package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.read.StaleReadException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes one collection through this node.
 *
 * @param group the group of all collections
 * @param table this node's replica, for queries
 * @param waiters the waiting calls of this node
 * @param guard the check of restrictions
 * @param maxBytes the bound of all collections together
 * @param name the name of the collection
 * @param type its kind and the names of its types
 * @param level the consistency of reads
 * @param writable false for a read-only view
 * @param maxSize the size beyond which a write to a map evicts entries
 */
record DataAccess(
        ServiceGroup<DataCommand, DataReply> group,
        DataTable table,
        Waiters waiters,
        ClaimGuard guard,
        long maxBytes,
        String name,
        String type,
        Consistency level,
        boolean writable,
        int maxSize) {
    static final int UNBOUNDED = Integer.MAX_VALUE;
    static final int PAGE_ENTRIES = 256;
    static final int PAGE_BYTES = 1 << 20;

    private static final int HASH_ABOVE = 256;
    private static final Duration TTL_MAX = Duration.ofDays(36_525);

    DataAccess readOnly() {
        return new DataAccess(group, table, waiters, guard, maxBytes, name, type, level, false, maxSize);
    }

    DataAccess bounded(int size) {
        if (size < 1) {
            throw new IllegalArgumentException("a size bound of " + size + " for '" + name + "': use 1 or more");
        }
        return new DataAccess(group, table, waiters, guard, maxBytes, name, type, level, writable, size);
    }

    DataAccess at(Consistency other) {
        if (other == Consistency.SESSION || other == Consistency.BOUNDED) {
            throw new IllegalArgumentException(
                    "a collection cannot be read at level " + other + ": use LINEARIZABLE, LEASE or LOCAL");
        }
        return new DataAccess(group, table, waiters, guard, maxBytes, name, type, other, writable, maxSize);
    }

    /** Runs a query on a collection whose entries have no time to live. */
    <T extends @Nullable Object> T read(Supplier<T> query) {
        return readLive(null, expired -> query.get());
    }

    /**
     * Runs a query, which gets the expired keys that it must treat as absent.
     *
     * <p>The clocks of the nodes differ, so only the log can decide for all of them that an entry has expired. A read
     * that meets a deadline therefore lets the log decide first. It relies on this node's clock if it cannot.
     *
     * @param key the only key that the query looks at, or null
     */
    <T extends @Nullable Object> T readLive(@Nullable Bytes key, Function<Set<Bytes>, T> query) {
        if (level == Consistency.LOCAL) {
            return group.read(level, () -> checked(expired(key), query));
        }
        Answer<T> answer = group.<@Nullable Answer<T>>read(
                level, () -> expired(key).isEmpty() ? new Answer<T>(checked(Set.of(), query)) : null);
        if (answer != null) {
            return answer.value();
        }
        boolean swept = sweep();
        return group.read(level, () -> checked(swept && group.level() >= 2 ? Set.of() : expired(key), query));
    }

    private record Answer<T extends @Nullable Object>(T value) {}

    private Set<Bytes> expired(@Nullable Bytes key) {
        // A collection of another type is in the way until all its entries have expired.
        Bytes only = table.otherType(name, type) == null ? key : null;
        return table.expired(name, only, group.host().clock().instant());
    }

    private <T extends @Nullable Object> T checked(Set<Bytes> expired, Function<Set<Bytes>, T> query) {
        guard.check(name);
        String other = table.otherType(name, type);
        if (other != null && expired.size() < table.keys(name).size()) {
            throw wrongType(other);
        }
        return query.apply(expired);
    }

    /** Has the log remove the expired entries, and returns whether it answered. */
    private boolean sweep() {
        try {
            group.call(new DataCommand.Tick());
            return true;
        } catch (MusterException e) {
            Driver.LOG.log(Level.DEBUG, () -> "expired entries were not removed: " + e.getMessage());
            return false;
        }
    }

    int size() {
        return readLive(null, expired -> table.keys(name).size() - expired.size());
    }

    long version() {
        return read(() -> table.version(name));
    }

    CompletableFuture<Long> reaches(long version, Duration timeout) {
        CompletableFuture<Long> reached = new CompletableFuture<>();
        awaitVersion(version, 0, Waits.deadline(group.host(), timeout), reached);
        return reached;
    }

    /** Follows the log, because only a replica that has applied a recovery can tell the index of a version. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback completes the result
    private void awaitVersion(long version, long index, long deadline, CompletableFuture<Long> reached) {
        Duration left = Waits.max(Waits.left(group.host(), deadline), Duration.ofMillis(1));
        group.group().whenApplied(index, left).whenComplete((applied, failure) -> {
            if (failure != null) {
                reached.completeExceptionally(failure);
            } else if (table.versionOf(applied) >= version) {
                reached.complete(table.versionOf(applied));
            } else if (index > 0 && Waits.left(group.host(), deadline).isNegative()) {
                reached.completeExceptionally(new StaleReadException(
                        "this node has not reached version " + version + " of '" + name + "' in time",
                        null,
                        applied + 1));
            } else if (!reached.isDone()) {
                awaitVersion(version, applied + 1, deadline, reached);
            }
        });
    }

    @Nullable
    Bytes find(Bytes key) {
        DataTable.Row row = this.<DataTable.@Nullable Row>readLive(
                key, expired -> expired.contains(key) ? null : table.find(name, key));
        return row == null ? null : row.value();
    }

    /** Iterates over the entries, each converted by a function. */
    <E> Iterator<E> iterator(Function<DataReply.Item, E> decode) {
        return new Pages<DataReply.Item>(last -> readLive(null, expired -> {
                    NavigableSet<Bytes> all = table.keys(name);
                    return Pages.take(
                            Pages.lazily(last == null ? all : all.tailSet(last.key(), false))
                                    .filter(key -> !expired.contains(key))
                                    .map(key -> new DataReply.Item(
                                            key, table.require(name, key).value(), 0)),
                            item -> item.key().size() + item.value().size());
                }))
                .decoded(decode, item -> update(item.key(), DataCommand.Condition.ALWAYS, Bytes.EMPTY, null, 0));
    }

    DataReply write(DataCommand.Typed command) {
        return write(command, group.options());
    }

    DataReply write(DataCommand.Typed command, WriteOptions options) {
        checkWritable();
        DataReply reply = guard.write(withBound(command), options);
        if (reply instanceof DataReply.WrongType wrong) {
            throw wrongType(wrong.type());
        }
        return reply;
    }

    private DataCommand.Typed withBound(DataCommand.Typed command) {
        boolean removes = command instanceof DataCommand.Update update && update.value() == null;
        return maxSize != UNBOUNDED && !removes && command instanceof DataCommand.MapWrite write
                ? new DataCommand.Bounded(write, maxSize)
                : command;
    }

    void checkWritable() {
        if (!writable) {
            throw new UnsupportedOperationException("this view of '" + name + "' is read-only");
        }
    }

    DataReply update(Bytes key, DataCommand.Condition when, Bytes expected, @Nullable Bytes value, long ttlMillis) {
        if (value != null) {
            admit(key, value);
        }
        return write(
                value != null && when == DataCommand.Condition.ALWAYS && ttlMillis == 0
                        ? new DataCommand.Put(name, type, key, value)
                        : new DataCommand.Update(name, type, key, when, expected, value, ttlMillis));
    }

    /** Replaces a value, where null stands for none, if its bytes are the expected ones. */
    DataReply swap(Bytes key, @Nullable Bytes expected, @Nullable Bytes value) {
        if (expected == null) {
            return update(key, DataCommand.Condition.ABSENT, Bytes.EMPTY, value, 0);
        }
        // Two values that each fit a command may not fit it together.
        return expected.size() > HASH_ABOVE && group.level() >= 2
                ? update(key, DataCommand.Condition.SAME_HASH, expected.hash(), value, DataCommand.KEEP_TTL)
                : update(key, DataCommand.Condition.EQUAL, expected, value, DataCommand.KEEP_TTL);
    }

    void clear() {
        write(new DataCommand.Clear(name, type));
    }

    /** Refuses an entry that does not fit. A replacement counts only by its growth. */
    void admit(Bytes key, Bytes value) {
        long weight = (long) DataTable.ENTRY_OVERHEAD + key.size() + value.size();
        if (table.bytes() + weight > maxBytes) {
            admit(weight - group.read(() -> DataTable.weight(key, table.find(name, key))));
        }
    }

    void admit(long growth) {
        if (growth <= 0 || table.bytes() + growth <= maxBytes) {
            return;
        }
        if (group.local(() -> table.anyExpired(group.host().clock().instant())) && sweep()) {
            // This replica may not have applied the removal yet.
            group.read(table::bytes);
        }
        if (table.bytes() + growth > maxBytes) {
            throw new OverloadedException("muster.collections.max-bytes (" + maxBytes + " bytes)", Driver.IDLE, null);
        }
    }

    /** Returns the value that a command replaced, removed or left unchanged, or null. */
    static @Nullable Bytes valueOf(DataReply reply) {
        return switch (reply) {
            case DataReply.Item item -> item.value();
            case DataReply.Unchanged unchanged -> unchanged.value();
            default -> null;
        };
    }

    static long millis(Duration ttl) {
        return millis("time to live", ttl);
    }

    static long millis(String what, Duration time) {
        if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(TTL_MAX) > 0) {
            throw new IllegalArgumentException("a " + what + " of " + time + ": use 1 millisecond to 100 years");
        }
        return time.toMillis();
    }

    /** Returns a check that ends an optimistic loop after {@code muster.write.timeout}. */
    Runnable contentionLimit() {
        long deadline = Waits.deadline(group.host(), group.options().timeout());
        return () -> {
            if (Waits.left(group.host(), deadline).isNegative()) {
                throw new ServiceException(
                        "MUSTER-0832",
                        ServiceException.Reason.UNAVAILABLE,
                        "other writes to '" + name + "' came first until muster.write.timeout, and nothing was changed:"
                                + " retry, or use a counter or a lock for this value");
            }
        };
    }

    private ServiceException wrongType(String stored) {
        return new ServiceException(
                "MUSTER-0830",
                ServiceException.Reason.CONFLICT,
                "'" + name + "' is a " + stored + ", not a " + type + ": use its type or another name, or add @Formerly"
                        + " to a class that was renamed");
    }
}
