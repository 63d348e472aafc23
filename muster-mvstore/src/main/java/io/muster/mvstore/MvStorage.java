package io.muster.mvstore;

import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.snapshot.SnapshotStore;
import io.muster.spi.Storage;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A {@link Storage} that keeps a node's log in {@code log.mv} and its snapshots in {@code snapshots.mv}, two H2 MVStore
 * files in the data directory. Each has a {@code .forced} file with its last fsynced version, so that a damaged
 * store is refused instead of opening at an older version. The identity and node metadata remain plain files.
 *
 * <pre>{@code
 * MusterNode.builder().storage(new MvStorage())
 * }</pre>
 */
public final class MvStorage implements Storage {
    /** Creates a storage to pass to a node builder or to return from a CDI producer. */
    public MvStorage() {}

    @Override
    public Optional<LogStore> log(LogOwner owner, Path directory) {
        return Optional.of(MvLog.open(directory, owner));
    }

    @Override
    public Optional<SnapshotStore> snapshots(LogOwner owner, Path directory) {
        return Optional.of(MvSnapshots.open(directory, owner));
    }
}
