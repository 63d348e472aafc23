package io.muster.mvstore;

import io.muster.spi.BlobStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;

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

    private final Path file;
    private final MVStore store;
    private final Map<String, MVMap<Long, byte[]>> maps = new HashMap<>();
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
        try (DirectoryStream<Path> stale = Files.newDirectoryStream(directory, "blobs-*.mv")) {
            for (Path old : stale) {
                Files.deleteIfExists(old);
            }
            return new MvBlobs(Files.createTempFile(directory, "blobs-", ".mv"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the store of closed workflows in " + directory, e);
        }
    }

    private MVMap<Long, byte[]> map(String group) {
        return maps.computeIfAbsent(group, name -> store.openMap(name, MvFile.BY_NUMBER));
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
    public synchronized void close() {
        store.closeImmediately();
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
