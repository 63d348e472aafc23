package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.management.internal.ApiResponse;
import io.muster.service.workflow.StartOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class OutcomeVerbsTest {
    @TempDir
    Path directory;

    @Test
    void anInterruptedVerbGivesItsCountAndANeedlessOneSaysSo() {
        try (TestCluster cluster = new TestCluster(directory, "n1").startAll()) {
            TestNode node = cluster.on("n1");
            node.services
                    .workflows()
                    .startAll(
                            TestNode.Order.class,
                            IntStream.range(0, 110).boxed().collect(Collectors.toMap(i -> "o" + i, i -> "tea")),
                            StartOptions.DEFAULT.withDelay(Duration.ofDays(1)));
            assertEquals(
                    "there was nothing to do",
                    cluster.muster("workflows", "resume", "order", "o1").strip());
            AtomicInteger pages = new AtomicInteger();
            node.interference = (request, api) -> {
                ApiResponse response = api.handle(request);
                return request.path().equals("workflows/apply") && pages.incrementAndGet() == 2 ? null : response;
            };
            TestCluster.Result result = TestCluster.run(
                    Map.of("MUSTER_URL", cluster.urls(), "MUSTER_TOKEN", TestNode.ADMIN),
                    "workflows",
                    "terminate",
                    "--type",
                    "order");
            assertTrue(
                    result.code() != 0
                            && result.err()
                                    .contains("100 changed, 0 refused on the finished pages; up to 100 more may have"),
                    result::toString);
        }
    }
}
