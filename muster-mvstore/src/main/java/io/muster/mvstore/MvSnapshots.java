package io.muster.mvstore;

import io.muster.codes.NodeCodes;
import io.muster.log.FileDevice;
import io.muster.log.LogOwner;
import io.muster.log.NoSpaceException;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.HeldSnapshots;
import io.muster.snapshot.SnapshotContent;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.StringDataType;
import org.jspecify.annotations.Nullable;

/**
 * A {@link SnapshotStore} in one MVStore file. The file is separate from the log's, so that an fsync of the log never
 * waits for gigabytes of snapshot data.
 *
 * <pre>
 * heads     chunks-N  the {@link MvHead} of a snapshot, or of one that another node sends
 * chunks-N  number    a chunk with its checksum in front
 * </pre>
 *
 * <p>Chunks are committed a few at a time, the last ones together with the head. Chunks without a head are left over
 * from a local snapshot that a crash interrupted. The space of deleted snapshots is reused.
 */
final class MvSnapshots implements SnapshotStore {
    static final String NAME = "snapshots.mv";

    private static final Logger LOG = System.getLogger(MvSnapshots.class.getPackageName());
    private static final String CHUNKS = "chunks-";
    static final MVMap.Builder<String, byte[]> HEADS =
            new MVMap.Builder<String, byte[]>().keyType(StringDataType.INSTANCE).valueType(ByteArrayDataType.INSTANCE);
    /** As many are in memory until they are committed. */
    private static final int CHUNKS_PER_FORCE = 4;
    /** Left for others: a commit that finds no room is the end of an MVStore. */
    private static final long ROOM_MIN = 4L * CHUNKS_PER_FORCE * CHUNK_BYTES_MAX;

    private final FileDevice directory;
    private final MvFile file;
    private final MVStore store;
    private final MVMap<String, byte[]> heads;
    private final HeldSnapshots snapshots = new HeldSnapshots(this::delete);
    /** Keeps commits out of changes that are half made. Taken last, and never while {@link #snapshots} is called. */
    private final ReentrantLock lock = new ReentrantLock();

    /** Names of unfinished downloads, by group. Guarded by the lock, as all that follows. */
    private final Map<Integer, String> parts = new TreeMap<>();

    private long names;

    private MvSnapshots(Path directory, MvFile file) {
        this.directory = new FileDevice(directory);
        this.file = file;
        this.store = file.store();
        this.heads = store.openMap("heads", HEADS);
    }

    /**
     * Opens the snapshots of a directory, or makes a file for them.
     *
     * @throws io.muster.log.LogFailedException if they belong to another node, or the file cannot be used
     * @throws io.muster.log.LogDamagedException if it cannot be told what is there
     */
    static MvSnapshots open(Path directory, LogOwner owner) {
        return MvFile.open(directory, NAME, owner, file -> {
            MvSnapshots opened = new MvSnapshots(directory, file);
            file.store().getMapNames().stream()
                    .filter(name -> name.startsWith(CHUNKS))
                    .sorted(Comparator.comparingLong(MvSnapshots::numberOf))
                    .forEach(opened::find);
            return opened;
        });
    }

    private static long numberOf(String name) {
        return Long.parseLong(name.substring(CHUNKS.length()));
    }

    private void find(String name) {
        names = Math.max(names, numberOf(name));
        byte[] bytes = heads.get(name);
        MvHead head = bytes == null ? null : MvHead.decode(name, bytes);
        if (head == null) {
            delete(name);
        } else if (head.whole()) {
            snapshots.add(new HeldSnapshots.Held(name, head.group(), head.mark().last()).intact(head.mark()));
        } else {
            String other = parts.put(head.group(), name);
            if (other != null) {
                delete(other);
            }
        }
    }

    private MVMap<Long, byte[]> chunks(String name) {
        return store.openMap(name, MvFile.BY_NUMBER);
    }

