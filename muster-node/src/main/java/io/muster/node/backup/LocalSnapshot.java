package io.muster.node.backup;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.node.call.CallFuture;
import io.muster.node.call.LoopRequest;
import io.muster.node.call.ReadCall;
import io.muster.node.groups.LocalGroup;
import io.muster.node.state.Capture;
import io.muster.node.threads.SystemThreads;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a replica on this node. An open reader keeps the snapshot available, so a slow backup destination does
 * not delay log compaction.
 */
final class LocalSnapshot implements GroupSnapshot {
    private final BackupCall call;
    private final LocalGroup group;
    private final Capture capture = new Capture();
    private volatile @Nullable SnapshotReader reader;

    LocalSnapshot(BackupCall call, LocalGroup group) {
        this.call = call;
        this.group = group;
    }

    static BackupException refused(String group, String why) {
        return new BackupException(
                BackupException.Reason.REFUSED, "group '" + group + "' cannot be snapshotted: " + why, null);
    }

    @Override
    public String name() {
        return group.handle().name();
    }

    @Override
    public CompletableFuture<?> prepare() {
        requireSavable();
        group.handle().catchUp(call.remaining());
        call.offer(new LoopRequest.Run(() -> group.driver().capture(capture)));
        return capture.ready();
    }

    private void requireSavable() {
        if (group.state().isWitness()) {
            throw refused(name(), "this node is a witness and holds no state. Call another member");
        }
        String reason = group.state().handler().unsavable();
        if (reason != null) {
            throw refused(name(), reason + ". Make the state savable, or copy the data directory of a stopped node");
        }
        if (group.state().standing().differs()) {
            throw refused(name(), "this replica differs from the others. Call another member");
        }
    }

    @Override
    public CompletableFuture<Long> commitIndex(Duration timeout) {
        ReadCall read = new ReadCall(
                group.driver().id(),
                ReadCall.Need.COMMIT_INDEX,
                0,
                SystemThreads.asSystem(() -> new CallFuture<>(call.parts().environment())),
                call.now() + timeout.toNanos());
        call.offer(read);
        return read.mayRun.thenApply(_ -> read.commitIndex);
    }

    @Override
    public CompletableFuture<?> capture(long index) {
        capture.at(index);
        return CompletableFuture.completedFuture(true);
    }

    /**
     * Returns a future that completes when the snapshot has been stored or has failed, so that {@link #poll} no longer
     * returns null.
     */
    CompletableFuture<?> stored() {
        return capture.stored();
    }

    @Override
    public Backup.@Nullable Part poll() {
        CompletableFuture<Boolean> stored = capture.stored();
        if (!stored.isDone()) {
            return null;
        }
        if (stored.isCompletedExceptionally()) {
            Throwable why = stored.exceptionNow();
            throw new BackupException(
                    BackupException.Reason.FAILED, "the snapshot of group '" + name() + "' failed: " + why, why);
        }
        requireSavable();
        SnapshotReader opened = (stored.resultNow() ? open() : Optional.<SnapshotReader>empty())
                .orElseThrow(() -> new BackupCall.RetryException(
                        "group '" + name() + "' had changed before its snapshot was taken"));
        reader = opened;
        capture.release();
        EntryId last = opened.snapshot().last();
        return new Backup.Part(
                name(),
                group.driver().id(),
                last.index(),
                last.term(),
                opened.content().bytes());
    }

    private Optional<SnapshotReader> open() {
        SnapshotStore store = call.parts().snapshots();
        int id = group.driver().id();
        return store.marks(id).stream()
                .map(SnapshotMark::last)
                .filter(last -> last.index() == capture.index())
                .findFirst()
                .flatMap(last -> call.runUninterruptibly(() -> store.read(id, last)));
    }

    /** Reads a range of the open snapshot on the calling thread. */
    byte[] read(long offset, int length) {
        SnapshotReader opened = reader;
        if (opened == null) {
            throw new IllegalStateException("the snapshot is no longer open");
        }
        return opened.piece(offset, length);
    }

    @Override
    public void copy(Backup.Part part, OutputStream out) throws IOException {
        for (long at = 0; at < part.bytes(); at += SnapshotStore.CHUNK_BYTES_MAX) {
            call.requireRunning();
            long offset = at;
            out.write(call.runUninterruptibly(() -> read(offset, SnapshotStore.CHUNK_BYTES_MAX)));
        }
        // Closes early, because an open reader holds a chunk in memory.
        close();
    }

    @Override
    public void close() {
        capture.release();
        SnapshotReader opened = reader;
        reader = null;
        if (opened != null) {
            call.runUninterruptibly(() -> {
                opened.close();
                return true;
            });
        }
    }
}
