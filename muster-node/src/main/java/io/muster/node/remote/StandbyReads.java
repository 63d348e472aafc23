package io.muster.node.remote;

import io.muster.MusterException;
import io.muster.Requests;
import io.muster.ServiceException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codes.NodeCodes;
import io.muster.internal.Interruptions;
import io.muster.node.call.LockedSection;
import io.muster.node.client.ReadRouter;
import io.muster.node.state.NoLocalStateException;
import io.muster.read.ReadOptions;
import io.muster.read.SessionTokenException;
import io.muster.release.ContextUse;
import io.muster.release.PortableQuery;
import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the reads of a standby or a client to a replica, which runs them with the active release's code. A read that
 * uses its caller's context, cannot be sent, or is unknown to the active release runs on the caller's thread, with a
 * copy of the state. Thread-safe.
 *
 * @param ended tells whether the node has stopped or halted
 */
public record StandbyReads(RemoteGroup group, BooleanSupplier ended) implements ReadRouter {

    private static final Duration PAUSE = Duration.ofMillis(10);
    /** How long a replica may be silent before the next one is asked too, unless the read's timeout is short. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private static final int QUERY_BYTES_MAX = Requests.BODY_BYTES_MAX - 1024;
    private static final byte[] STATE = {};

    /** The encoded answer of a replica, and the position of the state that gave it. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Answer(long index, long millis, byte[] bytes) {}

    /** Signals that a replica has not answered, so that the read is tried again. */
    private static final class Unanswered extends Exception {
        private static final long serialVersionUID = 1L;

        Unanswered(String reason) {
            super(reason, null, false, false);
        }
    }

    @Override
    public boolean isRemote() {
        return !group.servesState();
    }

    @Override
    public boolean isAlwaysRemote() {
        return group instanceof ClientGroup;
    }

    @Override
    public <T extends @Nullable Object> T read(
            ReadOptions options, long seen, Supplier<T> query, LongConsumer onIndex, Supplier<T> local) {
        LockedSection.forbid("a read through another node");
        long deadline = group.host().nanoTime() + options.timeout().toNanos();
        Calls calls = new Calls(options, seen, deadline);
        String reason = isAlwaysRemote() ? "no member can be reached" : "no node of the active release can be reached";
        try {
            for (int attempt = 0;
                    !ended.getAsBoolean()
                            && (attempt == 0 || deadline - group.host().nanoTime() > 0 || calls.answered() != null);
                    attempt++) {
                List<String> replicas = group.replicas();
                Call late = calls.answered();
                try {
                    if (group.servesState()) {
                        return local.get();
                    } else if (!replicas.isEmpty()) {
                        return calls.next(replicas.get(attempt % replicas.size()))
                                .run(query, onIndex);
                    } else if (late != null) {
                        return late.resume().run(query, onIndex);
                    }
                } catch (NoLocalStateException e) {
                    reason = "this node cannot use its state until a switch ends or it has reached the leader";
                } catch (Unanswered e) {
                    reason = String.valueOf(e.getMessage());
                }
                group.host().sleep(PAUSE);
            }
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("a read");
        }
        throw group.unanswered(options, seen, reason);
    }

    /** Rejects a read from within a command or query, as a replica that reads its own state does. */
    public static void forbidReentry() {
        LockedSection.forbid("a read above LOCAL");
    }

    /**
     * Tries a read on {@code nodes} in turn. Falls back to {@code local} if a node cannot answer the read as this node
     * would, or once {@code nodes} is empty.
     */
    public <T extends @Nullable Object> T readOn(
            Supplier<List<String>> nodes,
            ReadOptions options,
            long seen,
            PortableQuery<T> query,
            LongConsumer onIndex,
            Supplier<T> local) {
        forbidReentry();
        long deadline = group.host().nanoTime() + options.timeout().toNanos();
        Calls calls = new Calls(options, seen, deadline);
        int attempt = 0;
        for (List<String> now = nodes.get(); !now.isEmpty() && !ended.getAsBoolean(); now = nodes.get()) {
            try {
                if (attempt >= now.size()) {
                    group.host().sleep(PAUSE);
                }
                String node = now.get(attempt++ % now.size());
                Answer answer = calls.next(node).ask(query);
                if (answer == null) {
                    break;
                }
                T result = query.decode(answer.bytes);
                if (query.needsCaller(result)) {
                    break;
                }
                onIndex.accept(answer.index);
                return result;
            } catch (Unanswered e) {
                if (deadline - group.host().nanoTime() < PAUSE.toNanos() && calls.answered() == null) {
                    throw group.unanswered(options, seen, String.valueOf(e.getMessage()));
                }
            } catch (InterruptedException e) {
                throw Interruptions.whileAwaiting("a read");
            }
        }
        return local.get();
    }

