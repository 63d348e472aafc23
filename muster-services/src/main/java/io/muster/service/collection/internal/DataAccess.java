package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.codes.ServiceCodes;
import io.muster.options.OptionScope;
import io.muster.options.ScopedStage;
import io.muster.read.StaleReadException;
import io.muster.service.internal.AppliedCallException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.stalls.OverloadWait;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes one collection through this node.
 *
 * @param group the group of all collections
 * @param table this node's replica, which is empty on a client
 * @param reads the queries
 * @param waiters the waiting calls of this node
 * @param guard the check of restrictions
 * @param space the bound of all collections together
 * @param name the name of the collection
 * @param type its kind and the names of its types
 * @param stored refuses the collection if this build would misread its values
 * @param level the consistency of reads
 * @param writable false for a read-only view
 * @param maxSize the size beyond which a write to a map evicts entries
 */
record DataAccess(
        ServiceGroup<DataCommand, DataReply> group,
        DataTable table,
        DataReads reads,
        Waiters waiters,
        ClaimGuard guard,
        DataSpace space,
        String name,
        String type,
        TypeCheck stored,
        Consistency level,
        boolean writable,
        int maxSize) {
    static final int UNBOUNDED = Integer.MAX_VALUE;
    static final int PAGE_ENTRIES = 256;
    static final int PAGE_BYTES = 1 << 20;

    private static final int HASH_ABOVE = 256;
    private static final Duration TTL_MAX = Duration.ofDays(36_525);

    DataAccess readOnly() {
        return new DataAccess(group, table, reads, waiters, guard, space, name, type, stored, level, false, maxSize);
    }

    DataAccess bounded(int size) {
        if (size < 1) {
            throw new IllegalArgumentException("a size bound of " + size + " for '" + name + "': use 1 or more");
        }
        return new DataAccess(group, table, reads, waiters, guard, space, name, type, stored, level, writable, size);
    }

    DataAccess at(Consistency other) {
        if (other == Consistency.SESSION || other == Consistency.BOUNDED) {
            throw new IllegalArgumentException(
                    "a collection cannot be read at level " + other + ": use LINEARIZABLE, LEASE or LOCAL");
        }
        return new DataAccess(group, table, reads, waiters, guard, space, name, type, stored, other, writable, maxSize);
    }

    /**
     * Runs a query.
     *
     * <p>The clocks of the nodes differ, so only a log entry can expire an entry for all of them. A read that finds an
     * entry past its deadline therefore first writes a command that removes expired entries. If that write fails, the
     * read uses the replica's clock.
     */
    DataQuery.Found read(DataQuery query) {
        DataQuery.Found found =
                read(query, level == Consistency.LOCAL ? DataReads.Expiry.BY_CLOCK : DataReads.Expiry.REFUSE);
        return found != null
                ? found
                : Objects.requireNonNull(
                        read(query, space.sweep() ? DataReads.Expiry.BY_LOG : DataReads.Expiry.BY_CLOCK));
    }

    /** Runs a query without regard to deadlines, restrictions and the stored type. */
    DataQuery.Found unchecked(Consistency other, DataQuery query) {
        return Objects.requireNonNull(
                reads.read(other, new DataReads.Read(name, type, query, DataReads.Expiry.UNCHECKED))
                        .found());
    }

    private DataQuery.@Nullable Found read(DataQuery query, DataReads.Expiry expiry) {
        stored.beforeRead();
        DataReads.Answer answer = reads.read(level, new DataReads.Read(name, type, query, expiry));
        guard.require(name, answer.claims());
        if (answer.otherType() != null) {
            throw wrongType(answer.otherType());
        }
        return answer.found();
    }

    /** Runs a query whose result is a count, and returns that count. */
    int count(DataQuery query) {
        return Math.toIntExact(read(query).number());
    }

    int size() {
        return count(new DataQuery.Size());
    }

    long version() {
        return read(new DataQuery.Version()).number();
    }

    CompletableFuture<Long> reaches(long version, Duration timeout) {
        CompletableFuture<Long> reached = new CompletableFuture<>();
        long deadline = Waits.deadline(group.host(), timeout);
        if (group.onClient()) {
            group.host().start("muster-version", () -> reads.awaitVersion(name, version, deadline, reached));
        } else {
            awaitVersion(version, 0, deadline, reached);
        }
        return ScopedStage.of(OptionScope.current(), reached);
    }

    /**
     * Completes {@code reached} when this replica has reached {@code version}. It checks again after each applied index
     * instead of computing the index to wait for. A recovery changes the mapping from versions to indexes, and a
     * replica knows the new mapping only once it has applied the recovery.
     */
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
        return read(new DataQuery.Find(key)).value();
    }

    /** Iterates over the entries, each converted by a function. */
    <E> Iterator<E> iterator(Function<DataReply.Item, E> decode) {
        return new PageIterator<DataQuery.Entry>(last -> read(new DataQuery.Page(last == null ? null : last.key()))
                        .entries())
                .decoded(
                        entry -> decode.apply(entry.item()),
                        entry -> update(entry.key(), DataCommand.Condition.ALWAYS, Bytes.EMPTY, null, 0));
    }

    /** Writes a command as the write of the caller's block. */
    DataReply write(DataCommand.Typed command) {
        return write(command, null);
    }

    /** Like the other {@code write}, unless the call has an idempotency key of its own. */
    DataReply write(DataCommand.Typed command, @Nullable String own) {
        checkWritable();
        return RequestKey.write(
                change(), own, key -> send(command, group.options().withIdempotencyKey(key)));
    }

    /** Returns the name of a write to this collection, for {@link RequestKey}. */
    String change() {
        return "a change to '" + name + "'";
    }

    /** Throws if the caller's block has a key, which cannot cover a method with several commands. */
    void refuseKey(String method) {
        RequestKey.refuse(method + " on '" + name + "'");
    }

    /** Writes a command that does not count as the write of the caller's block. */
    DataReply send(DataCommand.Typed command, WriteOptions options) {
        checkWritable();
        // Checks the stored types before the write, because a command may remove a value that then cannot be decoded.
        stored.beforeRead();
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

    /** Replaces a value if its stored bytes equal {@code expected}. Null stands for an absent entry. */
    DataReply swap(Bytes key, @Nullable Bytes expected, @Nullable Bytes value) {
        return swap(key, expected, value, DataCommand.KEEP_TTL);
    }

    /** Like {@link #swap(Bytes, Bytes, Bytes)}, with a time to live for the new value. */
    DataReply swap(Bytes key, @Nullable Bytes expected, @Nullable Bytes value, long ttlMillis) {
        if (expected == null) {
            return update(key, DataCommand.Condition.ABSENT, Bytes.EMPTY, value, Math.max(0, ttlMillis));
        }
        // Sends a large expected value as a hash, because two large values may not fit into one command.
        return expected.size() > HASH_ABOVE
                ? update(key, DataCommand.Condition.SAME_HASH, expected.hash(), value, ttlMillis)
                : update(key, DataCommand.Condition.EQUAL, expected, value, ttlMillis);
    }

    /** Returns the first entry of a linearizable query, which a command is about to displace, or null. */
    DataQuery.@Nullable Entry beforeDisplacing(DataQuery query) {
        checkWritable();
        return at(Consistency.LINEARIZABLE).read(query).first();
    }

    /**
     * Decodes the value that a command has displaced. The caller has checked the value beforehand, so this fails only
     * if another write came in between.
     *
     * @param putBack undoes the command, and tells whether it could
     */
    <T> T displaced(Supplier<T> decoder, BooleanSupplier putBack) {
        try {
            return decoder.get();
        } catch (ServiceException unreadable) {
            if (RequestKey.isPresent()) {
                // Each repetition would put the value back again.
                throw new AppliedCallException(
                        "the call has taken a value from '" + name + "', which its key keeps", unreadable);
            }
            String fate;
            try {
                fate = putBack.getAsBoolean() ? "has put it back" : "a later write has taken its place";
            } catch (MusterException e) {
                fate = "has failed to put it back (" + e.getMessage() + ")";
            }
            throw new AppliedCallException("the call has taken a value from '" + name + "' and " + fate, unreadable);
        }
    }

    void clear() {
        write(new DataCommand.Clear(name, type));
    }

    /** Throws if the collections have no room for an entry. For a replacement, only the growth counts. */
    void admit(Bytes key, Bytes value) {
        stored.beforeWrite();
        long weight = (long) DataTable.ENTRY_OVERHEAD + key.size() + value.size();
        if (!space.fits(weight)) {
            Bytes old =
                    unchecked(Consistency.LINEARIZABLE, new DataQuery.Find(key)).value();
            admit(old == null ? weight : (long) value.size() - old.size());
        }
    }

    void admit(long growth) {
        stored.beforeWrite();
        OverloadWait.forHeap(() -> checkRoom(growth));
    }

    private void checkRoom(long growth) {
        try {
            space.admit(growth);
        } catch (OverloadedException full) {
            // A repetition only fetches its result.
            if (group.stored(RequestKey.first()).isEmpty()) {
                throw full;
            }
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

    /**
     * Returns a check for a loop of compare-and-set attempts. It throws once {@code muster.write.timeout} has passed.
     */
    Runnable contentionLimit() {
        long deadline = Waits.deadline(group.host(), group.options().timeout());
        return () -> {
            if (Waits.left(group.host(), deadline).isNegative()) {
                throw new ServiceException(
                        ServiceCodes.UPDATE_CONTENDED,
                        ServiceException.Reason.UNAVAILABLE,
                        "other writes to '" + name + "' came first until muster.write.timeout, and nothing was changed:"
                                + " retry, or use a counter or a lock for this value");
            }
        };
    }

    private ServiceException wrongType(String stored) {
        return new ServiceException(
                ServiceCodes.OTHER_COLLECTION,
                ServiceException.Reason.CONFLICT,
                "'" + name + "' is a " + stored + ", not a " + type + ": use its type or another name, or add @Formerly"
                        + " to a class that was renamed");
    }
}
