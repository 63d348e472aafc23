package io.muster.service.collection.internal;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import org.jspecify.annotations.Nullable;

/** The replies of the group {@code muster-data}. */
sealed interface DataReply {
    /** The command took effect and displaced nothing. */
    record Done() implements DataReply {}

    /** The command took effect, and this is what it replaced or removed. */
    record Item(Bytes key, Bytes value, long priority) implements DataReply {}

    /** The command took effect; the number is a count or a counter's value. */
    record Count(long value) implements DataReply {}

    /** The condition did not hold; the value is the present one. */
    record Unchanged(@Nullable Bytes value) implements DataReply {}

    /** An index is outside the list of this size. */
    record OutOfRange(int size) implements DataReply {}

    /** The collection has this other type. */
    record WrongType(String type) implements DataReply {}

    /** An element of a queue was taken. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Delivered(Bytes key, Bytes value, long token, int attempt) implements DataReply {}

    /** The barrier waits for this other number of parties. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record OtherParties(int parties) implements DataReply {}

    /** The command lacks a claim that the name requires. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Restricted() implements DataReply {}
}
