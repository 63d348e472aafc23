package io.muster.node;

import io.muster.Backup;
import io.muster.Host;
import io.muster.Requests;
import io.muster.duty.Mailbox;
import io.muster.node.call.Request;
import io.muster.node.groups.LocalGroup;
import io.muster.node.state.Capture;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Answers the {@link BackupRequest}s of other nodes: pauses writes, and lends snapshots of shards. Thread-safe. */
final class SnapshotLender {
    private static final byte[] NOTHING = {};
    private static final int LOANS_MAX = 4096;

    /** The snapshots of a backup that has read nothing during this time are released. */
    private static final Duration IDLE = Duration.ofMinutes(10);

    private record Key(long attempt, int group) {}

    private static final class Loan {
        final LocalSnapshot snapshot;
        final CompletableFuture<byte[]> description = new CompletableFuture<>();
        final CompletableFuture<Boolean> closed = new CompletableFuture<>();
        volatile boolean used;

        Loan(LocalSnapshot snapshot) {
            this.snapshot = snapshot;
        }
    }

    private final NodeComponents parts;
    private final Mailbox<Request> loop;
    private final Host host;
    private final WritePauses pauses;
    private final Map<Key, Loan> loans = new ConcurrentHashMap<>();

    SnapshotLender(NodeComponents parts, Mailbox<Request> loop, Host host, WritePauses pauses) {
        this.parts = parts;
        this.loop = loop;
        this.host = host;
        this.pauses = pauses;
    }

    void serve(Requests requests) {
        requests.serve(BackupRequest.TOPIC, this::receive);
        requests.serve(BackupRequest.OLD_TOPIC, this::receive);
    }

    private CompletableFuture<byte[]> receive(byte[] body) {
        BackupRequest request = BackupRequest.decode(body);
        if (request.operation() == BackupRequest.PAUSE) {
            pauses.set(request.attempt(), Duration.ofMillis(request.number()));
            return CompletableFuture.completedFuture(NOTHING);
        }
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        host.start("muster-backup", () -> {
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
            case BackupRequest.CAPTURE -> forward(loan.snapshot.capture(number).thenApply(done -> NOTHING), answer);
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
                loan.used = true;
            }
        });
    }

    private static void forward(CompletableFuture<byte[]> from, CompletableFuture<byte[]> to) {
        var unused = from.whenComplete((bytes, failure) -> {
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

    /** Keeps a snapshot until it is closed or idle. */
    private void lend(Key key, BackupRequest request, CompletableFuture<byte[]> answer) {
        LocalGroup shard = parts.groups().values().stream()
                .filter(group -> group.driver().id() == key.group)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("this node has no such shard"));
        BackupCall call = new BackupCall(parts, loop, Duration.ofMillis(request.number()));
        Loan loan = new Loan(new LocalSnapshot(call, shard));
        if (loans.size() >= LOANS_MAX || loans.putIfAbsent(key, loan) != null) {
            throw new IllegalStateException("too many backups are open");
        }
        try {
            CompletableFuture<?> ready = loan.snapshot.prepare();
            if (request.operation() == BackupRequest.OPEN) {
                var unused = loan.snapshot.capture(Capture.CURRENT);
                forward(loan.description, answer);
            } else {
                forward(ready.thenApply(done -> NOTHING), answer);
            }
            describe(loan, call.remaining());
            do {
                loan.used = false;
            } while (!await(loan.closed, IDLE) && loan.used);
        } finally {
            loans.remove(key);
            loan.snapshot.close();
        }
    }

    private void describe(Loan loan, Duration timeout) {
        try {
            await(CompletableFuture.anyOf(loan.snapshot.stored(), loan.closed), timeout);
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
        loan.snapshot.close();
    }

    /** Returns false at the timeout. */
    private boolean await(CompletableFuture<?> future, Duration timeout) {
        try {
            host.await(future, timeout);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException | ExecutionException e) {
            return true;
        }
    }
}