    @Override
    public <T extends @Nullable Object> void async(Supplier<T> read, CompletableFuture<T> result) {
        group.host().start("muster-read", () -> {
            try {
                result.complete(read.get());
            } catch (Throwable e) {
                group.host().system().rethrowIfFatal(e);
                result.completeExceptionally(e);
            }
        });
    }

    /** The calls of one read. A call to a silent replica stays open, because the query may only be slow. */
    private final class Calls {
        private final Map<String, Call> byNode = new LinkedHashMap<>();
        private final ReadOptions options;
        private final long seen;
        private final long deadline;

        Calls(ReadOptions options, long seen, long deadline) {
            this.options = options;
            this.seen = seen;
            this.deadline = deadline;
        }

        /** Returns an open call whose answer has arrived since its last attempt, or null. */
        @Nullable
        Call answered() {
            return byNode.values().stream()
                    .filter(call -> call.open && call.sent.getLast().isDone())
                    .findFirst()
                    .orElse(null);
        }

        /**
         * Returns the call for the next attempt: an open call whose answer has arrived, or else the call to {@code
         * node}.
         */
        Call next(String node) {
            Call call = answered();
            if (call == null) {
                call = byNode.computeIfAbsent(node, id -> new Call(id, options, seen, deadline));
            }
            return call.resume();
        }
    }

    /** The attempts of a read on one replica. */
    private final class Call {
        private final String node;
        private final ReadOptions options;
        private final long seen;
        private final long deadline;

        /** The answers to the requests so far. An attempt that resumes an open call uses them again, in order. */
        private final List<CompletableFuture<byte[]>> sent = new ArrayList<>();

        private int used;
        private boolean open;
        private @Nullable ContextUse context;
        private boolean lacksCopy;

        /** The size of the query if it is too large to be sent, or 0. */
        private int unsentBytes;

        Call(String node, ReadOptions options, long seen, long deadline) {
            this.node = node;
            this.options = options;
            this.seen = seen;
            this.deadline = deadline;
        }

        /** Begins an attempt. It sends its requests again, unless the previous attempt has left the call open. */
        Call resume() {
            if (!open) {
                sent.clear();
            }
            open = false;
            used = 0;
            return this;
        }

        <T extends @Nullable Object> T run(Supplier<T> query, LongConsumer onIndex)
                throws Unanswered, InterruptedException {
            if (query instanceof PortableQuery<T> portable) {
                // An attempt that resumes this call must repeat its requests.
                context = context == null ? portable.contextUse() : context;
                if (context != ContextUse.NONE) {
                    try {
                        return runOnCopy(query, onIndex);
                    } catch (MusterException e) {
                        if (!lacksCopy || context == ContextUse.CERTAIN) {
                            throw e;
                        }
                        portable.onNoCopy();
                    }
                }
                Answer answer = ask(portable);
                if (answer != null) {
                    onIndex.accept(answer.index);
                    return portable.decode(answer.bytes);
                }
            }
            return runOnCopy(query, onIndex);
        }

        private MusterException cannotCopy(String why) {
            lacksCopy = true;
            return group.cannotRun(
                    context == ContextUse.CERTAIN
                            ? why
                                    + ". The read uses the request or the thread of its caller;"
                                    + " if it takes those values as"
                                    + " arguments, it needs no copy"
                            : why);
        }

