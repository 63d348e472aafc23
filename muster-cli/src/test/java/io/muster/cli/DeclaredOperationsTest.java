package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.json.Json;
import io.muster.service.internal.operations.Declaration;
import io.muster.service.internal.operations.Operation;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DeclaredOperationsTest {
    @Test
    void eachOperationHasARouteAndEachDeclaredVerbRequiresItsParameters(@TempDir Path directory) {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            cluster.start("n1");
            Set<String> paths = new TreeSet<>(Set.of("/status"));
            for (Operation operation : Operation.values()) {
                Declaration declared = operation.declaration();
                paths.add("/" + declared.path());
                if (declared.done() != null) {
                    String usage = cluster.muster(
                                    MusterCli.USAGE, declared.path().split("/", -1))
                            .err();
                    assertTrue(usage.contains("Missing required parameter") && usage.contains("--token"), usage);
                }
            }
            String description = cluster.send("GET", "openapi.json", "", "Test-Role", "muster-monitor")
                    .body();
            assertEquals(paths, ((Map<?, ?>) ((Map<?, ?>) Json.parse(description)).get("paths")).keySet());
        }
    }
}
