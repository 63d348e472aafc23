package io.muster.service.entity.internal;

import io.muster.service.internal.Bytes;
import java.util.List;

/** The response to a {@link DirectRequest}. */
sealed interface DirectResponse {
    record Returned(Bytes value) implements DirectResponse {}

    record Threw(Bytes failure) implements DirectResponse {}

    /** One page of a stream. {@code stream} is the number of the open stream, or 0 if this is the last page. */
    record Page(long token, long stream, List<Bytes> elements) implements DirectResponse {}

    /** Nothing has run, and the request may be sent again. */
    record Refused(String reason) implements DirectResponse {}

    record MailboxFull() implements DirectResponse {}

    /** The leader lacks the type or the method. */
    record NotKnown() implements DirectResponse {}

    /** The call was removed before it began. Only a {@link NestedRequest.Send} gets this response. */
    record Withdrawn() implements DirectResponse {}

    /** The shard moved while the method ran. */
    record Interrupted() implements DirectResponse {}
}
