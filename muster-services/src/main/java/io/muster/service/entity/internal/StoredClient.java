package io.muster.service.entity.internal;

import io.muster.Consistency;
import io.muster.Host;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.codes.ServiceCodes;
import io.muster.scope.OwnKeys;
import io.muster.service.entity.DeadLetterException;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.entity.internal.inbox.Replies;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Waits;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardUsage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Stores persisted calls, and waits for their replies wherever the shard is. */
final class StoredClient {
    /**
     * The maximum size of the arguments of a call that may free space, once a full shard has also used up its reserve.
     */
    private static final int SMALL_ARGUMENTS = 1024;

    private final PartClient<Inboxes, InboxCommand, Inboxes.Receipt> shards;

    StoredClient(PartClient<Inboxes, InboxCommand, Inboxes.Receipt> shards) {
        this.shards = shards;
    }

    /** Stores a call, reports the id of its message, and returns its result. */
    @Nullable
    Object call(
            ShardId shard,
            InboxCommand.Enqueue enqueue,
            @Nullable String key,
            RpcMethod method,
            Duration timeout,
            Consumer<String> onStored)
            throws Throwable {
        Host host = shards.node().host();
        long deadline = Waits.deadline(host, timeout)
                - OverloadWait.waitedOnThisThread().toNanos();
        String replaced = "";
        while (true) {
            String suffix = replaced;
            Supplier<Inboxes.Receipt> store = () -> store(shard, enqueue, key, suffix, timeout);
            // A nested call can be withdrawn, and its key must then not say that it was applied.
            Inboxes.Receipt receipt = EntityRun.current() == null ? store.get() : OwnKeys.use(store);
            onStored.accept(receipt.id());
            Duration left = Waits.left(host, deadline).plus(OverloadWait.waitedOnThisThread());
            Object found = await(shard, enqueue.call().to(), receipt, left);
            if (!withdrawn(found)) {
                return result(found, receipt, method);
            }
            // The key belongs to a call that was withdrawn before it ran, so the call is stored again under a derived
            // key. Every repetition derives the same key.
            replaced = "\0" + receipt.id();
        }
    }

    private static boolean withdrawn(Object found) {
        return found instanceof Replies.Reply reply
                && reply.kind() == Replies.Kind.DROPPED
                && reply.body().equals(Replies.WITHDRAWN);
    }

    /**
     * Stores a call. {@code suffix} is appended to the idempotency key, and is empty unless the call replaces a
     * withdrawn one.
     */
    Inboxes.Receipt store(
            ShardId shard, InboxCommand.Enqueue enqueue, @Nullable String key, String suffix, Duration timeout) {
        String stored = key == null ? null : scoped(enqueue.call().to(), key + suffix);
        OverloadWait.forHeap(() -> admit(shard, enqueue, stored));
        WriteOptions options = WriteOptions.of(timeout).withIdempotencyKey(stored);
        IdempotencyConflictException conflict = null;
        for (InboxCommand.Enqueue form :
                forms(enqueue.with(enqueue.call().with(enqueue.call().keepReply(), null)))) {
            try {
                return shards.call(shard, form, enqueue.call().context(), options);
            } catch (IdempotencyConflictException e) {
                conflict = e;
            }
        }
        throw new IdempotencyConflictException(
                String.valueOf(key),
                Objects.requireNonNull(conflict).commandId().orElseThrow());
    }

    /**
     * Returns the commands that may already be stored under this call's idempotency key, starting with the one to use
     * for a new call. There can be two, because at command level 1 a call carries its node's idempotency window.
     */
    private List<InboxCommand.Enqueue> forms(InboxCommand.Enqueue enqueue) {
        InboxCommand.Call call = enqueue.call();
        long keep = Replies.BRIEFLY
                + shards.node().config().sessions().idempotencyWindow().toMillis();
        if (call.keepReply() != Replies.FOR_KEY_WINDOW || keep == Replies.FOR_KEY_WINDOW) {
            return List.of(enqueue);
        }
        return List.of(enqueue, enqueue.with(call.with(keep, null)));
    }

