package io.muster.snapshot;

import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Bookkeeping for {@link SnapshotStore} implementations: tracks the stored snapshots and their readers, and decides
 * when one can be deleted. The store decides where snapshots are kept; it names each and deletes it by name.
 *
 * <p>This class is thread-safe. {@link #marks}, {@link #damage} and {@link #groups} never block.
 */
public final class HeldSnapshots {
    private static final Comparator<Held> NEWEST_FIRST = Comparator.comparingLong((Held held) -> held.last.index())
            .thenComparingLong(held -> held.last.term())
            .reversed();

    /** A stored snapshot, which may be damaged. */
    public static final class Held {
        private final String name;
        private final int group;
        private final EntryId last;
        private volatile @Nullable SnapshotMark mark;
        private volatile @Nullable SnapshotDamagedException damage;
        // guarded by the lock
        private int readers;
        private boolean superseded;

        /**
         * Creates the record of a snapshot, which is not available to readers until it is marked {@link #intact}.
         *
         * @param name the name by which the store finds the snapshot
         * @param group id of its group
         * @param last last entry that it covers
         */
        public Held(String name, int group, EntryId last) {
            this.name = name;
            this.group = group;
            this.last = last;
        }

        /** {@return the name by which the store finds this snapshot} */
        public String name() {
            return name;
        }

        int group() {
            return group;
        }

        EntryId last() {
            return last;
        }

        /**
         * Marks this snapshot as intact after its header was read or written.
         *
         * @param found the snapshot's last entry and members
         * @return this object
         */
        public Held intact(SnapshotMark found) {
            mark = found;
            return this;
        }

        /**
         * Marks this snapshot as damaged, which removes it from {@link HeldSnapshots#marks}. It is kept until it is
         * replaced.
         *
         * @param what the damage
         */
        public void damaged(SnapshotDamagedException what) {
            damage = what;
        }
    }

    private final Predicate<String> delete;
    /**
     * Guards the adding and deleting of snapshots, including the fsyncs involved. It is never held while a snapshot's
     * content is read or written.
     */
    private final ReentrantLock lock = new ReentrantLock();

    /** The snapshots of each group, newest first. The lists are immutable, and are replaced under the lock. */
    private final Map<Integer, List<Held>> snapshots = new ConcurrentHashMap<>();

    /**
     * Creates an empty registry of stored snapshots.
     *
     * @param delete deletes the named snapshot and returns whether it succeeded; a failed deletion is retried when the
     *     next snapshot is published
     */
    public HeldSnapshots(Predicate<String> delete) {
        this.delete = delete;
    }

    /**
     * Registers a snapshot found at startup.
     *
     * @param held the snapshot, which replaces any with the same name
     */
    public void add(Held held) {
        lock.lock();
        try {
            List<Held> all = new ArrayList<>(of(held.group));
            all.removeIf(other -> other.name.equals(held.name));
            // It must precede an older snapshot of the same entry, which it replaces.
            all.add(0, held);
            all.sort(NEWEST_FIRST);
            snapshots.put(held.group, List.copyOf(all));
        } finally {
            lock.unlock();
        }
    }

    List<Held> of(int group) {
        return snapshots.getOrDefault(group, List.of());
    }

    /**
     * Returns the last entry and members of each intact snapshot of a group, for {@link SnapshotStore#marks}.
     *
     * @param group the group id
     * @return the marks, newest first
     */
    public List<SnapshotMark> marks(int group) {
        List<SnapshotMark> marks = new ArrayList<>();
        for (Held held : of(group)) {
            SnapshotMark mark = held.mark;
            if (mark != null && held.damage == null) {
                marks.add(mark);
            }
        }
        return marks;
    }

    /**
     * Returns the known damage of a group's newest snapshot, for {@link SnapshotStore#damage}.
     *
     * @param group the group id
     * @return the damage of the newest snapshot, if any
     */
    public Optional<SnapshotDamagedException> damage(int group) {
        return of(group).stream().findFirst().map(newest -> newest.damage);
    }

    /**
     * Returns the groups that have a snapshot, for {@link SnapshotStore#groups}.
     *
     * @return a copy of the group ids
     */
    public Set<Integer> groups() {
        return new TreeSet<>(snapshots.keySet());
    }

    /**
     * Reads and verifies all snapshots of a group, for {@link SnapshotStore#check}.
     *
     * @param store the store that reads the snapshots
     * @param group the group id
     * @return one exception for each damaged snapshot
     */
    public List<SnapshotDamagedException> check(SnapshotStore store, int group) {
        List<SnapshotDamagedException> found = new ArrayList<>();
        for (Held held : of(group)) {
            try (SnapshotReader reader = store.read(group, held.last).orElse(null)) {
                if (reader != null) {
                    reader.transferTo(OutputStream.nullOutputStream());
                }
            } catch (SnapshotDamagedException e) {
                held.damaged(e);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            SnapshotDamagedException damage = held.damage;
            if (damage != null) {
                found.add(damage);
            }
        }
        return found;
    }

    /**
     * Pins a snapshot for a reader, so that it is not deleted.
     *
     * @param group the group id
     * @param last last entry that the snapshot covers
     * @return the snapshot, which must be {@linkplain #release released}; empty if it does not exist or is known to be
     *     damaged
     */
    public Optional<Held> lend(int group, EntryId last) {
        lock.lock();
        try {
            for (Held held : of(group)) {
                if (held.last.equals(last) && held.damage == null) {
                    held.readers++;
                    return Optional.of(held);
                }
            }
            return Optional.empty();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Unpins a snapshot when its reader has finished.
     *
     * @param held the snapshot returned by {@link #lend}
     */
    public void release(Held held) {
        lock.lock();
        try {
            held.readers--;
            maybeDelete(held);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes a snapshot current and deletes the group's other snapshots, except those that are being read.
     *
     * @param fresh an intact snapshot
     * @param naming makes the snapshot durable under its name; if it throws, nothing changes
     */
    public void publish(Held fresh, Runnable naming) {
        lock.lock();
        try {
            naming.run();
            add(fresh);
            Held newest = of(fresh.group).stream()
                    .filter(held -> held.damage == null)
                    .findFirst()
                    .orElse(fresh);
            for (Held held : of(fresh.group)) {
                held.superseded = held != newest;
                maybeDelete(held);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Deletes each snapshot of a group once it has no readers, for {@link SnapshotStore#forget}. The store must delete
     * partial downloads itself.
     *
     * @param group the group id
     */
    public void forget(int group) {
        lock.lock();
        try {
            for (Held held : of(group)) {
                held.superseded = true;
                maybeDelete(held);
            }
        } finally {
            lock.unlock();
        }
    }

    private void maybeDelete(Held held) {
        if (held.superseded && held.readers == 0 && delete.test(held.name)) {
            List<Held> left = new ArrayList<>(of(held.group));
            left.remove(held);
            if (left.isEmpty()) {
                snapshots.remove(held.group);
            } else {
                snapshots.put(held.group, List.copyOf(left));
            }
        }
    }
}
