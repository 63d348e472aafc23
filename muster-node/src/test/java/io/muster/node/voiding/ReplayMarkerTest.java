package io.muster.node.voiding;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.LogDevice;
import io.muster.log.MemoryDevice;
import io.muster.raft.EntryId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ReplayMarkerTest {

    private static final EntryId WRITE = new EntryId(300, 7);
    // The release 4539715e left these bytes when one process, and then a second, had ended in the write.
    private static final String ENDED_ONCE = "000000000000012c000000000000000700000000000000000000000000000000";
    private static final String ENDED_TWICE = "000000000000012c0000000000000007000000000000012c0000000000000007";

    private final MemoryDevice files = new MemoryDevice();

    private ReplayMarker open(String stored) {
        try (LogDevice.File file = files.create("replay-1", 0)) {
            file.write(0, ByteBuffer.wrap(HexFormat.of().parseHex(stored)));
        }
        return new ReplayMarker(files, 1);
    }

    @Test
    void aWriteInWhichOneProcessHasEndedRunsOnceMore() {
        assertTrue(open(ENDED_ONCE).begin(WRITE));
        assertFalse(new ReplayMarker(files, 1).begin(WRITE));
    }

    @Test
    void aWriteInWhichTwoProcessesHaveEndedDoesNotRun() {
        ReplayMarker marker = open(ENDED_TWICE);
        assertTrue(marker.begin(new EntryId(299, 7)));
        assertFalse(marker.begin(WRITE));
    }
}
