package io.muster.service.internal.sql;

import io.muster.service.internal.Bytes;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs steps whose SQL commits together with their result. Implementations are thread-safe. */
public interface SqlSteps {
    /**
     * A step to attempt.
     *
     * @param shard the name of the shard that runs it
     * @param token the fencing token of that shard's leader, or 0 to run without fencing
     * @param key its identity in all attempts, unique in the database; it starts with the prefix of its service
     * @param timeout how long one attempt may take
     * @param operation what it does, or null if no recovery can give its key to another operation
     * @param transactional whether its method has {@code @Transactional}, so that it must not run outside of JTA
     * @param rewind the shard's latest recovery, if an execution lost in that recovery may be started again; or null
     */
    record Step(
            String shard,
            long token,
            String key,
            Duration timeout,
            @Nullable SqlOperation operation,
            boolean transactional,
            @Nullable Rewind rewind) {}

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
     * The work has thrown, timed out ({@link TimeoutException}), or stalled too often. No attempt has committed or can
     * still commit.
     */
    record Failed(Throwable cause) implements Result {}

    /**
     * The database is absent, or the outcome is in doubt. This does not count as an attempt: wait, and run the step
     * again.
     */
    record Stalled(String reason) implements Result {}

    /**
     * The step has had no effect in the database, and needs an operator. Its row holds the outcome of another
     * operation, an execution with the same key has committed SQL and was then lost in a recovery, or it has met a
     * {@link ParkingCause}.
     */
    record Parked(String reason) implements Result {}

    /** A later leader of the shard has stored a higher fencing token. The caller must record no outcome. */
    record Fenced() implements Result {}

    /** Makes one attempt. */
    default Result run(Step step, Work work) {
        return run(step, List::of, work);
    }

    /** Makes one attempt, and masks the sensitive values of the work in the reason of a stall. */
    Result run(Step step, Supplier<List<String>> secrets, Work work);

    /**
     * Builds the operator's list of executions and entities whose steps have committed in the database but were lost
     * from the log, once for each recovery. It returns at once and works in the background, so a worker may call it in
     * every scan.
     *
     * @return whether the list is complete; until then, {@code sweep} must not be called
     */
    boolean compare(Rewind rewind);

    /**
     * Deletes a shard's rows of {@code muster_effect} that are older than 7 days, have a key that starts with {@code
     * prefix}, and fail the test {@code open}. It returns at once, and works in the background at most once an hour, so
     * a worker may call it in every scan.
     */
    void sweep(String shard, String prefix, Predicate<String> open);
}
