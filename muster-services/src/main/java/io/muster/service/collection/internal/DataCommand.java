package io.muster.service.collection.internal;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.GroupClock;
import io.muster.service.internal.Levels;
import io.muster.service.internal.RequestKey;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The commands of the group {@code muster-data}. */
sealed interface DataCommand {
    /** As a time to live, keeps the entry's present deadline. A time to live of 0 removes the deadline. */
    long KEEP_TTL = -1;

    /** Removes the entries whose time to live has passed. */
    record Tick() implements DataCommand {}

    /** Tells the group the time of day. */
    @Added(level = Levels.TIME_OF_DAY)
    record SetClock(GroupClock.Reading reading) implements DataCommand {}

    /** Has no effect, and raises the group to the level of its entry. */
    @Added(level = Levels.EXPIRY_BY_LOG)
    record Upgrade() implements DataCommand {}

    /** Makes the group record all later {@link Removals}. */
    @Added(level = Levels.CACHES)
    record RecordRemovals() implements DataCommand {}

    /** Makes the loads of a map that have begun store nothing. */
    @Added(level = Levels.CACHES)
    record InvalidateLoads(String name) implements DataCommand {}

    /** Like {@link InvalidateLoads}, for a removal by value. It does not affect a {@link Compute}. */
    @Added(level = Levels.SWEEPS)
    record Sweep(String name) implements DataCommand {}

    /** A command for one collection, which is refused unless it comes with the claims that the name requires. */
    sealed interface Named extends DataCommand {
        String name();
    }

    /** A command with the claims that the calling node has found in its own ticket. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record WithClaims(Named command, List<Restrictions.Claim> claims) implements DataCommand {}

    /** Adds a required claim to a collection, or removes all its required claims if {@code claim} is null. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Restrict(String name, Restrictions.@Nullable Claim claim) implements Named {}

    /** Removes a collection of any type. */
    record Delete(String name) implements Named {}

    /** A command that is refused if the collection has another type. */
    sealed interface Typed extends Named {

        String type();
    }

    /** A command that can add entries to a map. */
    sealed interface MapWrite extends Typed {}

    /** The unconditional form of {@link Update}, which is shorter. */
    record Put(String name, String type, Bytes key, Bytes value) implements MapWrite {}

    /** Puts a value, or removes the key if the value is null, provided that the condition holds. */
    record Update(
            String name,
            String type,
            Bytes key,
            Condition when,
            Bytes expected,
            @Nullable Bytes value,
            long ttlMillis) implements MapWrite {}

    /** Puts a loaded value, unless the key is present or was removed after the version {@code since}. */
    @Added(level = Levels.CACHES)
    record Load(String name, String type, Bytes key, Bytes value, long ttlMillis, long since) implements MapWrite {}

    /** Like a {@link Load}, but also after a {@link Sweep}. */
    @Added(level = Levels.SWEEPS)
    record Compute(Load load) implements MapWrite {
        @Override
        public String name() {
            return load.name();
        }

        @Override
        public String type() {
            return load.type();
        }
    }

    /** Adds to the number of a key. Only a new entry gets the time to live. */
    @Added(level = Levels.CACHES)
    record Increment(String name, String type, Bytes key, long delta, long ttlMillis) implements MapWrite {}

    enum Condition {
        ALWAYS,
        ABSENT,
        PRESENT,
        EQUAL,
        /** The value's SHA-256 hash must equal the expected bytes. Requires command level 2. */
        SAME_HASH
    }

    record PutAll(String name, String type, List<Bytes> keys, List<Bytes> values) implements MapWrite {
        /**
         * Returns the command of a caller. Under a key it is sorted, because a repetition must be equal, and a map or
         * set may have another order in another process.
         */
        static PutAll of(String name, String type, List<Bytes> keys, List<Bytes> values) {
            if (!RequestKey.isPresent()) {
                return new PutAll(name, type, keys, values);
            }
            SortedMap<Bytes, Bytes> sorted = new TreeMap<>();
            for (int i = 0; i < keys.size(); i++) {
                sorted.put(keys.get(i), values.get(i));
            }
            return new PutAll(name, type, List.copyOf(sorted.keySet()), List.copyOf(sorted.values()));
        }
    }

    /**
     * Puts entries, and replies only with their number, so that no old value is kept for a retry.
     *
     * @param deadlines for each entry, the log time in epoch milliseconds at which it expires, or 0
     * @param overwrite whether a present entry is replaced
     */
    @Added(level = Levels.PUT_BACK)
    record PutBack(
            String name, String type, List<Bytes> keys, List<Bytes> values, List<Long> deadlines, boolean overwrite)
            implements Typed {}

    record Clear(String name, String type) implements Typed {}

    record Add(String name, String type, long delta) implements Typed {}

    /**
     * Removes at most one element of a list and inserts {@code values} in its place. If {@code fromEnd} is true, {@code
     * index} is the number of elements after that place. If {@code expected} is not null, the removed element must
     * equal it.
     */
    record Splice(
            String name,
            String type,
            int index,
            boolean fromEnd,
            boolean remove,
            @Nullable Bytes expected,
            List<Bytes> values)
            implements Typed {}

    record Swap(String name, String type, int first, int second) implements Typed {}

    record Truncate(String name, String type, int size) implements Typed {}

    /**
     * Puts an item into a priority queue. If {@code value} is null, it only changes the priority of an existing item.
     */
    record Offer(
            String name, String type, Bytes key, @Nullable Bytes value, long priority, int capacity) implements Typed {}

    record Poll(String name, String type, boolean highest) implements Typed {}

    record RemoveRange(String name, String type, long lowest, long highest) implements Typed {}

    /** Applies a write, and then evicts the least recently written entries until at most {@code maxSize} remain. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Bounded(MapWrite write, int maxSize) implements Typed {
        @Override
        public String name() {
            return write.name();
        }

        @Override
        public String type() {
            return write.type();
        }
    }

    /** Puts several items of a priority queue. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record OfferAll(String name, String type, List<DataReply.Item> items) implements Typed {}

    /** Replaces the value of a present item. If {@code expectedHash} is not null, the old value must have that hash. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record SetValue(
            String name, String type, Bytes key, @Nullable Bytes expectedHash, Bytes value) implements Typed {}

    /** Removes the entries whose keys start with some bytes. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record RemovePrefix(String name, String type, Bytes prefix) implements Typed {}

    /** Appends elements to a queue with acknowledgements. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Enqueue(String name, String type, List<Bytes> values) implements Typed {}

    /** Takes the oldest available element of a queue, which becomes available again after {@code millis}. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Take(String name, String type, long millis) implements Typed {}

    /** Acknowledges, releases or extends the delivery of a queue element that {@code token} identifies. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Settle(String name, String type, Bytes key, long token, Settlement how, long millis) implements Typed {}

    enum Settlement {
        ACKNOWLEDGE,
        RELEASE,
        EXTEND
    }

    /** Sets the count of a latch that has none. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record SetCount(String name, String type, int count) implements Typed {}

    /** Decrements a latch; once for each party, unless the party is empty. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record CountDown(String name, String type, Bytes party) implements Typed {}

    /**
     * Adds a call to a barrier, or renews its entry. The reply is the token of the call's round, or 0 while it waits.
     */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Arrive(String name, String type, Bytes call, Bytes party, int parties) implements Typed {}

    /** Reserves a block of {@code count} ids. The reply is the first id of the block. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record DrawIds(String name, String type, int count) implements Typed {}
}