    /** Stores a tell asynchronously. Unlike a call, a tell has only one stored form, because no reply is kept. */
    CompletableFuture<Inboxes.Receipt> submit(ShardId shard, InboxCommand.Enqueue tell, @Nullable String key) {
        String stored = key == null ? null : scoped(tell.call().to(), key);
        OverloadWait.forHeap(() -> admit(shard, tell, stored));
        return shards.submit(
                        shard,
                        tell.with(tell.call().with(0, null)),
                        tell.call().context(),
                        shards.options().withIdempotencyKey(stored))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        // Reports a conflict with the caller's key, because the original names the scoped key, which
                        // the caller does not know.
                        failure.getCause() instanceof IdempotencyConflictException conflict
                                ? new IdempotencyConflictException(
                                        String.valueOf(key),
                                        conflict.commandId().orElseThrow())
                                : failure));
    }

    private void admit(ShardId shard, InboxCommand.Enqueue enqueue, @Nullable String key) {
        long bytes = (long) Inboxes.MESSAGE_BYTES + enqueue.call().arguments().size();
        try {
            shards.checkRoom(shard, bytes, keepsReply(enqueue.call()), key);
        } catch (OverloadedException full) {
            if (enqueue.delay() > 0 || enqueue.notBefore() > 0 || !mayPassLimit(shard, enqueue.call(), bytes)) {
                throw full;
            }
        }
    }

    private static boolean keepsReply(InboxCommand.Call call) {
        return call.keepReply() > Replies.BRIEFLY;
    }

    /**
     * Returns whether a full shard still admits a call, because it lets accepted work finish or may free space.
     *
     * @throws OverloadedException if the call must wait only for the reserve, which has room sooner than the limit
     */
    private boolean mayPassLimit(ShardId shard, InboxCommand.Call call, long bytes) {
        boolean reserve = shards.hasReserve(shard, bytes);
        EntityRun turn = EntityRun.current();
        if (turn != null && turn.message() != null && (reserve || turn.shard().equals(shard))) {
            return true;
        }
        InboxQueries.Candidate candidate = new InboxQueries.Candidate(
                call.to(), call.method(), LogClock.now(shards.node().host()).toEpochMilli());
        return switch (Objects.requireNonNull(
                shards.read(shard, Consistency.LINEARIZABLE, InboxQueries.RELIEF, candidate))) {
            case NONE -> false;
            case UNLIKELY -> reserve || requireReserve(shard, call, bytes, false);
            case POSSIBLE ->
                reserve || requireReserve(shard, call, bytes, call.arguments().size() <= SMALL_ARGUMENTS);
        };
    }

    /** Returns true or throws. A call that may free space passes, unless it adds to the replies that fill the shard. */
    private boolean requireReserve(ShardId shard, InboxCommand.Call call, long bytes, boolean mayFree) {
        ShardUsage usage = shards.usage(shard, Consistency.LOCAL);
        if (!mayFree || (keepsReply(call) && usage.replies() >= usage.limit() / 4)) {
            shards.checkRoom(shard, bytes - usage.limit() / 8, keepsReply(call), null);
        }
        return true;
    }

    /**
     * Returns an idempotency key that combines the caller's key with the entity. Otherwise equal keys of different
     * entities would conflict whenever those entities share a shard.
     */
    private static String scoped(Address address, String key) {
        byte[] text = (address.type() + '\0' + address.id() + '\0' + key).getBytes(StandardCharsets.UTF_8);
        return Base64.getEncoder().encodeToString(Arrays.copyOf(Bytes.sha256(text), 18));
    }

    /**
     * Waits for a stored call, and returns its reply, its dead letter, or a text that says why there is neither. A
     * failed wait becomes such a text, because the call is stored and its outcome must not be reported as definite.
     */
    private Object await(ShardId shard, Address to, Inboxes.Receipt receipt, Duration limit) {
        NestedWait.Outcome<Object> ending = pause ->
                shards.await(shard, InboxQueries.ENDING, receipt, pause).map(StoredClient::outcome);
        EntityRun turn = EntityRun.current();
        NestedWait wait = turn == null
                ? null
                : new NestedWait(shards, turn, new NestedRequest.Call(shard, to, receipt.id(), true));
        try {
            Object found = (wait == null ? ending.await(limit) : wait.await(limit, ending))
                    .orElse("has no reply yet, and will be delivered");
            if (wait != null && withdrawn(found)) {
                wait.failIfWithdrawnHere();
            }
            return found;
        } catch (NestedWait.CycleException e) {
            throw e.failure();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "will be delivered, but its caller was interrupted";
        } catch (MusterException e) {
            return "will be delivered, but this node cannot wait for it (" + e.code() + ")";
        }
    }

    private @Nullable Object result(Object found, Inboxes.Receipt receipt, RpcMethod method) throws Throwable {
        if (found instanceof Inboxes.Message dead) {
            throw new DeadLetterException(dead.id(), dead.failure());
        }
        if (!(found instanceof Replies.Reply reply)) {
            throw new ServiceException(
                    ServiceCodes.NO_REPLY,
                    ServiceException.Reason.UNKNOWN,
                    "message " + receipt.id() + " (" + method.name() + ") " + found
                            + ": repeat the call only with the same key");
        }
        return switch (reply.kind()) {
            case RETURNED -> method.decodeResult(reply.body());
            case THREW -> throw method.decodeFailure(reply.body());
            case DROPPED ->
                throw new ServiceException(
                        ServiceCodes.CALL_CANCELLED,
                        ServiceException.Reason.CLOSED,
                        "message " + receipt.id() + " was cancelled or dropped: send a new call, with a new key");
        };
    }

    /** Returns the reply, the dead letter, or a text if the reply is gone. */
    private static Object outcome(InboxQueries.Ending ending) {
        Object dead = ending.dead();
        return dead != null
                ? dead
                : Objects.<Object>requireNonNullElse(ending.reply(), "has ended, but its reply is no longer kept");
    }
}