        private <T extends @Nullable Object> T runOnCopy(Supplier<T> query, LongConsumer onIndex)
                throws Unanswered, InterruptedException {
            Answer copy = Objects.requireNonNull(ask(STATE));
            boolean[] loaded = {false};
            try {
                return group.readCopy(copy.bytes, copy.index, copy.millis, left().toNanos(), () -> {
                    loaded[0] = true;
                    onIndex.accept(copy.index);
                    return query.get();
                });
            } catch (UncheckedIOException e) {
                throw loaded[0]
                        ? e
                        : cannotCopy("this release cannot load it: "
                                + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            }
        }

        private Duration left() {
            return Duration.ofMillis(Math.max(1, (deadline - group.host().nanoTime()) / 1_000_000));
        }

        /** Returns the replica's answer, or null if the query cannot be sent or the replica does not know it. */
        private @Nullable Answer ask(PortableQuery<?> query) throws Unanswered, InterruptedException {
            byte[] encoded = query.encode();
            unsentBytes = encoded != null && encoded.length > QUERY_BYTES_MAX ? encoded.length : 0;
            return encoded == null || unsentBytes > 0 ? null : ask(encoded);
        }

        /** Returns the replica's answer, or null if the active release does not know the query. */
        private @Nullable Answer ask(byte[] query) throws Unanswered, InterruptedException {
            Duration left = left();
            Unpacker in = new Unpacker(exchange(ReplicaReads.READ, out -> {
                out.string(options.level().name());
                out.integer(options.maxStaleness().orElse(Duration.ZERO).toMillis());
                out.integer(left.toMillis());
                out.integer(seen);
                out.binary(query);
            }));
            return switch (in.integer(0, Integer.MAX_VALUE)) {
                case ReplicaReads.ANSWERED -> new Answer(in.integer(), in.integer(), whole(in));
                case ReplicaReads.UNKNOWN_QUERY -> null;
                case ReplicaReads.REFUSED -> throw refusal(in.string());
                case ReplicaReads.INVALID_TOKEN ->
                    throw new SessionTokenException("position " + seen + " lies ahead of all that is committed");
                default -> throw new Unanswered("replica '" + node + "' says: " + in.string());
            };
        }

        private MusterException refusal(String why) {
            if (unsentBytes == 0) {
                return cannotCopy(why);
            }
            String size = "the query has " + unsentBytes + " bytes, and at most " + QUERY_BYTES_MAX
                    + " can be sent to another node";
            return isAlwaysRemote()
                    ? new ServiceException(
                            NodeCodes.READ_ON_CLIENT,
                            ServiceException.Reason.MISUSE,
                            size + ". This client cannot run it on a copy of the state, because " + why
                                    + ". Make the query smaller, or call it on a member")
                    : group.cannotRun(why + "; " + size);
        }

        private byte[] whole(Unpacker in) throws Unanswered, InterruptedException {
            long handle = in.integer();
            long size = in.integer();
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            all.writeBytes(in.binary());
            while (all.size() < size) {
                all.writeBytes(exchange(ReplicaReads.REST, out -> {
                    out.integer(handle);
                    out.integer(all.size());
                }));
            }
            return all.toByteArray();
        }

        private byte[] exchange(int operation, Consumer<Packer> arguments) throws Unanswered, InterruptedException {
            Duration left = left();
            if (used == sent.size()) {
                sent.add(group.requests()
                        .send(node, ReplicaReads.TOPIC, ReplicaReads.request(group.id(), operation, arguments), left));
            }
            Duration share = options.timeout().dividedBy(4).plusMillis(1);
            Duration patience = share.compareTo(PATIENCE) < 0 ? share : PATIENCE;
            boolean last = left.compareTo(patience) <= 0;
            try {
                return group.host().await(sent.get(used++), last ? left.plusSeconds(1) : patience);
            } catch (TimeoutException e) {
                open = !last;
                throw new Unanswered("replica '" + node + "' has not answered");
            } catch (ExecutionException e) {
                throw new Unanswered("replica '" + node + "' has not answered: "
                        + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            }
        }
    }
}
