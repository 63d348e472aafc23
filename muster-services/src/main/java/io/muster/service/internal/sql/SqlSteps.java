package io.muster.service.internal.sql;

import io.muster.service.internal.Bytes;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs steps whose SQL commits together with their result. Implementations are thread-safe. */
public interface SqlSteps {
    /**
     * A step to attempt.
     *
     * @param shard the name of the shard that runs it
     * @param token the token of that shard's leader, or 0 to run without a fence
     * @param key its identity in all attempts, unique in the database; it starts with the prefix of its service
     * @param timeout how long one attempt may take
     * @param operation what it does, or null if no recovery can give its key to another operation
     * @param transactional whether it runs in a transaction of the container, if there is one
     */
    record Step(
            String shard,
            long token,
            String key,
            Duration timeout,
            @Nullable SqlOperation operation,
            boolean transactional) {
        /** Creates a step whose key alone identifies it. */
        public Step(String shard, long token, String key, Duration timeout) {
            this(shard, token, key, timeout, null, false);
        }
    }

    /** The user's code, which runs on the calling thread. */
    interface Work {
        /** Returns the encoded result. The connection cannot be committed or closed. */
        Bytes run(Connection connection) throws Exception;
    }

    /** How an attempt has ended. */
    sealed interface Result {}

    /** The SQL is committed, by this attempt or an earlier one. */
    record Committed(Bytes result) implements Result {}

    /**
     * The work threw, passed its timeout ({@link TimeoutException}), or has stalled too often. No attempt has committed
     * or can do so.
     */
    record Failed(Throwable cause) implements Result {}

    /** The database is absent, or the outcome is in doubt. This was no attempt: wait, and run the step again. */
    record Stalled(String reason) implements Result {}

    /** The row of this step holds the outcome of another operation. The step has not run, and needs an operator. */
    record Foreign(String reason) implements Result {}

    /** A later leader has raised the fence. Record nothing. */
    record Fenced() implements Result {}

    /** Makes one attempt. */
    Result run(Step step, Work work);

    /**
     * Deletes the rows of a shard that are older than 7 days, start with a prefix and are no longer open. It returns at
     * once, and works in the background at most once an hour, so a worker may call it in every scan.
     */
    void sweep(String shard, String prefix, Predicate<String> open);
}
