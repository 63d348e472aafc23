package io.muster.node.backup;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.RequestException;
import io.muster.Requests;
import io.muster.internal.Interruptions;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.LocalGroup;
import io.muster.node.peer.MemberInfo;
import io.muster.node.threads.SystemThreads;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Sends the {@link BackupRequest}s of this node's backups. Thread-safe. */
public final class RemoteSnapshots {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final NodeComponents parts;
    private final Requests requests;
    private final WritePauses pauses;
    private final AtomicLong attempts;

    public RemoteSnapshots(NodeComponents parts, Requests requests, WritePauses pauses, long incarnation) {
        this.parts = parts;
        this.requests = requests;
        this.pauses = pauses;
        this.attempts = new AtomicLong(incarnation ^ parts.environment().nanoTime());
    }

    /** Returns the id of a new attempt at a backup. */
    long newAttempt() {
        return attempts.incrementAndGet();
    }

    /**
     * Asks all members to pause writes for {@code length} during a backup, or to resume writes if it is zero. Does not
     * wait for replies.
     */
    void pause(long attempt, Duration length) {
        pauses.set(attempt, length);
        BackupRequest request = new BackupRequest(BackupRequest.PAUSE, attempt, 0, length.toMillis());
        for (MemberInfo member : parts.context().knownMembers().members().values()) {
            if (!member.id().equals(parts.config().node().id())) {
                var _ = send(member.id(), request, WritePauses.LONGEST);
            }
        }
    }

    private CompletableFuture<byte[]> send(String node, BackupRequest request, Duration timeout) {
        return SystemThreads.asSystem(() -> requests.send(node, BackupRequest.TOPIC, request.encode(), timeout));
    }

    private static boolean hasReason(Throwable failure, RequestException.Reason reason) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RequestException known && known.reason() == reason;
    }

    /** Returns a handle for taking and reading a snapshot on the leader of a shard that has no replica on this node. */
    GroupSnapshot onLeader(BackupCall call, long attempt, LocalGroup shard) {
        String leader = parts.context()
                .knownMembers()
                .nameOf(shard.driver().placement().report().leader());
        if (leader == null) {
            throw new BackupCall.RetryException(shard.handle().name() + " had no known leader");
        }
        return on(leader, call, attempt, shard);
    }

    /** Returns a handle for taking and reading a snapshot of a group on another node. */
    GroupSnapshot on(String node, BackupCall call, long attempt, LocalGroup group) {
        return new RemoteSnapshot(call, node, attempt, group);
    }

    /** A shard's snapshot that another node takes and keeps open, so that this node can read it into a backup. */
    private final class RemoteSnapshot implements GroupSnapshot {
        private final BackupCall call;
        private final String node;
        private final long attempt;
        private final LocalGroup shard;
        private @Nullable CompletableFuture<byte[]> prepared;
        private @Nullable CompletableFuture<byte[]> described;

        RemoteSnapshot(BackupCall call, String node, long attempt, LocalGroup shard) {
            this.call = call;
            this.node = node;
            this.attempt = attempt;
            this.shard = shard;
        }

        private CompletableFuture<byte[]> ask(byte operation, long number, Duration timeout) {
            return send(
                    node, new BackupRequest(operation, attempt, shard.driver().id(), number), timeout);
        }

        @Override
        public String name() {
            return shard.handle().name();
        }

        @Override
        public CompletableFuture<?> prepare() {
            prepared = ask(BackupRequest.PREPARE, call.remaining().toMillis(), TIMEOUT);
            return prepared;
        }

        @Override
        public CompletableFuture<Long> commitIndex(Duration timeout) {
            return ask(BackupRequest.COMMIT_INDEX, timeout.toMillis(), timeout)
                    .thenApply(answer -> ByteBuffer.wrap(answer).getLong());
        }

        @Override
        public CompletableFuture<?> capture(long index) {
            return ask(BackupRequest.CAPTURE, index, TIMEOUT);
        }

        @Override
        public Backup.@Nullable Part poll() {
            if (described == null) {
                described = ask(BackupRequest.DESCRIBE, 0, call.remaining());
            }
            if (!described.isDone()) {
                return null;
            }
            Throwable failure = described.isCompletedExceptionally() ? described.exceptionNow() : null;
            if (failure != null && hasReason(failure, RequestException.Reason.HANDLER_FAILED)) {
                throw undelivered(failure);
            }
            if (failure != null || described.resultNow().length == 0) {
                throw new BackupCall.RetryException("node '" + node + "' had not taken the snapshot of " + name());
            }
            ByteBuffer in = ByteBuffer.wrap(described.resultNow());
            return new Backup.Part(name(), shard.driver().id(), in.getLong(), in.getLong(), in.getLong());
        }

        @Override
        public void copy(Backup.Part part, OutputStream out) throws IOException {
            try {
                for (long at = 0; at < part.bytes(); at += BackupRequest.CHUNK_BYTES) {
                    CompletableFuture<byte[]> chunk = ask(BackupRequest.READ, at, TIMEOUT);
                    out.write(parts.environment()
                            .get(chunk, TIMEOUT.plusSeconds(1).toNanos()));
                }
            } catch (InterruptedException e) {
                throw Interruptions.whileAwaiting("a snapshot");
            } catch (ExecutionException | TimeoutException e) {
                throw undelivered(Objects.requireNonNullElse(e.getCause(), e));
            }
        }

        private BackupException undelivered(Throwable why) {
            return new BackupException(
                    BackupException.Reason.FAILED,
                    "node '" + node + "' did not deliver the snapshot of " + name() + ": " + why
                            + ". Discard the backup and try again",
                    why);
        }

        /**
         * Asks the remote node to close the snapshot that it keeps open for this backup. If the request is lost, that
         * node closes the snapshot after an idle timeout.
         */
        @Override
        public void close() {
            if (prepared != null) {
                var _ = prepared.whenComplete((_, _) -> {
                    var _ = ask(BackupRequest.CLOSE, 0, TIMEOUT);
                });
            }
        }
    }
}
