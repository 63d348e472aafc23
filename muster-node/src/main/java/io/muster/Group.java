package io.muster;

import io.muster.read.ClientSession;
import io.muster.read.ReadOptions;
import io.muster.spi.QueryHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A Raft group, accessed through this node. Writes go through the group's leader; reads are served locally. This
 * interface is thread-safe.
 */
public interface Group {
    /** {@return the group name, such as {@code default}} */
    String name();

    /**
     * Returns whether this node holds a replica of the group. The result is false on a {@linkplain
     * MusterConfig#client client}, and for a shard that is {@linkplain Administration#place placed} on other nodes.
     * Writes are forwarded as usual. A client reads the application's groups through a member; reads of such a shard
     * fail with {@link GroupException.Reason#NOT_HERE}.
     *
     * @return true unless only other nodes hold the group
     */
    boolean isLocal();

    /**
     * Allocates a command id, with which a write can be retried without being applied twice. Reuse the id only to retry
     * the same write after an unknown outcome or a rejection. A different command sent with a used id receives the
     * result of the first command.
     *
     * <p>A write that has not returned a result can be retried for about a minute. A write that has returned one can be
     * retried while it is among this node's last few dozen writes. A later retry fails with {@link
     * SessionExpiredException}; it is never applied a second time.
     *
     * @return a unique id
     */
    CommandId newCommand();

    /**
     * Submits an encoded command without blocking. The future completes on a virtual thread once the command is
     * committed and applied. Retryable failures are retried with the same id until the deadline; only an overloaded
     * node rejects the call immediately. Bytes that are not a command of this group are rejected before they enter the
     * log.
     *
     * @param command the encoded command; not copied, so do not modify it afterwards
     * @param options the timeout, command id and idempotency key
     * @return a future that completes with the result, or exceptionally with a {@link MusterException}
     */
    CompletableFuture<CommandResult> submit(byte[] command, WriteOptions options);

    /**
     * Submits an encoded command and waits for its result. Unlike {@link #submit}, this method waits until the deadline
     * for capacity on an overloaded node.
     *
     * @param command the encoded command; not copied, so do not modify it afterwards
     * @param options the timeout, command id and idempotency key
     * @return the result
     * @throws MusterException if the command could not be applied, or its outcome is not known
     */
    CommandResult call(byte[] command, WriteOptions options);

    /**
     * Writes a command of the group's {@link StateMachine} and waits for its result. An exception thrown by the state
     * machine, even a checked one, is rethrown here, with its own type if it can be rebuilt.
     *
     * @param <R> type of results
     * @param command a command of the state machine's type
     * @param timeout the time limit of the call
     * @return the result
     * @throws MusterException if the command could not be applied, or its outcome is not known
     * @throws IllegalStateException if the group has no typed state machine
     */
    @SuppressWarnings("TypeParameterUnusedInFormals") // the result type is the state machine's, known to the caller
    <R extends @Nullable Object> R write(Object command, Duration timeout);

    /**
     * Writes a command of the group's {@link StateMachine} without waiting.
     *
     * @param <R> type of results
     * @param command a command of the state machine's type
     * @param timeout the time limit of the call
     * @return a future for the result; it fails with the application's exception or a {@link MusterException}
     * @throws IllegalStateException if the group has no typed state machine
     */
    <R extends @Nullable Object> CompletableFuture<R> writeAsync(Object command, Duration timeout);

    /**
     * Submits several encoded commands as one log entry, without blocking. Either all are applied, in order and with no
     * command or read in between, or none is. They share one {@link ApplyContext}, and together they are subject to
     * {@code muster.limits.command-size}. In all other respects this is one {@link #submit}.
     *
     * @param commands the bytes of at least one command
     * @param options the timeout, command id and idempotency key of the whole entry
     * @return a future that completes with the result of each command, or exceptionally with a {@link MusterException}
     * @throws IllegalArgumentException if there is no command
     */
    CompletableFuture<BulkResult<byte[]>> submitAll(List<byte[]> commands, WriteOptions options);

    /**
     * Submits several encoded commands like {@link #submitAll}, and waits like {@link #call}.
     *
     * @param commands the bytes of at least one command
     * @param options the timeout, command id and idempotency key of the whole entry
     * @return the result of each command
     * @throws MusterException if the entry could not be applied, or its outcome is not known
     */
    BulkResult<byte[]> callAll(List<byte[]> commands, WriteOptions options);

    /**
     * Writes several commands of the group's {@link StateMachine} like {@link #callAll}. An exception thrown by the
     * state machine is the result of that command and does not undo the others.
     *
     * @param <R> type of results
     * @param commands at least one command of the state machine's type
     * @param options the timeout, command id and idempotency key of the whole entry
     * @return the result of each command
     * @throws MusterException if the entry could not be applied, or its outcome is not known
     * @throws IllegalStateException if the group has no typed state machine
     */
    <R extends @Nullable Object> BulkResult<R> writeAll(List<?> commands, WriteOptions options);

