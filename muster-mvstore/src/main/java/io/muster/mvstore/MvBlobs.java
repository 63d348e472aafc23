package io.muster.mvstore;

import io.muster.platform.FileRetries;
import io.muster.spi.BlobStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.type.LongDataType;

/**
 * A {@link BlobStore} in one MVStore file, with a map for each group. Ids grow, so writes append. All access is under
 * one lock, so no reader can see an old version, and freed space is reused at once.
 */
final class MvBlobs implements BlobStore {
    private static final int CACHE_MEGABYTES = 4;
    private static final int UNSAVED_BYTES_MAX = 2 << 20;

    /** A removal leaves little unsaved memory, but its space is free only after a commit. */
    private static final int FREES_MAX = 4096;

    private static final int FILL_PERCENT = 50;

    /**
     * Only a complete file with a checksum has this name. Versions that keep no store across restarts (before shard
     * level 3) delete it like any other.
     */
    private static final String KEPT = "blobs-kept.mv";

    private static final String DIGESTS = "digests/";
    private static final System.Logger LOG = System.getLogger("io.muster.mvstore");

    /** The values and their digests by id, and by digest the ids of an earlier process. */
    private record Group(MVMap<Long, byte[]> values, MVMap<Long, Long> digests, Map<Long, Long> unclaimed) {}

    private final Path file;
    private final MVStore store;
    private final Map<String, Group> groups = new HashMap<>();
    private long lastId;
    private int frees;

    private MvBlobs(Path file) {
        this.file = file;
        this.store = new MVStore.Builder()
                .fileName(ScratchPath.of(file))
                .autoCommitDisabled()
                .autoCommitBufferSize(0)
                .cacheSize(CACHE_MEGABYTES)
                .cacheConcurrency(1)
                .compress()
                .open();
        store.setRetentionTime(0);
        store.setVersionsToKeep(0);
    }

    /** Each file has a new name, because a node that restarts in the same JVM may not have closed the old one yet. */
    static MvBlobs open(Path directory) {
        try {
            Path file = Files.createTempFile(directory, "blobs-", ".mv");
            if (Files.exists(directory.resolve(KEPT))) {
                FileRetries.move(directory.resolve(KEPT), file, StandardCopyOption.REPLACE_EXISTING);
                // Values are claimed without being read, and a damaged one would halt its replica later.
                FileChecksum.removeOrClear(file);
            }
            try (DirectoryStream<Path> stale = Files.newDirectoryStream(directory, "blobs-*.mv")) {
                for (Path old : stale) {
                    if (!old.getFileName().equals(file.getFileName())) {
                        FileRetries.delete(old);
                    }
                }
            }
            try {
                return new MvBlobs(file);
            } catch (RuntimeException damaged) {
                LOG.log(System.Logger.Level.DEBUG, "the store of closed workflows is built again", damaged);
                FileRetries.delete(file);
                return new MvBlobs(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the store of closed workflows in " + directory, e);
        }
    }

    private MVMap<Long, byte[]> map(String group) {
        return group(group).values();
    }

    private Group group(String name) {
        return groups.computeIfAbsent(name, this::load);
    }

    private Group load(String name) {
        var numbers =
                new MVMap.Builder<Long, Long>().keyType(LongDataType.INSTANCE).valueType(LongDataType.INSTANCE);
        Group group = new Group(
                store.openMap(name, MvFile.BY_NUMBER), store.openMap(DIGESTS + name, numbers), new HashMap<>());
        group.digests().forEach((id, digest) -> {
            if (group.unclaimed().putIfAbsent(digest, id) != null) {
                group.values().remove(id);
                group.digests().remove(id);
            }
        });
        lastId = group.values().isEmpty()
                ? lastId
                : Math.max(lastId, group.values().lastKey());
        return group;
    }

    @Override
    public synchronized long putOrClaim(String group, long digest, byte[] value) {
        Long kept = group(group).unclaimed().remove(digest);
        if (kept != null) {
            return kept;
        }
        long id = put(group, value);
        group(group).digests().put(id, digest);
        return id;
    }

    @Override
    public synchronized void freeUnclaimed(String name) {
        Group group = group(name);
        groups.put(name, new Group(group.values(), group.digests(), new HashMap<>()));
        group.unclaimed().values().stream().sorted().forEach(id -> free(name, id));
    }

    @Override
    public synchronized long put(String group, byte[] value) {
        map(group).put(++lastId, value);
        saveIfDue();
        return lastId;
    }

    @Override
    public synchronized byte[] get(String group, long id) {
        byte[] value = map(group).get(id);
        if (value == null) {
            throw new IllegalStateException(file + " lacks value " + id + " of " + group + ": restart the node");
        }
        return value;
    }

    @Override
    public synchronized void free(String group, long id) {
        map(group).remove(id);
        group(group).digests().remove(id);
        frees++;
        saveIfDue();
    }

    private void saveIfDue() {
        if (store.getUnsavedMemory() < UNSAVED_BYTES_MAX && frees < FREES_MAX) {
            return;
        }
        // A compaction fails on an interrupted thread.
        boolean interrupted = Thread.interrupted();
        try {
            store.commit();
            store.compact(FILL_PERCENT, UNSAVED_BYTES_MAX / 2);
            store.commit();
            frees = 0;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public synchronized void closeForReuse() {
        try {
            for (String name : store.getMapNames()) {
                if (!name.startsWith(DIGESTS) && !groups.containsKey(name)) {
                    Group unused = load(name);
                    store.removeMap(unused.values());
                    store.removeMap(unused.digests());
                }
            }
            store.commit();
            store.close();
            FileChecksum.append(file);
            FileRetries.move(file, file.resolveSibling(KEPT), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | RuntimeException e) {
            LOG.log(System.Logger.Level.DEBUG, "the next start builds the store of closed workflows again", e);
            close();
        }
    }

    @Override
    public synchronized void close() {
        store.closeImmediately();
        try {
            FileRetries.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
