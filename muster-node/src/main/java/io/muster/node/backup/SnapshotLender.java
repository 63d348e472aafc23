package io.muster.node.backup;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.Host;
import io.muster.Requests;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.LocalGroup;
import io.muster.node.state.Capture;
import io.muster.node.telemetry.NodeLogger;
import io.muster.spi.Repeater;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Answers the {@link BackupRequest}s of other nodes: pauses writes, and keeps snapshots of shards open for those nodes
 * to read. Thread-safe.
 */
public final class SnapshotLender {
    private static final byte[] NOTHING = {};
    private static final int LOANS_MAX = 4096;

    /**
     * The time without a read request after which this node closes the snapshots that it keeps open for another node's
     * backup.
     */
    private static final Duration IDLE = Duration.ofMinutes(10);

    private static final Duration PERIOD = Duration.ofSeconds(1);

    private record Key(long attempt, int group) {}

    private static final class Loan {
        final LocalSnapshot snapshot;
        final CompletableFuture<byte[]> description = new CompletableFuture<>();
        final CompletableFuture<Boolean> closed = new CompletableFuture<>();
        // The time at which this node gives up the snapshot that it keeps for another node's backup. Until the snapshot
        // is written, this is the deadline of the request. Afterwards it is the end of the idle timeout, which each
        // read restarts.
        volatile long deadline;

        Loan(LocalSnapshot snapshot, long deadline) {
            this.deadline = deadline;
            this.snapshot = snapshot;
        }
    }

    private final NodeComponents parts;
    private final Host host;
    private final WritePauses pauses;
    private final Map<Key, Loan> loans = new ConcurrentHashMap<>();

    public SnapshotLender(NodeComponents parts, Host host, WritePauses pauses) {
        this.parts = parts;
        this.host = host;
        this.pauses = pauses;
    }

    public void serve(Requests requests) {
        requests.serve(BackupRequest.TOPIC, this::receive);
    }

    private CompletableFuture<byte[]> receive(byte[] body) {
        BackupRequest request = BackupRequest.decode(body);
        if (request.operation() == BackupRequest.PAUSE) {
            pauses.set(request.attempt(), Duration.ofMillis(request.number()));
            return CompletableFuture.completedFuture(NOTHING);
        }
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        host.system().execute("muster-backup", () -> {
            try {
                answer(request, answer);
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    private void answer(BackupRequest request, CompletableFuture<byte[]> answer) {
        Key key = new Key(request.attempt(), request.group());
        if (request.operation() == BackupRequest.OPEN || request.operation() == BackupRequest.PREPARE) {
            lend(key, request, answer);
            return;
        }
        Loan loan = loans.get(key);
        if (loan == null) {
            throw new IllegalStateException("the snapshot is no longer open");
        }
        long number = request.number();
        switch (request.operation()) {
            case BackupRequest.COMMIT_INDEX ->
                forward(loan.snapshot.commitIndex(Duration.ofMillis(number)).thenApply(index -> encode(index)), answer);
            case BackupRequest.CAPTURE -> forward(loan.snapshot.capture(number).thenApply(_ -> NOTHING), answer);
            case BackupRequest.DESCRIBE -> forward(loan.description, answer);
            case BackupRequest.READ -> {
                keepAll(key.attempt);
                answer.complete(loan.snapshot.read(number, BackupRequest.CHUNK_BYTES));
            }
            case BackupRequest.CLOSE -> {
                loan.closed.complete(true);
                answer.complete(NOTHING);
            }
            default -> throw new IllegalArgumentException("unknown backup operation " + request.operation());
        }
    }

    private void keepAll(long attempt) {
        loans.forEach((key, loan) -> {
            if (key.attempt == attempt) {
                loan.deadline = host.nanoTime() + IDLE.toNanos();
            }
        });
    }

    private static void forward(CompletableFuture<byte[]> from, CompletableFuture<byte[]> to) {
        var _ = from.whenComplete((bytes, failure) -> {
            if (failure == null) {
                to.complete(bytes);
            } else {
                to.completeExceptionally(failure);
            }
        });
    }

    private static byte[] encode(long... numbers) {
        ByteBuffer out = ByteBuffer.allocate(numbers.length * Long.BYTES);
        out.asLongBuffer().put(numbers);
        return out.array();
    }

    /**
     * Prepares a snapshot of a local shard and keeps it open, so that another node can copy it into a backup. No thread
     * blocks waiting for the snapshot to be written.
     */
    private void lend(Key key, BackupRequest request, CompletableFuture<byte[]> answer) {
        LocalGroup shard = parts.groups().values().stream()
                .filter(group -> group.driver().id() == key.group)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("this node has no such shard"));
        BackupCall call = new BackupCall(parts, Duration.ofMillis(request.number()));
        Loan loan = new Loan(
                new LocalSnapshot(call, shard), call.now() + call.remaining().toNanos());
        if (loans.size() >= LOANS_MAX || loans.putIfAbsent(key, loan) != null) {
            throw new IllegalStateException("too many backups are open");
        }
        try {
            CompletableFuture<?> ready = loan.snapshot.prepare();
            if (request.operation() == BackupRequest.OPEN) {
                var _ = loan.snapshot.capture(Capture.CURRENT);
                forward(loan.description, answer);
            } else {
                forward(ready.thenApply(_ -> NOTHING), answer);
            }
        } catch (RuntimeException e) {
            end(key, loan);
            throw e;
        }
        Repeater repeater = host.system().repeater("muster-backup");
        var _ = loan.snapshot.stored().whenComplete((_, _) -> repeater.wake());
        var _ = loan.closed.thenRun(repeater::wake);
        repeater.start(() -> keep(key, loan));
    }

    /**
     * Runs one periodic check of a snapshot that this node keeps for another node's backup. Once the snapshot is
     * stored, reports its index, term and size. Releases the snapshot if the other node has closed it or has stopped
     * reading. Returns the delay until the next check, or empty if the snapshot was released.
     */
    private Optional<Duration> keep(Key key, Loan loan) {
        long now = host.nanoTime();
        boolean late = loan.deadline - now <= 0;
        if (loan.closed.isDone() || parts.health().isStopping() || (late && loan.description.isDone())) {
            end(key, loan);
            return Optional.empty();
        }
        if (!loan.description.isDone() && (late || loan.snapshot.stored().isDone())) {
            loan.deadline = now + IDLE.toNanos();
            describe(loan);
        }
        return Optional.of(PERIOD);
    }

    private void end(Key key, Loan loan) {
        loans.remove(key);
        loan.description.complete(NOTHING);
        release(loan);
    }

    private static void describe(Loan loan) {
        try {
            Backup.Part part = loan.snapshot.poll();
            if (part != null) {
                loan.description.complete(encode(part.index(), part.term(), part.bytes()));
                return;
            }
            loan.description.complete(NOTHING);
        } catch (BackupCall.RetryException missed) {
            loan.description.complete(NOTHING);
        } catch (RuntimeException e) {
            loan.description.completeExceptionally(e);
        }
        release(loan);
    }

    private static void release(Loan loan) {
        try {
            loan.snapshot.close();
        } catch (BackupException e) {
            System.getLogger(NodeLogger.NAME).log(Level.WARNING, "a lent snapshot was not closed", e);
        }
    }
}
