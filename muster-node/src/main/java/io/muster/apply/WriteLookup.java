package io.muster.apply;

import io.muster.CommandResult;
import io.muster.CommandTimeoutException;
import io.muster.Group;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.RequestException;
import io.muster.Requests;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.Stored;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.keys.IdempotencyKeys;
import io.muster.codec.RecentFailures;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.read.ClientSession;
import io.muster.read.SessionToken;
import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds what the reply to a write leaves out: the details of its exception, and the result under a key that has
 * conflicted.
 *
 * <pre>
 * request  str group, then 1, int index | 2, str key
 * answer   for 1: see {@link RecentFailures#encode}; for 2: str cluster, int index, bin result, or nothing
 * </pre>
 *
 * @param requests null if the group has no replicas to ask
 */
public record WriteLookup(Host host, Group group, @Nullable Requests requests, RecentFailures local) {
    /** The topic of the requests. */
    public static final String TOPIC = "muster.writes";

    /** How long a caller waits for its own replica if only that has the exception's fields. */
    public static final Duration LONG_WAIT = Duration.ofSeconds(2);

    /** How long a caller waits for its own replica before it asks the leader. */
    public static final Duration SHORT_WAIT = Duration.ofMillis(250);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LEADER_WAIT = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(10);
    private static final int FAILURES = 1;
    private static final int RESULT = 2;
    private static final byte[] NOTHING = {};

    /** Waits for {@link #failures}. Returns {@code otherwise} after an interrupt, since the call has a result. */
    public static <T> T await(Host host, CompletableFuture<T> future, T otherwise) {
        try {
            return future.isDone() ? future.join() : host.await(future, LONG_WAIT.plus(TIMEOUT));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return otherwise;
        } catch (ExecutionException | TimeoutException | MusterException e) {
            return otherwise;
        }
    }

    /**
     * Waits for {@link #result}.
     *
     * @throws CommandTimeoutException if the leader has not answered
     */
    public static Optional<CommandResult> awaitResult(Host host, CompletableFuture<Optional<CommandResult>> future) {
        return await(host, future.thenApply(Optional::of).exceptionally(_ -> Optional.empty()), Optional.empty())
                .orElseThrow(WriteLookup::unanswered);
    }

    /** Has no command id, because only a retry with the key finds the result. */
    private static CommandTimeoutException unanswered() {
        return new CommandTimeoutException(
                "the idempotency key has been used, and no leader has supplied its result. Repeat the call with that"
                        + " key",
                null);
    }

    /** Finds the {@code count} exceptions of an entry on this node's replica, or else on the leader's. */
    public CompletableFuture<RecentFailures.OfEntry> failures(long index, int count, Duration localWait) {
        RecentFailures.OfEntry known = local.at(index);
        if (known.size() >= count) {
            return CompletableFuture.completedFuture(known);
        }
        CompletableFuture<Long> applied =
                group.isLocal() ? group.whenApplied(index, localWait) : CompletableFuture.completedFuture(0L);
        return applied.handle((_, _) -> local.at(index))
                .thenCompose(found -> found.size() == 0
                        ? ask(FAILURES, out -> out.integer(index)).thenApply(RecentFailures.OfEntry::decode)
                        : CompletableFuture.completedFuture(found))
                .exceptionally(_ -> RecentFailures.OfEntry.none());
    }

    /**
     * Asks the leader for the result under an idempotency key, and records its index in the caller's session. The
     * future fails with {@link CommandTimeoutException} if the leader does not answer.
     */
    public CompletableFuture<Optional<CommandResult>> result(String key, ClientSession session) {
        return ask(RESULT, out -> out.string(key))
                .thenApply(answer -> {
                    if (answer.length == 0) {
                        return Optional.<CommandResult>empty();
                    }
                    Unpacker in = new Unpacker(answer);
                    UUID cluster = UUID.fromString(in.string());
                    CommandResult result = new CommandResult(in.integer(), in.binary());
                    if (result.index() > session.index(group.name())) {
                        session.saw(new SessionToken(cluster, group.name(), result.index()));
                    }
                    return Optional.of(result);
                })
                .exceptionally(failure -> {
                    if (failure.getCause() instanceof RequestException refusal && !isTransient(refusal)) {
                        return Optional.empty();
                    }
                    throw unanswered();
                });
    }

    private static boolean isTransient(RequestException failure) {
        return failure.retryable() && failure.reason() != RequestException.Reason.NOT_SERVED;
    }

    private CompletableFuture<byte[]> ask(int operation, Consumer<Packer> argument) {
        Requests others = requests;
        if (others == null) {
            return CompletableFuture.completedFuture(NOTHING);
        }
        return leader().thenCompose(leader -> {
            if (operation == FAILURES && group.status().nodeId().equals(leader)) {
                return CompletableFuture.completedFuture(NOTHING);
            }
            Packer out = new Packer();
            out.string(group.name());
            out.integer(operation);
            argument.accept(out);
            return others.send(leader, TOPIC, out.toByteArray(), TIMEOUT);
        });
    }

    /** Waits briefly, because a client can have the reply to a write before its status names the leader. */
    private CompletableFuture<String> leader() {
        String known = group.status().leaderId();
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        CompletableFuture<String> found = new CompletableFuture<>();
        host.start("muster-write-lookup", () -> {
            try {
                for (long polls = LEADER_WAIT.dividedBy(POLL); polls > 0 && !found.isDone(); polls--) {
                    host.sleep(POLL);
                    Optional.ofNullable(group.status().leaderId()).ifPresent(found::complete);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                found.completeExceptionally(unanswered());
            }
        });
        return found;
    }

    /** Returns the result under a key, no bytes for a receipt, or null. It may be just past its window. */
    public static byte @Nullable [] resultIn(IdempotencyKeys keys, String key) {
        Stored stored = keys.result(key, 0);
        return stored == null || stored.kind() == Applied.Kind.REJECTED
                ? null
                : stored.result().clone();
    }

    /** What a replica answers from. */
    public record Source(CommandHandler handler, ReplicatedState state, UUID cluster) {}

    /** Answers a request without waiting, given this node's replicas by the name of their group. */
    public static byte[] answer(byte[] request, Function<String, @Nullable Source> replicas) {
        Unpacker in = new Unpacker(request);
        Source source = replicas.apply(in.string());
        if (source == null) {
            return NOTHING;
        }
        if (in.integer(FAILURES, RESULT) == FAILURES) {
            RecentFailures table = HandlerTraits.of(source.handler).failures();
            return table == null ? NOTHING : table.encode(in.integer());
        }
        Stored stored = source.state.keys().result(in.string(), source.state.logMillis());
        if (stored == null || stored.kind() != Applied.Kind.RESULT) {
            return NOTHING;
        }
        Packer out = new Packer();
        out.string(source.cluster.toString());
        out.integer(stored.index());
        out.binary(stored.result());
        return out.toByteArray();
    }
}
