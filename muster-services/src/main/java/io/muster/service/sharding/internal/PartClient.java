package io.muster.service.sharding.internal;

import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.service.internal.Blocking;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.RequestKey;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A caller's typed access to one {@code ShardPart} in all shards. This class is thread-safe.
 *
 * @param <P> the part's state in one shard
 * @param <C> the sealed type of its commands
 * @param <R> the type of its replies
 */
public final class PartClient<P extends PartLogic<C, R>, C, R> {
    private final Shards shards;
    private final ShardPart<P, C, R> part;

    PartClient(Shards shards, ShardPart<P, C, R> part) {
        this.shards = shards;
        this.part = part;
    }

    /** Returns the node. */
    public MusterNode node() {
        return shards.node();
    }

    /** Returns the shard groups, which map keys to shards. */
    public ShardLayout layout() {
        return shards.layout();
    }

    /** Returns the leader of a shard as far as this node knows. */
    public Optional<String> leader(ShardId shard) {
        return shards.leader(shard);
    }

    /** Returns options with {@code muster.write.timeout}. */
    public WriteOptions options() {
        return shards.options();
    }

    /** Throws {@link ServiceException} unless this node agrees with the cluster on the number of shards. */
    public void verify(String shardGroup) {
        shards.verify(shardGroup, options().timeout());
    }

    private void awaitReadable(ShardId shard) {
        if (node().config().client()) {
            // Check the number of shards first: a client with too many would wait for a leader that never comes.
            verify(shard.group());
        }
        shards.awaitReplay(shard, options().timeout());
    }

    /** Throws {@link OverloadedException} if a shard has no room for new work, even after eviction. */
    public void checkRoom(ShardId shard, long bytes) {
        checkRoom(shard, bytes, false, null);
    }

    /**
     * Like the other {@code checkRoom}, for a call that may have an idempotency key.
     *
     * @param keepsReply whether its reply stays for the window of the key
     */
    public void checkRoom(ShardId shard, long bytes, boolean keepsReply, @Nullable String key) {
        awaitReadable(shard);
        if (!shards.hasRoom(shard, bytes, options().timeout())) {
            long limit =
                    shards.limit(shard).isDefault() ? 0 : shards.limit(shard).ceiling();
            Duration wait =
                    shards.full().untilRoom(shard, new FullShards.Need(part.name(), bytes, keepsReply, key, limit));
            if (wait.isPositive()) {
                long max = shards.holds(shard)
                        ? shards.maxBytes(shard)
                        : shards.usages().read(shard, Consistency.LOCAL).limit();
                throw shards.limit(shard)
                        .kindAt(max)
                        .overload(
                                shard.name() + " (muster.shard.max-bytes=" + max
                                        + shards.limit(shard).advice(max) + ")",
                                wait,
                                null);
            }
        }
    }

    /** Returns the time until the failures and receipts of a shard no longer refuse a start of the given size. */
    public Duration untilBudget(ShardId shard, long bytes) {
        return shards.full().untilBudget(shard, bytes);
    }

    /** Returns the usage of a shard, wherever it is. */
    public ShardUsage usage(ShardId shard, Consistency level) {
        awaitReadable(shard);
        return shards.usages().read(shard, level);
    }

    /** Returns whether a shard has room for {@code bytes} if it may exceed its limit by an eighth. */
    public boolean hasReserve(ShardId shard, long bytes) {
        return shards.hasRoom(
                shard, bytes - shards.maxBytes(shard) / 8, options().timeout());
    }

    /** Writes a command as a caller, without a leader's fencing token, and waits for its reply. */
    public R call(ShardId shard, C command, WriteOptions options) {
        return call(shard, command, null, options);
    }

    /** Writes a command as the write of the caller's block, which {@link RequestKey} knows by {@code name}. */
    public R write(String name, ShardId shard, C command) {
        return RequestKey.write(
                name, null, key -> call(shard, command, options().withIdempotencyKey(key)));
    }

