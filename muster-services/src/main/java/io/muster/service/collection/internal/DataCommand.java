package io.muster.service.collection.internal;

import io.muster.codec.Added;
import io.muster.service.internal.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of the group {@code muster-data}. */
sealed interface DataCommand {
    /** The time to live that leaves an entry's timer as it is; 0 removes the timer. */
    long KEEP_TTL = -1;

    /** Removes the entries whose time to live has passed. */
    record Tick() implements DataCommand {}

    /** Raises the group to level 2. */
    @Added(level = 2)
    record Upgrade() implements DataCommand {}

    /** Removes a collection of any type. */
    record Delete(String name) implements DataCommand {}

    /** A command that is refused if the collection has another type. */
    sealed interface Typed extends DataCommand {
        String name();

        String type();
    }

    /** The unconditional form of {@link Update}, which is shorter. */
    record Put(String name, String type, Bytes key, Bytes value) implements Typed {}

    /** Puts a value, or removes the key if the value is null, provided that the condition holds. */
    record Update(
            String name,
            String type,
            Bytes key,
            Condition when,
            Bytes expected,
            @Nullable Bytes value,
            long ttlMillis) implements Typed {}

    enum Condition {
        ALWAYS,
        ABSENT,
        PRESENT,
        EQUAL,
        /** The expected bytes are the SHA-256 hash of the value. Level 2. */
        SAME_HASH
    }

    record PutAll(String name, String type, List<Bytes> keys, List<Bytes> values) implements Typed {}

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
}
