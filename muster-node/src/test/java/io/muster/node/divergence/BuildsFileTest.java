package io.muster.node.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.LogDevice;
import io.muster.log.MemoryDevice;
import io.muster.node.divergence.ReplicaBuilds.Hashes;
import io.muster.node.divergence.ReplicaBuilds.Run;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BuildsFileTest {

    private static final long DIRECTORY = 77;
    // The release 4539715e wrote these bytes, and every later one must read them.
    private static final byte[] STORED =
            HexFormat.of().parseHex("33651d354d0121c3c2020b64fb0616ccc8c0c321cd012c07f80221c2c300c2");

    private final MemoryDevice files = new MemoryDevice();

    @BeforeEach
    void store() {
        try (LogDevice.File file = files.create("builds", 0)) {
            file.write(0, ByteBuffer.wrap(STORED));
        }
    }

    @Test
    void theEarlierBuildsAndTheLastStopAreRead() {
        ReplicaBuilds history = new BuildsFile(files, DIRECTORY).of(1);
        assertEquals(33, history.build());
        assertTrue(history.isUnsettled());
        assertFalse(history.isReleased());
        assertEquals(
                List.of(
                        new Run(11, 100, new Hashes(-5, 6)),
                        new Run(22, 200, null),
                        new Run(33, 300, new Hashes(7, -8))),
                history.start(44, 0, 310).runs());
    }

    @Test
    void aGroupWithAnActiveReleaseKeepsIt() {
        ReplicaBuilds history = new BuildsFile(files, DIRECTORY).of(2);
        assertTrue(history.isReleased());
        assertFalse(history.start(44, 0, 310).isUnsettled());
    }

    @Test
    void theFileOfAnotherDirectoryCountsAsEmpty() {
        assertEquals(0, new BuildsFile(files, DIRECTORY + 1).of(1).build());
    }
}