    /** Like the other {@code call}, with a context that may differ when the call is repeated. */
    public R call(ShardId shard, C command, CallContexts.@Nullable Values context, WriteOptions options) {
        shards.verify(shard.group(), options.timeout());
        return part.reply(
                shards.call(shard, new ShardCommand.Run(part.name(), 0, part.encode(command), context), options));
    }

    /** Returns the reply that a shard keeps under an idempotency key. It is empty for null. */
    public Optional<R> stored(ShardId shard, @Nullable String key) {
        return shards.stored(shard, key).map(part::reply);
    }

    /** Writes a command without a fencing token, and does not wait. Callbacks of the future must not block. */
    public CompletableFuture<R> submit(ShardId shard, C command, WriteOptions options) {
        return submit(shard, command, null, options);
    }

    /** Like the other {@code submit}, with a context. */
    public CompletableFuture<R> submit(
            ShardId shard, C command, CallContexts.@Nullable Values context, WriteOptions options) {
        shards.verify(shard.group(), options.timeout());
        return shards.submit(shard, new ShardCommand.Run(part.name(), 0, part.encode(command), context), options)
                .thenApply(part::reply);
    }

    /** Returns the size of a command, without the few dozen bytes that the shard adds. */
    public int size(C command) {
        return part.commands().size(command);
    }

    /** Runs a query on this node's replica, without any check or wait; empty without a replica. For metrics. */
    public <A, T> Optional<T> peek(ShardId shard, ShardQuery<A, T> query, A argument) {
        return shards.<Optional<T>>peek(
                shard, state -> Optional.ofNullable(query.with(argument).apply(state)), Optional.empty());
    }

    /**
     * Registers a query, so that this node answers it for nodes without a replica. Call it at startup on every node.
     */
    public void serve(ShardQuery<?, ?> query) {
        shards.queries().serve(query);
    }

    /** Runs a query on a shard, here or on another node. Without a local replica, {@code LOCAL} reads the leader's. */
    public <A, T> @Nullable T read(ShardId shard, Consistency level, ShardQuery<A, T> query, A argument) {
        verify(shard.group());
        awaitReadable(shard);
        return shards.queries()
                .read(shard, level, query, argument, node().config().calls().readTimeout());
    }

    /** Like {@code read}, but also reads a shard whose group has not recorded its number of shards yet. */
    public <A, T> @Nullable T readUnverified(
            ShardId shard, Consistency level, ShardQuery<A, T> query, A argument, Duration limit) {
        shards.awaitReplay(shard, options().timeout());
        return shards.queries().read(shard, level, query, argument, limit);
    }

    /** Waits until a query returns a value, wherever the shard is. Returns empty on timeout. */
    public <A, T> Optional<T> await(ShardId shard, ShardQuery<A, T> query, A argument, Duration limit)
            throws InterruptedException {
        return Blocking.during(() -> shards.queries().await(shard, query, argument, limit));
    }

    /** Runs a short query on this node's replica. It fails where the shard is placed on other nodes. */
    public <T extends @Nullable Object> T read(ShardId shard, Consistency level, Function<P, T> query) {
        verify(shard.group());
        awaitReadable(shard);
        return shards.read(shard, level, state -> query.apply(state.logic(part)));
    }

    /** Like {@code peek}, for a query without a name. */
    public <T> Optional<T> examine(ShardId shard, Function<P, T> query) {
        return shards.<Optional<T>>peek(shard, state -> Optional.of(query.apply(state.logic(part))), Optional.empty());
    }

    /** Counts something in this node's replica, without any check or wait; 0 without a replica. For metrics. */
    public long peek(ShardId shard, ToLongFunction<P> query) {
        return shards.peek(shard, state -> query.applyAsLong(state.logic(part)), 0L);
    }

    /** Returns the record of deleted executions. */
    public DeletionMarks deletions() {
        return shards.deletions();
    }
}
