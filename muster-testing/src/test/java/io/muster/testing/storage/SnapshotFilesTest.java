package io.muster.testing.storage;

import io.muster.log.FileDevice;
import io.muster.log.LogOwner;
import io.muster.snapshot.SnapshotStore;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class SnapshotFilesTest extends SnapshotStoreContract {
    @Override
    protected SnapshotStore open(Path directory, LogOwner owner) {
        return SnapshotStore.open(new FileDevice(directory), owner.clusterId(), SnapshotStore.CHUNK_BYTES_MAX);
    }
}
