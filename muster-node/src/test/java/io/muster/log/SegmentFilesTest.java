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
        List<CrashDevice.Op> beforePauses = new ArrayList<>();
        files.reuseTemp(second, () -> beforePauses.add(seen.getLast())).close();
        assertEquals(List.of(CrashDevice.Op.FORCE), beforePauses);
        assertEquals(1, Collections.frequency(seen, CrashDevice.Op.FORCE));
    }
}
