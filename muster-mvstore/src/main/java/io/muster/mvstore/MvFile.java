package io.muster.mvstore;

import io.muster.log.LogDamagedException;
import io.muster.log.LogFailedException;
import io.muster.log.LogOwner;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Function;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.LongDataType;
import org.h2.mvstore.type.StringDataType;
import org.jspecify.annotations.Nullable;

/**
 * An open MVStore file of a node. It checks the owner, which is stored in the map {@code owner}, and refuses a file
 * that is older than its {@link ForcedVersion}.
 */
final class MvFile {
    static final MVMap.Builder<Long, byte[]> BY_NUMBER =
            new MVMap.Builder<Long, byte[]>().keyType(LongDataType.INSTANCE).valueType(ByteArrayDataType.INSTANCE);
    private static final MVMap.Builder<String, String> OWNER =
            new MVMap.Builder<String, String>().keyType(StringDataType.INSTANCE).valueType(StringDataType.INSTANCE);

    private static final int CACHE_MEGABYTES = 16;

    private static final System.Logger LOG = System.getLogger(MvFile.class.getPackageName());

    private final MVStore store;
    /** Null until the content has been read: a version that cannot be read must not be recorded. */
    private @Nullable ForcedVersion forced;

    private MvFile(MVStore store) {
        this.store = store;
    }

    /**
     * Opens or creates a file and reads its content. A torn last commit is removed. Only {@link #force} commits.
     *
     * @param reader reads and checks the content without committing; it may be called twice
     * @throws LogFailedException if the file belongs to another node or cannot be used
     * @throws LogDamagedException if fsynced data is damaged or missing
     */
    static <T> T open(Path directory, String name, LogOwner owner, Function<MvFile, T> reader) {
        Path path = directory.resolve(name);
        try {
            long version = ForcedVersion.read(path);
            if (version > 0 && (Files.notExists(path) || Files.size(path) == 0)) {
                throw new LogDamagedException(
                        name, 0, 0, "the file is missing or empty, but version " + version + " was fsynced");
            }
            try {
                return read(directory, name, owner, version, reader);
            } catch (LogDamagedException damage) {
                TornCommit torn = new TornCommit(path);
                if (version <= 0 || !torn.cut(version)) {
                    throw damage;
                }
                try {
                    T content = read(directory, name, owner, version, reader);
                    LOG.log(
                            System.Logger.Level.INFO,
                            path + ": recovered version " + version + ", the last one that was fsynced");
                    return content;
                } catch (LogDamagedException again) {
                    torn.undo();
                    throw damage;
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw new LogFailedException(name, 0, "cannot open it", e);
        }
    }

    private static <T> T read(Path directory, String name, LogOwner owner, long version, Function<MvFile, T> reader)
            throws IOException {
        MvFile file = new MvFile(openStore(directory, name));
        boolean opened = false;
        try {
            T content = file.check(name, owner, version, reader);
            if (file.version() == 0) {
                // the owner of a new file
                file.store.commit();
            }
            // a killed process may have left a complete commit that is not on the disk yet
            file.store.sync();
            file.forced = ForcedVersion.open(directory, name, file.version());
            opened = true;
            return content;
        } catch (MVStoreException e) {
            throw new LogFailedException(name, 0, "cannot write it", e);
        } finally {
            if (!opened) {
                file.abort();
            }
        }
    }

    private static MVStore openStore(Path directory, String name) {
        try {
            MVStore store = new MVStore.Builder()
                    .fileName(directory.resolve(name).toString())
                    .autoCommitDisabled()
                    // otherwise it commits in the middle of a large write batch
                    .autoCommitBufferSize(0)
                    .cacheSize(CACHE_MEGABYTES)
                    .open();
            // Every commit is fsynced, so freed space can be reused at once instead of after 45 seconds.
            store.setRetentionTime(0);
            return store;
        } catch (RuntimeException e) {
            throw unreadable(name, e);
        }
    }

    private <T> T check(String name, LogOwner owner, long version, Function<MvFile, T> reader) {
        try {
            if (version() < version) {
                throw new LogDamagedException(
                        name,
                        0,
                        0,
                        "the newest readable version is " + version() + ", but version " + version + " was fsynced");
            }
            String claimed = "node " + owner.nodeId() + " of cluster " + owner.clusterId();
            String found = store.openMap("owner", OWNER).putIfAbsent("owner", claimed);
            if (found != null && !found.equals(claimed)) {
                throw new LogFailedException(name, 0, "it belongs to " + found + ", not to " + claimed, null);
            }
            return reader.apply(this);
        } catch (LogFailedException | LogDamagedException e) {
            throw e;
        } catch (RuntimeException e) {
            throw unreadable(name, e);
        }
    }

    /** Tells a file that cannot be accessed from one with invalid content, on which MVStore fails in many ways. */
    private static RuntimeException unreadable(String name, RuntimeException e) {
        boolean locked = e instanceof MVStoreException known && known.getErrorCode() == DataUtils.ERROR_FILE_LOCKED;
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (locked || (cause instanceof IOException && !(cause instanceof EOFException))) {
                return new LogFailedException(name, 0, "cannot open it", e);
            }
        }
        LogDamagedException damage = new LogDamagedException(name, 0, 0, "the content is invalid: " + e);
        damage.initCause(e);
        return damage;
    }

    MVStore store() {
        return store;
    }

    private long version() {
        return store.getFileStore().lastChunkVersion();
    }

    /**
     * Commits all changes as one version, fsyncs it and records it. Every commit is fsynced, because the next one may
     * overwrite what this one has freed.
     */
    void force() {
        store.commit();
        store.sync();
        try {
            Objects.requireNonNull(forced).advance(version());
        } catch (IOException e) {
            throw DataUtils.newMVStoreException(
                    DataUtils.ERROR_WRITING_FAILED, "cannot record the fsynced version: {0}", e.toString(), e);
        }
    }

    /** Commits and closes the file. */
    void close() {
        try {
            force();
            store.close();
        } finally {
            abort();
        }
    }

    /** Closes the file without writing to it. */
    void abort() {
        store.closeImmediately();
        if (forced != null) {
            forced.close();
        }
    }
}
