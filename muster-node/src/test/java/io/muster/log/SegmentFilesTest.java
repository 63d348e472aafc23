package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SegmentFilesTest {
    @Test
    @Tag("slow")
    void aRecycledSegmentIsSyncedWhileItIsZeroed() {
        assertEquals(1, syncsWhileZeroing(false));
    }

    @Test
    void aSegmentThatTheLogAwaitsIsZeroedAtOnce() {
        assertEquals(0, syncsWhileZeroing(true));
    }

    private static int syncsWhileZeroing(boolean awaited) {
        CrashDevice device = new CrashDevice();
        SplittableRandom random = new SplittableRandom(1);
        LogIdentity identity = IdentityFile.openOrCreate(device, Logs.OWNER, 512, random, Logs.CLOCK)
                .identity();
        SegmentFiles files = new SegmentFiles(device, identity, random, Logs.CLOCK);
        SegmentHeader first = files.newHeader(1, 2 * SegmentFiles.FILL);
        SegmentHeader second = files.newHeader(2, first.bytes());
        files.retire(files.publish(first, files.createTemp(first)), second);
        List<CrashDevice.Op> seen = new ArrayList<>();
        device.failWith((op, name) -> seen.add(op));
        files.reuseTemp(second, () -> awaited).close();
        return Collections.frequency(seen, CrashDevice.Op.FORCE);
    }
}
