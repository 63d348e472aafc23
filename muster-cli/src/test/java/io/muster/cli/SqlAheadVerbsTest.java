package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SqlAheadVerbsTest {
    @Test
    void eachVerbReachesItsRouteWhichNamesTheMissingDatabase(@TempDir Path directory) {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            cluster.start("n1");
            cluster.awaitReady();

            for (String command : List.of("sql-ahead", "sql-ahead dismiss all")) {
                String output =
                        cluster.muster(MusterCli.FAILED, command.split(" ", -1)).toString();
                assertTrue(output.contains("has no database"), output);
            }
        }
    }
}
