package io.muster.node.history;

import io.muster.apply.SnapshotTime;
import io.muster.log.LogStore;
import io.muster.node.call.LoopRequest;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.NodeAccess;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotContent;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The log and the newest snapshot of a local replica. Thread-safe. */
final class LiveLog {
    /** The most that one read takes from the log thread, which writes nothing meanwhile. */
    private static final int PAGE_BYTES = 256 << 10;

    /** Entries, and the first index that the log has. An unreadable page has no entries. */
    record Page(long first, List<Entry> entries, boolean unreadable) {}

    /** A snapshot with its log time. */
    record Snapshot(EntryId last, long millis, SnapshotContent content) {}

    final LocalGroup group;
    private final NodeAccess access;
    private final SnapshotStore store;
    private volatile @Nullable Snapshot described;

    LiveLog(LocalGroup group, NodeAccess access, SnapshotStore store) {
        this.group = group;
        this.access = access;
        this.store = store;
    }

    String name() {
        return group.handle().name();
    }

    int id() {
        return group.driver().id();
    }

    /** Starts to read the first stored entries of a range. Returns null if the node is overloaded. */
    @Nullable
    CompletableFuture<Page> read(long from, long to) {
        CompletableFuture<Page> page = new CompletableFuture<>();
        Consumer<LogStore> query = log -> {
            long first = log.restored(id()).terms().base().index() + 1;
            Optional<List<Entry>> read = log.tryRead(id(), Math.max(first, from), to, PAGE_BYTES);
            page.complete(new Page(first, read.orElse(List.of()), read.isEmpty()));
        };
        return access.loop()
                        .requests()
                        .offer(new LoopRequest.Run(() -> group.driver().log().query(query)))
                ? page
                : null;
    }

    /** Starts to discard the entries that a snapshot covers. Returns false if the node is overloaded. */
    boolean compact(SnapshotMark mark) {
        return access.loop()
                .requests()
                .offer(new LoopRequest.Run(() -> group.driver().log().compact(mark)));
    }

    @Nullable
    Snapshot snapshot() {
        List<SnapshotMark> marks = store.marks(id());
        Snapshot known = described;
        if (marks.isEmpty()) {
            return null;
        }
        EntryId last = marks.getFirst().last();
        if (known == null || !known.last.equals(last)) {
            try (SnapshotReader reader = open(last)) {
                known = reader == null ? null : new Snapshot(last, SnapshotTime.of(name(), reader), reader.content());
            }
            described = known;
        }
        return known;
    }

    /** Opens a snapshot, or returns null if a newer one has replaced it. */
    @Nullable
    SnapshotReader open(EntryId last) {
        return store.read(id(), last).orElse(null);
    }
}
