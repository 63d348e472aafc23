package io.muster.mvstore;

import io.muster.log.LogDamagedException;
import io.muster.log.LogFailedException;
import io.muster.log.LogOwner;
import io.muster.log.LogStats;
import io.muster.log.LogStore;
import io.muster.raft.Entry;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LogStore} in one MVStore file. Writes change its maps in memory and {@link #force} commits them as one
 * version, so after a crash the log is in the state of some commit.
 *
 * <p>{@link MvGroup} describes the maps {@code heads} and {@code entries-GROUP}.
 */
final class MvLog implements LogStore {
    static final String NAME = "log.mv";

    /** Entries that one turn of {@link #prepare} removes, and the log thread may have to wait for. */
    private static final int SLICE = 1_000;

    private static final int FILL_PERCENT = 50;
    private static final int REWRITE_BYTES = 1 << 20;

    /** Commits between two compactions. Without them, each full page would keep the whole chunk that contains it. */
    private static final int COMMITS_PER_COMPACTION = 64;

    private final MvFile file;
    private final MVStore store;
    private final MVMap<Integer, byte[]> heads;
    private final TreeMap<Integer, MvGroup> groups = new TreeMap<>();
    /** Keeps what {@link #prepare} does on its thread out of a unit that is half written. */
    private final ReentrantLock lock = new ReentrantLock();

    private @Nullable LogFailedException failure;
    private boolean closed;
    private volatile LogStats stats = LogStats.ZERO;

    private MvLog(MvFile file) {
        this.file = file;
        this.store = file.store();
        this.heads = store.openMap("heads", MvGroup.HEADS);
    }

    /**
     * Opens the log of a directory, or makes one.
     *
     * @throws LogFailedException if it belongs to another node, or the file cannot be used
     * @throws LogDamagedException if an entry is damaged or missing
     */
    static MvLog open(Path directory, LogOwner owner) {
        return MvFile.open(directory, NAME, owner, file -> {
            MvLog log = new MvLog(file);
            log.heads.keyIterator(null).forEachRemaining(group -> log.groups.put(group, log.find(group)));
            return log;
        });
    }

    private MvGroup find(int group) {
        return new MvGroup(group, heads, store.openMap("entries-" + group, MvFile.BY_NUMBER));
    }

    private static LogFailedException failed(String what, Throwable cause) {
        return new LogFailedException(NAME, 0, what, cause);
    }

    /** What the maps do, with the first failure as the end of all. */
    private void guarded(String what, Runnable change) {
        lock.lock();
        try {
            if (closed) {
                throw new IllegalStateException(NAME + " is used after it was closed");
            }
            if (failure != null) {
                throw failure;
            }
            change.run();
        } catch (MVStoreException | LogDamagedException e) {
            failure = failed(what, e);
            throw failure;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Restored restored(int group) {
        MvGroup found = groups.get(group);
        return found == null ? Restored.empty() : found.restored();
    }

    @Override
    public SortedSet<Integer> groups() {
        return new TreeSet<>(groups.keySet());
    }

    @Override
    public void write(List<Write> unit) {
        guarded("write failed", () -> {
            try {
                unit.forEach(write ->
                        groups.computeIfAbsent(write.group(), this::find).write(write));
            } catch (RuntimeException e) {
                // a unit that is half written must never be committed
                failure = failed("a write was aborted", e);
                throw e;
            }
        });
        if (!unit.isEmpty()) {
            count(unit);
        }
    }

    private void count(List<Write> unit) {
        long entries = 0;
        long bytes = 0;
        for (Write write : unit) {
            if (write instanceof Write.Append append) {
                entries += append.entries().size();
                bytes += append.entries().stream().mapToLong(Entry::bytes).sum();
            }
        }
        add(new LogStats(1, unit.size(), entries, 0, bytes, 0, 0, 0, 0));
    }

    private void add(LogStats more) {
        LogStats old = stats;
        stats = new LogStats(
                old.units() + more.units(),
                old.writes() + more.writes(),
                old.entries() + more.entries(),
                0,
                old.bytes() + more.bytes(),
                old.forces() + more.forces(),
                0,
                0,
                old.entriesRead() + more.entriesRead());
    }

    @Override
    public void forget(int group) {
        guarded("cannot remove group " + group, () -> {
            groups.remove(group);
            heads.remove(group);
            store.removeMap("entries-" + group);
        });
    }

    @Override
    public void force() {
        guarded("fsync failed", () -> {
            if (stats.forces() % COMMITS_PER_COMPACTION == COMMITS_PER_COMPACTION - 1) {
                store.compact(FILL_PERCENT, REWRITE_BYTES);
            }
            file.force();
            add(new LogStats(0, 0, 0, 0, 0, 1, 0, 0, 0));
        });
    }

    @Override
    public List<Entry> read(int group, long from, long to, long maxBytes) {
        List<Entry> entries = new ArrayList<>();
        guarded("cannot read back entry " + from + " of group " + group, () -> {
            MvGroup found = groups.get(group);
            if (found != null) {
                found.read(from, to, maxBytes, entries);
            }
        });
        add(new LogStats(0, 0, 0, 0, 0, 0, 0, 0, entries.size()));
        return entries;
    }

    @Override
    public long span(int group) {
        long[] span = {0};
        guarded("cannot count entries", () -> {
            MvGroup found = groups.get(group);
            span[0] = found == null ? 0 : found.span();
        });
        return span[0];
    }

    /** Every fsync is already recorded outside the store; this one saves the changes of {@link #prepare}. */
    @Override
    public void mark() {
        force();
    }

    /** Removes the entries that snapshots cover, a few at a time, and makes room for new ones in the file. */
    @Override
    public void prepare() {
        while (removeCovered() == SLICE) {
            // the log thread comes in between
        }
        lock.lock();
        try {
            if (!closed) {
                guarded("cannot reclaim space", () -> store.compact(FILL_PERCENT, REWRITE_BYTES));
            }
        } finally {
            lock.unlock();
        }
    }

    private int removeCovered() {
        int[] removed = {0};
        lock.lock();
        try {
            if (!closed) {
                guarded("cannot remove old entries", () -> {
                    for (MvGroup group : groups.values()) {
                        removed[0] += group.removeCovered(SLICE - removed[0]);
                    }
                });
            }
            return removed[0];
        } finally {
            lock.unlock();
        }
    }

    @Override
    public LogStats stats() {
        return stats;
    }

    @Override
    public void close() {
        lock.lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            if (failure != null) {
                file.abort();
                return;
            }
            file.close();
        } catch (MVStoreException e) {
            throw failed("cannot close the log", e);
        } finally {
            lock.unlock();
        }
    }
}
