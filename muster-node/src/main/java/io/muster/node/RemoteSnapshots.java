package io.muster.node;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.CallInterruptedException;
import io.muster.Host;
import io.muster.Requests;
import io.muster.duty.Mailbox;
import io.muster.node.call.Request;
import io.muster.node.groups.LocalGroup;
import io.muster.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Lends fresh snapshots of placed shards to the node that writes a backup, and borrows them there. Thread-safe.
 *
 * <p>A request is an operation byte, the id of the backup, the id of the group, and a number: the timeout in
 * milliseconds to open a snapshot, or the offset to read a chunk.
 */
final class RemoteSnapshots {
    private static final String TOPIC = "muster.placement.snapshot";
    private static final byte OPEN = 0;
    private static final byte READ = 1;
    private static final byte CLOSE = 2;
    private static final int REQUEST_BYTES = 21;
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int LOANS_MAX = 4096;
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    /** The snapshots of a backup that has asked for nothing during this time are released. */
    private static final Duration IDLE = Duration.ofMinutes(10);

    private final NodeComponents parts;
    private final Mailbox<Request> loop;
    private final Requests requests;
    private final Host host;
    private final AtomicLong backups;
    private final Map<Key, Loan> loans = new ConcurrentHashMap<>();

    private record Key(long backup, int group) {}

    private static final class Loan {
        final CompletableFuture<SnapshotReader> reader = new CompletableFuture<>();
        final CompletableFuture<Boolean> closed = new CompletableFuture<>();
        volatile boolean used;
    }

    RemoteSnapshots(NodeComponents parts, Mailbox<Request> loop, Requests requests, Host host) {
        this.parts = parts;
        this.loop = loop;
        this.requests = requests;
        this.host = host;
        this.backups = new AtomicLong(parts.metadata().now().life() ^ host.nanoTime());
    }

    /** Answers the requests of other nodes from now on. */
    void serve() {
        requests.serve(TOPIC, body -> {
            ByteBuffer in = ByteBuffer.wrap(body);
            byte operation = in.get();
            Key key = new Key(in.getLong(), in.getInt());
            long number = in.getLong();
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            host.start("muster-backup", () -> {
                try {
                    switch (operation) {
                        case OPEN -> lend(key, Duration.ofMillis(number), answer);
                        case READ -> answer.complete(read(key, number));
                        default -> {
                            Optional.ofNullable(loans.get(key)).ifPresent(loan -> loan.closed.complete(true));
                            answer.complete(new byte[0]);
                        }
                    }
                } catch (RuntimeException e) {
                    answer.completeExceptionally(e);
                }
            });
            return answer;
        });
    }

    /** Keeps the snapshot open until it is closed or idle. */
    private void lend(Key key, Duration timeout, CompletableFuture<byte[]> answer) {
        LocalGroup shard = parts.groups().values().stream()
                .filter(group -> group.driver().id() == key.group)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("this node has no such shard"));
        Loan loan = new Loan();
        if (loans.size() >= LOANS_MAX || loans.putIfAbsent(key, loan) != null) {
            throw new IllegalStateException("too many backups are open");
        }
        OnlineBackup local = new OnlineBackup(parts, loop, this, timeout);
        try {
            Map.Entry<Backup.Part, SnapshotReader> opened = local.open(shard);
            loan.reader.complete(opened.getValue());
            Backup.Part part = opened.getKey();
            answer.complete(ByteBuffer.allocate(3 * Long.BYTES)
                    .putLong(part.index())
                    .putLong(part.term())
                    .putLong(part.bytes())
                    .array());
            awaitClose(loan);
        } finally {
            loans.remove(key);
            local.release();
        }
    }

    private void awaitClose(Loan loan) {
        do {
            loan.used = false;
            try {
                host.await(loan.closed, IDLE);
                return;
            } catch (TimeoutException e) {
                // The loop condition decides.
            } catch (InterruptedException | ExecutionException e) {
                return;
            }
        } while (loan.used);
    }

    private byte[] read(Key key, long offset) {
        loans.forEach((other, loan) -> {
            if (other.backup == key.backup) {
                loan.used = true;
            }
        });
        Loan loan = loans.get(key);
        if (loan == null || !loan.reader.isDone()) {
            throw new IllegalStateException("the snapshot is no longer open");
        }
        return loan.reader.resultNow().piece(offset, CHUNK_BYTES);
    }

    /** Returns the id of a new backup. */
    long newBackup() {
        return backups.incrementAndGet();
    }

    /** Asks the leader of a shard for a fresh snapshot, without waiting. Returns null if no leader is known. */
    @Nullable
    Borrowed borrow(long backup, LocalGroup shard, Duration timeout) {
        String leader =
                parts.knownMembers().nameOf(shard.driver().placement().report().leader());
        return leader == null ? null : new Borrowed(leader, backup, shard, timeout);
    }

    /** A snapshot that another node keeps open. */
    final class Borrowed {
        private final String node;
        private final Key key;
        private final String name;
        private final CompletableFuture<byte[]> opened;

        private Borrowed(String node, long backup, LocalGroup shard, Duration timeout) {
            this.node = node;
            this.key = new Key(backup, shard.driver().id());
            this.name = shard.handle().name();
            this.opened = ask(OPEN, timeout.toMillis(), timeout);
        }

        private CompletableFuture<byte[]> ask(byte operation, long number, Duration timeout) {
            ByteBuffer body = ByteBuffer.allocate(REQUEST_BYTES).put(operation);
            body.putLong(key.backup).putInt(key.group).putLong(number);
            return requests.send(node, TOPIC, body.array(), timeout);
        }

        private byte[] await(CompletableFuture<byte[]> answer, Duration timeout) {
            try {
                return host.await(answer, timeout.plusSeconds(1));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CallInterruptedException("a snapshot", null);
            } catch (ExecutionException | TimeoutException e) {
                throw new BackupException(
                        BackupException.Reason.FAILED,
                        "node '" + node + "' did not deliver the snapshot of " + name + ": "
                                + Objects.requireNonNullElse(e.getCause(), e) + ". Discard the backup and try again",
                        e);
            }
        }

        /** Waits until the snapshot is open. */
        Backup.Part part(Duration timeout) {
            ByteBuffer in = ByteBuffer.wrap(await(opened, timeout));
            return new Backup.Part(name, key.group, in.getLong(), in.getLong(), in.getLong());
        }

        void copy(Backup.Part part, OutputStream out) throws IOException {
            for (long at = 0; at < part.bytes(); at += CHUNK_BYTES) {
                out.write(await(ask(READ, at, PATIENCE), PATIENCE));
            }
        }

        /** If this request is lost, the snapshot is released when it is idle. */
        void close() {
            var unused = opened.whenComplete((part, failure) -> {
                var unusedAnswer = ask(CLOSE, 0, PATIENCE);
            });
        }
    }
}