    /** What the maps do, one at a time. */
    private <T extends @Nullable Object> T guarded(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } catch (MVStoreException e) {
            throw new UncheckedIOException(NAME + ": " + e.getMessage(), new IOException(e));
        } finally {
            lock.unlock();
        }
    }

    private void change(Runnable action) {
        guarded(() -> {
            action.run();
            return true;
        });
    }

    private void force() {
        long room = directory.room("");
        if (room < ROOM_MIN) {
            throw new NoSpaceException(
                    NAME + ": not enough space, " + room + " bytes are left", new IOException("no space left"));
        }
        commit();
    }

    private void commit() {
        try {
            file.force();
        } catch (MVStoreException e) {
            // nobody knows what is on the disk now, so nothing may be written over
            file.abort();
            throw e;
        }
    }

    /** What was deleted is written over only after that was committed: else the next snapshot makes the file grow. */
    private void makeRoom() {
        if (directory.room("") >= ROOM_MIN) {
            commit();
        }
    }

    @Override
    public List<SnapshotMark> marks(int group) {
        return snapshots.marks(group);
    }

    @Override
    public Optional<SnapshotDamagedException> damage(int group) {
        return snapshots.damage(group);
    }

    @Override
    public Set<Integer> groups() {
        return snapshots.groups();
    }

    @Override
    public List<SnapshotDamagedException> check(int group) {
        return snapshots.check(this, group);
    }

    @Override
    public SnapshotWriter write(int group, SnapshotMark mark) {
        return guarded(() -> new Writer(CHUNKS + ++names, group, mark, null));
    }

    @Override
    public SnapshotWriter receive(int group, SnapshotMark mark, SnapshotContent expected) {
        return guarded(() -> {
            discardPart(group);
            long free = store.getFileStore().size()
                    / 100
                    * (100 - store.getFileStore().getFillRate());
            long room = directory.room("");
            if (room < expected.bytes() - free) {
                String text = NAME + ": not enough space, the snapshot needs " + expected.bytes() + " bytes and "
                        + (room + free);
                throw new NoSpaceException(text + " are left", new IOException("no space left"));
            }
            String name = CHUNKS + ++names;
            Writer writer = new Writer(name, group, mark, expected);
            heads.put(name, new MvHead(group, mark, expected, false).encode());
            parts.put(group, name);
            return writer;
        });
    }

    /** The beginning of an older snapshot is of no use any more. */
    private void discardPart(int group, SnapshotMark newer) {
        String part = parts.get(group);
        if (part != null && headOf(part).mark().last().index() < newer.last().index()) {
            discardPart(group);
        }
    }

    private MvHead headOf(String name) {
        return MvHead.decode(name, Objects.requireNonNull(heads.get(name)));
    }

    private void discardPart(int group) {
        String left = parts.remove(group);
        if (left != null) {
            delete(left);
        }
    }

    @Override
    public Optional<SnapshotWriter> resume(int group, SnapshotMark mark) {
        return guarded(() -> {
            String name = parts.get(group);
            MvHead head = name == null ? null : headOf(name);
            return name != null && head != null && head.mark().equals(mark)
                    ? Optional.of(new Writer(name, group, mark, head.content()))
                    : Optional.empty();
        });
    }

    @Override
    public Optional<SnapshotReader> read(int group, EntryId last) {
        HeldSnapshots.Held held = snapshots.lend(group, last).orElse(null);
        if (held == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(guarded(() -> new Reader(held, headOf(held.name()))));
        } catch (RuntimeException e) {
            snapshots.release(held);
            throw e;
        }
    }

    @Override
    public void forget(int group) {
        change(() -> discardPart(group));
        snapshots.forget(group);
    }

    /** Leaves the target unchanged where data is missing. The caller detects that by the checksum. */
    private void load(String name, long number, ByteBuffer target) {
        change(() -> {
            byte[] chunk;
            try {
                chunk = chunks(name).get(number);
            } catch (MVStoreException e) {
                if (e.getErrorCode() != DataUtils.ERROR_FILE_CORRUPT) {
                    throw e;
                }
                chunk = null;
            }
            if (chunk != null && chunk.length == target.remaining()) {
                target.put(chunk);
            }
        });
    }

    /** For good with the next commit. */
    private boolean delete(String name) {
        try {
            change(() -> {
                store.removeMap(chunks(name));
                heads.remove(name);
            });
            return true;
        } catch (UncheckedIOException e) {
            LOG.log(Level.WARNING, NodeCodes.LOG_FAILED + " cannot delete an old snapshot: " + e.getMessage());
            return false;
        }
    }

    @Override
    public void close() {
        change(() -> {
            if (store.isClosed()) {
                file.abort();
            } else {
                file.close();
            }
        });
    }

    private final class Writer extends SnapshotWriter {
        private final String name;
        private final int group;
        private final SnapshotMark mark;
        private final MVMap<Long, byte[]> chunks;
        private boolean published;

        Writer(String name, int group, SnapshotMark mark, @Nullable SnapshotContent expected) {
            super(NAME + "/" + name, name.hashCode(), CHUNK_BYTES_MAX, expected);
            this.name = name;
            this.group = group;
            this.mark = mark;
            this.chunks = chunks(name);
        }

        @Override
        protected void put(long number, ByteBuffer sealed) {
            byte[] chunk = new byte[sealed.remaining()];
            sealed.get(chunk);
            change(() -> {
                chunks.put(number, chunk);
                if ((number + 1) % CHUNKS_PER_FORCE == 0) {
                    force();
                }
            });
        }

        @Override
        protected void get(long number, ByteBuffer target) {
            load(name, number, target);
        }

        @Override
        protected void publish(SnapshotContent content) {
            MvHead head = new MvHead(group, mark, content, true);
            Runnable naming = () -> {
                heads.put(name, head.encode());
                force();
                parts.remove(group, name);
                discardPart(group, mark);
            };
            snapshots.publish(new HeldSnapshots.Held(name, group, mark.last()).intact(mark), () -> change(naming));
            published = true;
            change(MvSnapshots.this::makeRoom);
        }

        @Override
        protected void end(boolean keep) {
            if (keep) {
                change(MvSnapshots.this::force);
            } else if (!published) {
                change(() -> parts.remove(group, name));
                delete(name);
            }
        }
    }

    private final class Reader extends SnapshotReader {
        private final HeldSnapshots.Held held;

        Reader(HeldSnapshots.Held held, MvHead head) {
            super(head.mark(), head.content(), held.name().hashCode(), CHUNK_BYTES_MAX);
            this.held = held;
        }

        @Override
        protected void get(long number, ByteBuffer target) {
            load(held.name(), number, target);
        }

        @Override
        protected SnapshotDamagedException damaged(long number, String what) {
            SnapshotDamagedException damage = new SnapshotDamagedException(NAME, 0, held.name() + ": " + what);
            held.damaged(damage);
            return damage;
        }

        @Override
        protected void end() {
            snapshots.release(held);
        }
    }
}
