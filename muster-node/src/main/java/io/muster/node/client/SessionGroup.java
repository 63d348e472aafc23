package io.muster.node.client;

import io.muster.BulkResult;
import io.muster.ClusterStatus;
import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.Subscriber;
import io.muster.WriteOptions;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.node.state.GroupStateMachine;
import io.muster.read.ClientSession;
import io.muster.read.ReadOptions;
import io.muster.read.SessionToken;
import io.muster.read.SessionTokenException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A group bound to a client session, which records the index that each call has seen. */
final class SessionGroup implements Group {
    private static final UUID UNKNOWN = new UUID(0, 0);

    private final GroupHandle group;
    private final GroupReads reads;
    private final GroupStateMachine state;
    private final Supplier<UUID> cluster;
    private final ClientSession session;

    SessionGroup(
            GroupHandle group,
            GroupReads reads,
            GroupStateMachine state,
            Supplier<UUID> cluster,
            ClientSession session) {
        this.group = group;
        this.reads = reads;
        this.state = state;
        this.cluster = cluster;
        this.session = session;
        seen();
    }

    /**
     * Returns the highest log index that the client has seen in this group, or 0. Throws if the client's session token
     * belongs to another cluster.
     *
     * <p>A node that is still joining does not know its cluster id, and so cannot check the token. A token of another
     * cluster is then detected later, when the session records a newer log index.
     */
    private long seen() {
        SessionToken token = session.token(name()).orElse(null);
        UUID ours = cluster.get();
        if (token != null && !token.cluster().equals(ours) && group.mayReuseName()) {
            // The token belongs to a deleted group of the same name.
            session.forget(token);
            return 0;
        }
        if (token != null && !token.cluster().equals(ours) && !ours.equals(UNKNOWN)) {
            throw new SessionTokenException(
                    "it belongs to cluster " + token.cluster() + ", and this is cluster " + ours);
        }
        return token == null ? 0 : token.index();
    }

    private void saw(long index) {
        if (index > session.index(name())) {
            session.saw(new SessionToken(cluster.get(), name(), index));
        }
    }

    private CommandResult noted(CommandResult result) {
        saw(result.index());
        return result;
    }

    @Override
    public String name() {
        return group.name();
    }

    @Override
    public CommandId newCommand() {
        return group.newCommand();
    }

    @Override
    public CompletableFuture<CommandResult> submit(byte[] command, WriteOptions options) {
        return group.submit(command, options).thenApply(this::noted);
    }

    @Override
    public CommandResult call(byte[] command, WriteOptions options) {
        return noted(group.call(command, options));
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // the result type is known to the caller
    public <R extends @Nullable Object> R write(Object command, Duration timeout) {
        TypedStateMachine typed = group.typed();
        return group.replies().open(call(typed.encode(command), WriteOptions.of(timeout)));
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals")
    public <R extends @Nullable Object> CompletableFuture<R> writeAsync(Object command, Duration timeout) {
        TypedStateMachine typed = group.typed();
        return submit(typed.encode(command), WriteOptions.of(timeout)).thenCompose(group.replies()::openLater);
    }

    /**
     * Wraps a query, and records the applied log index of the state that the query reads. The index is exact, because
     * queries run under a read lock that keeps entries from being applied.
     */
    private final class RecordingQuery<T extends @Nullable Object> implements Supplier<T> {
        private final Supplier<T> query;
        private volatile long index;

        RecordingQuery(Supplier<T> query) {
            this.query = query;
        }

        @Override
        public T get() {
            index = state.applied();
            return query.get();
        }
    }

    /** Passes a read to a router, and records the index of a replica's answer if the read belongs to a session. */
    static <T extends @Nullable Object> T route(
            ReadRouter router, ReadOptions options, long seen, Supplier<T> query, Supplier<T> local) {
        if (options.level() == Consistency.SESSION && seen == GroupReads.NO_SESSION) {
            // The local read throws the usual exception for a SESSION read without a session.
            return local.get();
        }
        return query instanceof RecordingQuery<T> recording
                ? router.read(options, seen, recording.query, index -> recording.index = index, local)
                : router.read(options, seen, query, _ -> {}, local);
    }

    @Override
    public <T extends @Nullable Object> T read(ReadOptions options, Supplier<T> query) {
        RecordingQuery<T> recording = new RecordingQuery<>(query);
        Optional<SessionToken> presented = session.token(name());
        try {
            T answer = reads.read(options, seen(), recording);
            saw(recording.index);
            return answer;
        } catch (SessionTokenException invalid) {
            // Drops the invalid token, so that the client's next call does not fail too.
            presented.ifPresent(session::forget);
            throw invalid;
        }
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> readAsync(ReadOptions options, Supplier<T> query) {
        RecordingQuery<T> recording = new RecordingQuery<>(query);
        return reads.readAsync(options, seen(), recording).thenApply(answer -> {
            saw(recording.index);
            return answer;
        });
    }

    @Override
    public CompletableFuture<BulkResult<byte[]>> submitAll(List<byte[]> commands, WriteOptions options) {
        return group.submitAll(commands, options).thenApply(this::notedAll);
    }

    @Override
    public BulkResult<byte[]> callAll(List<byte[]> commands, WriteOptions options) {
        return notedAll(group.callAll(commands, options));
    }

    @Override
    public <R extends @Nullable Object> BulkResult<R> writeAll(List<?> commands, WriteOptions options) {
        return notedAll(group.<R>writeAll(commands, options));
    }

    private <T extends @Nullable Object> BulkResult<T> notedAll(BulkResult<T> results) {
        saw(results.index());
        return results;
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // the type of the answer is known to the caller
    public <A extends @Nullable Object> A query(ReadOptions options, Object query) {
        return group.typed().queries().ask(this, options, query);
    }

    @Override
    public <S> S machine(Class<S> type) {
        return group.machine(type);
    }

    @Override
    public Group in(ClientSession other) {
        return group.in(other);
    }

    @Override
    public CompletableFuture<Long> whenApplied(long index, Duration timeout) {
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