    /**
     * Runs a query on the state once the consistency level is satisfied. The query holds the group's read lock, which
     * blocks commands, so keep it short. No lock is held while waiting. At the levels {@code LEASE} and
     * {@code BOUNDED}, the query runs again if the lease or the bound expires before it returns.
     *
     * @param <T> the result type
     * @param options the consistency level and the timeout
     * @param query reads the state; must not modify it or return a reference into it
     * @return what the query returned
     * @throws MusterException if the level cannot be satisfied within the deadline
     * @throws IllegalArgumentException if the level is {@code SESSION} and there is no session; see {@link #in}
     */
    <T extends @Nullable Object> T read(ReadOptions options, Supplier<T> query);

    /**
     * Runs a query on the state, like {@link #read(ReadOptions, Supplier)}.
     *
     * @param <T> the result type
     * @param level the consistency level; not {@code BOUNDED}, which needs a bound
     * @param timeout the maximum time to wait
     * @param query reads the state; must not modify it or return a reference into it
     * @return what the query returned
     * @throws MusterException if the level cannot be satisfied within the deadline
     */
    default <T extends @Nullable Object> T read(Consistency level, Duration timeout, Supplier<T> query) {
        return read(ReadOptions.of(level, timeout), query);
    }

    /**
     * Runs a query like {@link #read(ReadOptions, Supplier)}, without blocking the caller. The query runs, and the
     * future completes, on a virtual thread. Only an overloaded node rejects the call immediately.
     *
     * @param <T> the result type
     * @param options the consistency level and the timeout
     * @param query reads the state; must not modify it or return a reference into it
     * @return a future for what the query returned; it fails with the query's exception or a {@link MusterException}
     * @throws IllegalArgumentException if the level is {@code SESSION} and there is no session; see {@link #in}
     */
    <T extends @Nullable Object> CompletableFuture<T> readAsync(ReadOptions options, Supplier<T> query);

    /**
     * Runs a query without blocking the caller, like {@link #readAsync(ReadOptions, Supplier)}.
     *
     * @param <T> the result type
     * @param level the consistency level; not {@code BOUNDED}, which needs a bound
     * @param timeout the maximum time to wait
     * @param query reads the state; must not modify it or return a reference into it
     * @return a future for what the query returned; it fails with the query's exception or a {@link MusterException}
     */
    default <T extends @Nullable Object> CompletableFuture<T> readAsync(
            Consistency level, Duration timeout, Supplier<T> query) {
        return readAsync(ReadOptions.of(level, timeout), query);
    }

    /**
     * Answers a query of the group's {@link QueryHandler} once the consistency level is satisfied. A node without the
     * state, such as a client, sends the query to a replica. An exception thrown by the handler, even a checked one, is
     * rethrown here, with its own type if it can be rebuilt. In all other respects this is a {@link
     * #read(ReadOptions, Supplier) read}.
     *
     * @param <A> type of answers
     * @param options the consistency level and the timeout
     * @param query a query of the handler's type
     * @return a copy of the answer
     * @throws MusterException if the level cannot be satisfied within the deadline
     * @throws IllegalArgumentException if the query has another type, or cannot be encoded
     * @throws IllegalStateException if the group's state machine is no {@code QueryHandler}
     */
    @SuppressWarnings("TypeParameterUnusedInFormals") // the type of the answer is the handler's, known to the caller
    <A extends @Nullable Object> A query(ReadOptions options, Object query);

    /**
     * Returns this node's state machine, for use in the queries of {@link #read}. Outside a query it can change at any
     * time.
     *
     * @param <S> the type of the state machine
     * @param type the class of the state machine
     * @return the same object for as long as the group runs on this node
     * @throws IllegalStateException if the group has no state machine of this class
     */
    <S> S machine(Class<S> type);

    /**
     * Returns a view of this group that is bound to a client session. The view records its writes and reads in the
     * session. Its reads at level {@code SESSION} see at least what the session has seen on any node.
     *
     * @param session the client's session
     * @return a lightweight view that need not be closed
     * @throws io.muster.read.SessionTokenException if the session has seen this group in another cluster
     */
    Group in(ClientSession session);

    /**
     * Waits until this node has applied a log index, such as that of a write made through another node. Completes
     * immediately if it already has.
     *
     * @param index the log index, such as {@link CommandResult#index()}
     * @param timeout the maximum time to wait
     * @return a future that completes with the applied index, which is at least {@code index}, or with a
     *     {@link io.muster.read.StaleReadException} at the deadline
     */
    CompletableFuture<Long> whenApplied(long index, Duration timeout);

    /**
     * Subscribes to notices: the objects that this group's commands {@linkplain ApplyContext#publish publish} while
     * they are applied on this node.
     *
     * @param subscriber receives a {@link Subscriber#reset} first, then the notices of later entries
     * @return a handle that ends the subscription when closed; a call of the subscriber in progress is not awaited
     */
    AutoCloseable subscribe(Subscriber subscriber);

    /** {@return the current local status of this group, without blocking} */
    ClusterStatus status();
}
