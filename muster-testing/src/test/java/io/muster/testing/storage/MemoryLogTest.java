package io.muster.testing.storage;

import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.log.MemoryLog;
import java.nio.file.Path;

final class MemoryLogTest extends LogStoreContract {
    @Override
    protected LogStore open(Path directory, LogOwner owner) {
        return new MemoryLog();
    }

    @Override
    protected boolean outlivesTheProcess() {
        return false;
    }
}
