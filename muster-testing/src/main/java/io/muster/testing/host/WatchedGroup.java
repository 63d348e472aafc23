package io.muster.testing.host;

import io.muster.BulkResult;
import io.muster.ClusterStatus;
import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.CommandTimeoutException;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.Subscriber;
import io.muster.WriteOptions;
import io.muster.read.ClientSession;
import io.muster.read.ReadOptions;
import io.muster.testing.sim.SimHost;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A group decorator that records calls for the linearizability check. Typed commands and asynchronous reads are not
 * recorded, because replicated beans do not use them.
 */
final class WatchedGroup implements Group {
    private final String node;
    private final Group group;
    private final WatchedHandler replica;
    private final CallHistory history;
    private final Thread owner;
    private final Map<CallHistory.Call, CompletableFuture<?>> open;

    WatchedGroup(String node, Group group, WatchedHandler replica, CallHistory history, Thread owner) {
        this(node, group, replica, history, owner, new LinkedHashMap<>());
    }

    private WatchedGroup(
            String node,
            Group group,
            WatchedHandler replica,
            CallHistory history,
            Thread owner,
            Map<CallHistory.Call, CompletableFuture<?>> open) {
        this.node = node;
        this.group = group;
        this.replica = replica;
        this.history = history;
        this.owner = owner;
        this.open = open;
    }

    static void check(Thread owner) {
        if (!SimHost.onTask() && Thread.currentThread() != owner) {
            throw new IllegalStateException("called on " + Thread.currentThread() + ", but a simulation belongs to the"
                    + " thread of its test, " + owner
                    + ": call beans there, or in a task of MusterNode.host(). To have several calls in flight at once,"
                    + " use writes that return a CompletionStage, and Sim.await");
        }
    }

    private CallHistory.Call begin(byte[] command, WriteOptions options) {
        check(owner);
        return history.write(node, replica.describe(command), command, options);
    }

    /**
     * Fails the pending writes of this group after a simulated crash of its node. In production, the threads that wait
     * for these writes would die with the process. In a simulation, the waiting test thread survives and needs an
     * answer.
     */
    void crashed() {
        List.copyOf(open.values())
                .forEach(call -> call.completeExceptionally(
                        new CommandTimeoutException("node " + node + " crashed while the call was in flight", null)));
    }

    @Override
    public String name() {
        return group.name();
    }

    @Override
    public CommandId newCommand() {
        check(owner);
        return group.newCommand();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The caller receives the original future.
    public CompletableFuture<CommandResult> submit(byte[] command, WriteOptions options) {
        CallHistory.Call call = begin(command, options);
        CompletableFuture<CommandResult> answer = group.submit(command, options);
        open.put(call, answer);
        answer.whenComplete((result, failure) -> {
            open.remove(call);
            history.ended(call, result, failure);
        });
        return answer;
    }

    @Override
    public CommandResult call(byte[] command, WriteOptions options) {
        CallHistory.Call call = begin(command, options);
        try {
            CommandResult result = group.call(command, options);
            history.ended(call, result, null);
            return result;
        } catch (RuntimeException failure) {
            history.ended(call, null, failure);
            throw failure;
        }
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals")
    public <R extends @Nullable Object> R write(Object command, Duration timeout) {
        check(owner);
        return group.write(command, timeout);
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals")
    public <R extends @Nullable Object> CompletableFuture<R> writeAsync(Object command, Duration timeout) {
        check(owner);
        return group.writeAsync(command, timeout);
    }

    @Override
    public <T extends @Nullable Object> T read(ReadOptions options, Supplier<T> query) {
        check(owner);
        if (options.level() != Consistency.LINEARIZABLE && options.level() != Consistency.LEASE) {
            return group.read(options, query);
        }
        CallHistory.Call call = history.read(node);
        long[] seen = new long[1];
        T answer = group.read(options, () -> {
            seen[0] = replica.position();
            return query.get();
        });
        history.ended(call, seen[0]);
        return answer;
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> readAsync(ReadOptions options, Supplier<T> query) {
        check(owner);
        return group.readAsync(options, query);
    }

    @Override
    public CompletableFuture<BulkResult<byte[]>> submitAll(List<byte[]> commands, WriteOptions options) {
        check(owner);
        CompletableFuture<BulkResult<byte[]>> answer = group.submitAll(commands, options);
        CallHistory.Call call = begin(commands.getFirst(), options);
        open.put(call, answer);
        var _ = answer.whenComplete((results, failure) -> {
            open.remove(call);
            history.ended(call, first(results), failure instanceof CompletionException ? failure.getCause() : failure);
        });
        return answer;
    }

    @Override
    public BulkResult<byte[]> callAll(List<byte[]> commands, WriteOptions options) {
        if (commands.isEmpty()) {
            return group.callAll(commands, options);
        }
        CallHistory.Call call = begin(commands.getFirst(), options);
        try {
            BulkResult<byte[]> results = group.callAll(commands, options);
            history.ended(call, first(results), null);
            return results;
        } catch (RuntimeException failure) {
            history.ended(call, null, failure);
            throw failure;
        }
    }

    @Override
    public <R extends @Nullable Object> BulkResult<R> writeAll(List<?> commands, WriteOptions options) {
        check(owner);
        return group.writeAll(commands, options);
    }

    /**
     * Returns the result of a bulk write's first command, or null if that command or the whole write failed. The
     * linearizability check uses this result for the whole write.
     */
    private static @Nullable CommandResult first(@Nullable BulkResult<byte[]> results) {
        return results == null || results.failure(0).isPresent()
                ? null
                : new CommandResult(results.index(), results.get(0));
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // the type of the answer is known to the caller
    public <A extends @Nullable Object> A query(ReadOptions options, Object query) {
        check(owner);
        return group.query(options, query);
    }

    @Override
    public <S> S machine(Class<S> type) {
        return group.machine(type);
    }

    @Override
    public Group in(ClientSession session) {
        return new WatchedGroup(node, group.in(session), replica, history, owner, open);
    }

    @Override
    public CompletableFuture<Long> whenApplied(long index, Duration timeout) {
        check(owner);
        return group.whenApplied(index, timeout);
    }

    @Override
    public AutoCloseable subscribe(Subscriber subscriber) {
        return group.subscribe(subscriber);
    }

    @Override
    public ClusterStatus status() {
        return group.status();
    }

    @Override
    public boolean isLocal() {
        return group.isLocal();
    }
}
