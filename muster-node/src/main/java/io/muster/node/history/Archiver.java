package io.muster.node.history;

import io.muster.apply.ReplicatedState;
import io.muster.apply.entry.Envelope;
import io.muster.log.LogDevice;
import io.muster.log.LogStore;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotReader;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Copies the applied entries and some snapshots of one group into its archive, in short steps of the maintenance
 * thread.
 */
final class Archiver {
    private static final long PERIOD_NANOS = 900_000_000L;

    /** How long the log waits for an archiver that does not catch up. The history then has a gap. */
    private static final long HOLD_NANOS = 10_000_000_000L;

    private static final int STEP_BYTES = 1 << 20;
    private static final int START_STEPS_MAX = 32;

    /** The number of snapshots within the retention that are kept however little is written. */
    private static final int STATES = 4;

    private record Copy(SnapshotReader from, LogDevice.File to, RetainedFile result) {}

    final GroupArchive archive;
    private final LiveLog log;
    private final long build;
    private final long retention;

    private final AtomicReference<@Nullable SnapshotMark> postponed = new AtomicReference<>();
    private volatile long next;
    private volatile long caughtUpAt;
    private volatile long polledAt;
    private volatile Runnable wake = () -> {};
    private long goal;
    private @Nullable CompletableFuture<LiveLog.Page> page;
    private @Nullable Copy copy;
    private long copied;
    private long bytesSinceState;

    // Whether the retained entries may not lead to the newest snapshot, as after a gap or a repair.
    private boolean interrupted;
    private long lastRelease;
    private WeakReference<@Nullable ReplicatedState> followed = new WeakReference<>(null);

    Archiver(GroupArchive archive, LiveLog log, long build, Duration retention, long now) {
        this.archive = archive;
        this.log = log;
        this.build = build;
        this.retention = retention.toMillis();
        this.caughtUpAt = now;
        this.polledAt = now - PERIOD_NANOS;
    }

    /** Raises the number of entries that a compaction retains to those that are not copied yet. Thread-safe. */
    long hold(SnapshotMark mark, long retain, long now) {
        long uncopied = uncopied(mark.last().index(), now);
        if (retain == 0 && uncopied > 0 && !mark.equals(postponed.getAndSet(mark))) {
            // An operator may be waiting. That caller repeats its request, so only the first wakes the thread.
            polledAt = now - PERIOD_NANOS;
            wake.run();
        }
        return Math.max(retain, uncopied);
    }

    /** Completes a compaction that was to leave no entry, because an idle group would not ask again. */
    void resumeCompaction(long now) {
        SnapshotMark mark = postponed.get();
        if (mark != null && uncopied(mark.last().index(), now) <= 0 && log.compact(mark)) {
            postponed.compareAndSet(mark, null);
        }
    }

    private long uncopied(long index, long now) {
        return now - caughtUpAt < HOLD_NANOS ? index + 1 - Math.max(1, next) : 0;
    }

    long snapshotBytes() {
        LiveLog.Snapshot newest = log.snapshot();
        return newest == null ? 0 : newest.content().bytes();
    }

    long copyingBytes() {
        return copy == null ? 0 : copy.result.bytes();
    }

    /** Copies a page of entries and a chunk of a snapshot. It calls {@code wake} when the next step has work. */
    void step(long now, long millis, long stateBytesMax, Runnable wake) {
        this.wake = wake;
        LiveLog.Snapshot newest = log.snapshot();
        if (next == 0) {
            next = 1
                    + (archive.lastIndex() > 0 || newest == null
                            ? archive.lastIndex()
                            : newest.last().index());
        }
        copyEntries(now);
        ReplicatedState state = log.group.state().state();
        if (!followed.refersTo(state)) {
            followed = new WeakReference<>(state);
            interrupted = true;
        }
        if (copy == null && newest != null && newest.content().bytes() <= stateBytesMax && isWanted(newest, millis)) {
            begin(newest);
        }
        if (copy != null) {
            copyChunk(copy);
            wake.run();
        }
        archive.expire(millis - retention);
    }

