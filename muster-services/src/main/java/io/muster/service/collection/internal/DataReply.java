package io.muster.service.collection.internal;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import org.jspecify.annotations.Nullable;

/** The replies of the group {@code muster-data}. */
sealed interface DataReply {
    /** The command took effect, and did not replace or remove an entry. */
    record Done() implements DataReply {}

    /** The command took effect, and this is what it replaced or removed. */
    record Item(Bytes key, Bytes value, long priority) implements DataReply {}

    /** The command took effect; the number is a count or a counter's value. */
    record Count(long value) implements DataReply {}

    /** The command's condition did not hold, so nothing changed. {@code value} is the current value, if any. */
    record Unchanged(@Nullable Bytes value) implements DataReply {}

    /** The command's index is outside the list, which has {@code size} elements. */
    record OutOfRange(int size) implements DataReply {}

    /** The command was refused, because the collection is stored with the different type {@code type}. */
    record WrongType(String type) implements DataReply {}

    /** An element of a queue was taken. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Delivered(Bytes key, Bytes value, long token, int attempt) implements DataReply {}

    /** The arrival was refused, because the waiting calls have named a different number of parties, {@code parties}. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record OtherParties(int parties) implements DataReply {}

    /** The command lacks a claim that the name requires. */
    @Added(level = Levels.QUEUES_AND_LATCHES)
    record Restricted() implements DataReply {}
}
