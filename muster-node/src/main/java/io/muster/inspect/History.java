package io.muster.inspect;

import io.muster.ServiceException;
import io.muster.codes.NodeCodes;
import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The past of one node's replicas. Thread-safe. */
public interface History {
    /** The index that stands for the last acknowledged write, whatever the clocks say. */
    long LATEST = Long.MAX_VALUE;

    /**
     * The earliest state of a group that this node can rebuild.
     *
     * @param bytes the disk space that the retention takes
     * @param shortened why the node keeps less than the retention, or an empty string
     */
    record Span(String group, long earliestIndex, Instant earliestTime, long bytes, String shortened) {}

    /**
     * A search for writes. An empty text or method matches all.
     *
     * @param key a JSON tree that an argument must have as a whole value, at any depth; or null
     * @param from the index at which the search begins, or 0 for the end at which its order begins
     */
    record Search(
            String target,
            String method,
            String text,
            @Nullable Object key,
            Instant since,
            Instant before,
            boolean oldestFirst,
            long from,
            int limit) {}

    /**
     * A log entry that matches a search, described by its first matching call.
     *
     * @param calls the number of matching calls, which exceeds 1 only in a bulk write
     * @param arguments JSON with sensitive values masked
     * @param repeats the index of an earlier entry with the same idempotency key, or 0 if none was found
     */
    record LoggedWrite(
            long index, Instant time, String method, int calls, boolean voided, String arguments, long repeats) {}

    /** The entry from which this node has the log without a gap. The time is null if no write follows it. */
    record LogStart(long index, @Nullable Instant time) {}

    /** A page of a search, which continues at the index {@code next} unless that is 0. */
    record WritePage(List<LoggedWrite> writes, long next, LogStart start) {}

    /**
     * A rebuilt state. It is not a replica, and nothing changes it.
     *
     * @param time the log time of its last write
     * @param check throws once the state must be released; its user calls it regularly
     */
    record Rewound(CommandHandler handler, long index, Instant time, Runnable check) {}

    /** Returns the span of each group that has a history. */
    List<Span> spans(Duration timeout);

    /** Lists retained writes. A search that has used half of its time returns what it has found. */
    WritePage writes(String group, Rewindable code, Search search, Duration timeout);

    /**
     * Rebuilds a group, and returns what {@code use} makes of it on another thread. The state is released afterwards.
     *
     * @param index the last entry to include, unless {@code time} is given
     */
    <T> T rewind(
            String group,
            Rewindable code,
            long index,
            @Nullable Instant time,
            Duration timeout,
            Function<Rewound, T> use);

    /** Returns the handler of a local replica. */
    Rewindable codeOf(String group);

    /** Returns the handler of a group that has a history. */
    CommandHandler handlerOf(String group);

    /** Deletes the retained files durably, and ends a running rewind. History begins again at each newest snapshot. */
    CompletableFuture<Boolean> erase();

    /** Returns the exception for a request that the history cannot answer. */
    static ServiceException refusal(String why) {
        return new ServiceException(NodeCodes.HISTORY_UNAVAILABLE, ServiceException.Reason.CONFLICT, why);
    }
}
