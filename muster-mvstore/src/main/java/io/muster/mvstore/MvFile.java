package io.muster.mvstore;

import io.muster.log.FileDevice;
import io.muster.log.LogFailedException;
import io.muster.log.LogOwner;
import java.nio.file.Files;
import java.nio.file.Path;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.LongDataType;
import org.h2.mvstore.type.StringDataType;

/** Opens a node's MVStore files and checks their owner, which is stored in the map {@code owner}. */
final class MvFile {
    static final MVMap.Builder<Long, byte[]> BY_NUMBER =
            new MVMap.Builder<Long, byte[]>().keyType(LongDataType.INSTANCE).valueType(ByteArrayDataType.INSTANCE);
    private static final MVMap.Builder<String, String> OWNER =
            new MVMap.Builder<String, String>().keyType(StringDataType.INSTANCE).valueType(StringDataType.INSTANCE);

    private static final int CACHE_MEGABYTES = 16;

    private MvFile() {}

    /**
     * Opens a file, or makes it. Nothing is committed there but by {@link #force}.
     *
     * @throws LogFailedException if it belongs to another node, or cannot be used
     */
    static MVStore open(Path directory, String name, LogOwner owner) {
        Path file = directory.resolve(name);
        boolean fresh = !Files.exists(file);
        MVStore store;
        try {
            store = new MVStore.Builder()
                    .fileName(file.toString())
                    .autoCommitDisabled()
                    // else it commits by itself in the middle of a unit that is large
                    .autoCommitBufferSize(0)
                    .cacheSize(CACHE_MEGABYTES)
                    .open();
        } catch (MVStoreException e) {
            throw new LogFailedException(name, 0, "cannot open it", e);
        }
        try {
            claim(store, name, owner);
            if (fresh) {
                // the name of the file must be as durable as what stands in it
                new FileDevice(directory).forceDirectory("");
            }
            return store;
        } catch (MVStoreException e) {
            store.closeImmediately();
            throw new LogFailedException(name, 0, "cannot read its owner", e);
        } catch (RuntimeException e) {
            store.closeImmediately();
            throw e;
        }
    }

    private static void claim(MVStore store, String name, LogOwner owner) {
        MVMap<String, String> whose = store.openMap("owner", OWNER);
        String claimed = "node " + owner.nodeId() + " of cluster " + owner.clusterId();
        String found = whose.putIfAbsent("owner", claimed);
        if (found == null) {
            force(store);
        } else if (!found.equals(claimed)) {
            throw new LogFailedException(name, 0, "it belongs to " + found + ", not to " + claimed, null);
        }
    }

    /**
     * Commits all changes as one version. Forced each time: the next commit may write over what this one has freed, so
     * a power loss must not bring back the version before it.
     */
    static void force(MVStore store) {
        store.commit();
        store.sync();
    }
}
