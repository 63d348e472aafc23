package io.muster.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.node.fixture.Cluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that returns at another address is found, whichever side would open the connection. */
@Tag("deep")
class MovedMemberTest {
    @TempDir
    Path directory;

    @Test
    void eachMemberIsFoundAtItsNewPortWhileTheOthersKeepRunning() {
        try (Cluster cluster = Cluster.started(directory, 3)) {
            cluster.awaitContact();
            for (int i = 0; i < 3; i++) {
                cluster.stop(i);
                cluster.movePort(i);
                cluster.start(i);
                cluster.awaitContact();
                cluster.get(i).write("moved " + i);
                assertEquals(i + 1, cluster.get(i).read().size());
            }
        }
    }
}
