package io.muster.service.collection.internal;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of the group {@code muster-data}. */
sealed interface DataCommand {
    /** The time to live that leaves an entry's timer as it is; 0 removes the timer. */
    long KEEP_TTL = -1;

    /** Removes the entries whose time to live has passed. */
    record Tick() implements DataCommand {}

    /** Raises the group to level 2. */
    @Added(level = Levels.EXPIRY_BY_LOG)
    record Upgrade() implements DataCommand {}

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

    enum Condition {
        ALWAYS,
        ABSENT,
        PRESENT,
        EQUAL,
        /** The expected bytes are the SHA-256 hash of the value. Level 2. */
        SAME_HASH
    }

    record PutAll(String name, String type, List<Bytes> keys, List<Bytes> values) implements MapWrite {}

    record Clear(String name, String type) implements Typed {}

    record Add(String name, String type, long delta) implements Typed {}

    /**
     * Removes at most one element of a list and inserts others in its place. With {@code fromEnd} the index counts the
     * elements behind that place. If {@code expected} is not null, the removed element must equal it.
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

    /** Puts an item of a queue. Without a value it only changes the priority of a present item. */
    record Offer(
            String name, String type, Bytes key, @Nullable Bytes value, long priority, int capacity) implements Typed {}

    record Poll(String name, String type, boolean highest) implements Typed {}

    record RemoveRange(String name, String type, long lowest, long highest) implements Typed {}

    /** Applies a write, and then evicts the least recently written entries beyond a size. */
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

    /** Delivers the oldest available element for a time. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Take(String name, String type, long millis) implements Typed {}

    /** Ends or extends the delivery with this token. */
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

    /** Adds a call to a barrier or keeps it there. The reply is the token of its round, or 0 while it waits. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Arrive(String name, String type, Bytes call, Bytes party, int parties) implements Typed {}

    /** Draws a block of ids; the reply is the first. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record DrawIds(String name, String type, int count) implements Typed {}
}