    /** Copies the entries that the last process had no time for. The start is about to remove them from the log. */
    void catchUp(LogStore stored) {
        LiveLog.Snapshot newest = log.snapshot();
        // The log may disagree with a snapshot that came from a peer.
        boolean more = newest != null
                && archive.lastIndex() > 0
                && stored.restored(log.id()).terms().holds(newest.last());
        for (int step = 0; newest != null && more && step < START_STEPS_MAX; step++) {
            List<Entry> entries = stored.tryRead(
                            log.id(), archive.lastIndex() + 1, newest.last().index(), STEP_BYTES)
                    .orElse(List.of());
            keep(entries);
            more = !entries.isEmpty();
        }
    }

    private void copyEntries(long now) {
        if (page != null && page.isDone()) {
            LiveLog.Page read = page.resultNow();
            page = null;
            interrupted |= read.first() > next;
            keep(read.entries());
            next = Math.max(next, read.first()) + read.entries().size();
            if (read.unreadable()) {
                interrupted = true;
                next = Math.max(next, goal + 1);
            }
            goal = read.entries().isEmpty() ? 0 : goal;
            caughtUpAt = next > goal ? now : caughtUpAt;
        }
        if (next > goal && now - polledAt >= PERIOD_NANOS) {
            polledAt = now;
            goal = log.group.state().applied();
            // A new attempt after a failure is no progress, and must not extend the hold.
            caughtUpAt = goal < next ? now : caughtUpAt;
        }
        if (page == null && next <= goal) {
            page = log.read(next, goal);
            var _ = page == null ? null : page.thenRun(wake);
        }
    }

    private void keep(List<Entry> entries) {
        if (!entries.isEmpty()) {
            archive.append(entries, build);
        }
        for (Entry entry : entries) {
            bytesSinceState += entry.bytes();
            if (entry.kind() == EntryKind.SESSION && Envelope.isRelease(entry.payload())) {
                lastRelease = entry.index();
            }
        }
    }

    /** Most snapshots of a large state are left out, so that they take no more space than its entries. */
    private boolean isWanted(LiveLog.Snapshot newest, long millis) {
        if (interrupted || archive.states.isEmpty()) {
            return true;
        }
        RetainedFile kept = archive.states.lastEntry().getValue();
        return newest.last().index() > kept.last()
                && (kept.last() < lastRelease
                        || bytesSinceState >= newest.content().bytes()
                        || millis - kept.millis() >= retention / STATES);
    }

    private void begin(LiveLog.Snapshot snapshot) {
        SnapshotReader from = log.open(snapshot.last());
        if (from == null) {
            return;
        }
        try {
            long index = snapshot.last().index();
            RetainedFile result = new RetainedFile(
                    archive.prefix,
                    true,
                    index,
                    index,
                    snapshot.millis(),
                    Integer.toUnsignedLong(from.content().checksum()),
                    false,
                    from.content().bytes());
            if (!result.equals(archive.states.get(index))) {
                copy = new Copy(from, archive.create(archive.temporary("state")), result);
            }
            copied = 0;
            bytesSinceState = 0;
            interrupted = false;
        } finally {
            if (copy == null) {
                from.close();
            }
        }
    }

    private void copyChunk(Copy running) {
        byte[] chunk = running.from.piece(copied, STEP_BYTES);
        running.to.write(copied, ByteBuffer.wrap(chunk));
        // One large fsync at the end would delay those of the log.
        running.to.force();
        copied += chunk.length;
        if (copied == running.result.bytes()) {
            close();
            archive.device.rename(archive.temporary("state"), running.result.path());
            archive.add(running.result);
            archive.device.forceDirectory(RetainedFile.DIRECTORY);
        }
    }

    /** Discards the work in progress. The next step continues from what the archive holds. */
    void reset() {
        close();
        page = null;
        next = 0;
        goal = 0;
        interrupted = true;
        archive.deleteIfPresent(archive.temporary("state"));
        archive.deleteIfPresent(archive.temporary("entries"));
    }

    void close() {
        Copy running = copy;
        copy = null;
        if (running != null) {
            try {
                running.to.close();
            } finally {
                running.from.close();
            }
        }
    }
}
