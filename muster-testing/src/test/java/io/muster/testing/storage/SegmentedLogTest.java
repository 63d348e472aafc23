package io.muster.testing.storage;

import io.muster.log.FileDevice;
import io.muster.log.IdentityFile;
import io.muster.log.LogOptions;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.log.SegmentedLog;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.SplittableRandom;

final class SegmentedLogTest extends LogStoreContract {
    private static final LogOptions SMALL = new LogOptions(128 << 10, 512, true);

    @Override
    protected LogStore open(Path directory, LogOwner owner) {
        return segments(directory, owner);
    }

    @Override
    protected int payloadBytesMax() {
        return SMALL.payloadBytesMax();
    }

    /** Opens the built-in log with small segments. */
    static SegmentedLog segments(Path directory, LogOwner owner) {
        InstantSource clock = () -> Instant.EPOCH;
        SplittableRandom random = new SplittableRandom(directory.hashCode());
        FileDevice device = new FileDevice(directory);
        IdentityFile identity = IdentityFile.openOrCreate(device, owner, SMALL.blockBytes(), random, clock);
        return SegmentedLog.open(device, identity, SMALL, random, clock);
    }
}
