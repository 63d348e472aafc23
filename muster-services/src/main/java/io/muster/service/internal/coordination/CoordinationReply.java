package io.muster.service.internal.coordination;

import io.muster.codec.type.Added;
import io.muster.service.internal.Levels;

/** The replies of the group {@code muster-locks}. */
public sealed interface CoordinationReply {
    /** The command took effect, now or earlier. */
    record Done(long logTime) implements CoordinationReply {}

    /** The command names a time after the log time, and had no effect. */
    record Early(long logTime) implements CoordinationReply {}

    /** The lease or token of the command is no longer valid. */
    record Stale() implements CoordinationReply {}

    /** The lease is open. */
    record Opened(long lease) implements CoordinationReply {}

    /** The node already has the lease {@code lease}, which an {@code Open} command must name in order to replace it. */
    record Occupied(long lease) implements CoordinationReply {}

    /** The request holds a permit with this fencing token, or is queued if the token is 0. */
    record Claimed(long token) implements CoordinationReply {}

    /** No permit is free, and the request does not wait. */
    record Busy() implements CoordinationReply {}

    /** The name is in use with another number of permits. */
    record Conflict(int permits) implements CoordinationReply {}

    /**
     * The permits are available after {@code delayMillis}. They are reserved if the caller is willing to wait that
     * long.
     */
    @Added(level = Levels.RATES_AND_TASKS)
    record Permits(boolean reserved, long delayMillis) implements CoordinationReply {}

    /** The rate limiter is in use with another period. */
    @Added(level = Levels.RATES_AND_TASKS)
    record OtherPeriod(long periodMillis) implements CoordinationReply {}
}
