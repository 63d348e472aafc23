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
     * @param rewind the latest recovery of the shard, if an execution that it has lost may be started again; or null
     */
    record Step(
            String shard,
            long token,
            String key,
            Duration timeout,
            @Nullable SqlOperation operation,
            boolean transactional,
            @Nullable Rewind rewind) {
        /** Creates a step that is not compared with the executions that a recovery has lost. */
        public Step(
                String shard,
                long token,
                String key,
                Duration timeout,
                @Nullable SqlOperation operation,
                boolean transactional) {
            this(shard, token, key, timeout, operation, transactional, null);
        }

        /** Creates a step whose key alone identifies it. */
        public Step(String shard, long token, String key, Duration timeout) {
            this(shard, token, key, timeout, null, false);
        }
    }

    /**
     * The latest restore or forced new cluster of a shard.
     *
     * @param shard the name of the shard
     * @param token the token of its leader
     * @param recovery the {@linkplain io.muster.ApplyContext#recovery number of the recovery}, or 0 if there was none
     * @param since the log time of the last entry that the recovery has kept, or 0 if that is not known
     */
    record Rewind(String shard, long token, long recovery, long since) {}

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

    /**
     * The row of this step holds the outcome of another operation, or its execution is ahead. The step has not run, and
     * needs an operator.
     */
    record Foreign(String reason) implements Result {}

    /** A later leader has raised the fence. Record nothing. */
    record Fenced() implements Result {}

    /** Makes one attempt. */
    Result run(Step step, Work work);

    /**
     * Lists the owners of the steps that have committed beyond a rewound log, once for each recovery. It returns at
     * once and works in the background, so a worker may call it in every scan.
     *
     * @return whether the list is complete; no row may be swept before
     */
    boolean compare(Rewind rewind);

    /**
     * Deletes the rows of a shard that are older than 7 days, start with a prefix and are no longer open. It returns at
     * once, and works in the background at most once an hour, so a worker may call it in every scan.
     */
    void sweep(String shard, String prefix, Predicate<String> open);
}
