package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class OutboxVerbsTest {
    @Test
    void eachVerbReachesItsRouteWhichNamesTheMissingService(@TempDir Path directory) {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            cluster.start("n1");
            cluster.awaitReady();

            for (String command : List.of("outbox", "outbox retry 1", "outbox drop 1")) {
                String output =
                        cluster.muster(MusterCli.FAILED, command.split(" ", -1)).toString();
                assertTrue(output.contains("does not run the service 'outbox'"), output);
            }
        }
    }
}
