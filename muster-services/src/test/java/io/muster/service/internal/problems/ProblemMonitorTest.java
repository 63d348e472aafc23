package io.muster.service.internal.problems;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.json.Json;
import io.muster.service.internal.Waits;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The list beside members that hang or run an earlier version. */
class ProblemMonitorTest {
    private final SimNodes sim = SimNodes.builder(1)
            .nodes(3)
            .groups(id -> Map.of(MusterNode.DEFAULT_GROUP, CommandHandler.NONE))
            .start();

    @AfterEach
    void close() {
        sim.close();
    }

    private List<String> summaries(ProblemSource... sources) {
        sim.runFor(Duration.ofSeconds(5));
        MusterNode node = sim.node("n1");
        long began = node.host().nanoTime();
        List<Problem> found = ProblemMonitor.start(node, false, Optional::empty, List.of(sources))
                .view()
                .problems();
        assertTrue(node.host().nanoTime() - began <= Duration.ofMillis(3100).toNanos());
        return found.stream().map(Problem::summary).toList();
    }

    @Test
    void aMemberOfAnEarlierReleaseContributesItsStatus() {
        sim.node("n2").requests().serve("muster.management.status", group -> {
            Map<String, Object> status = Json.fields(sim.node("n2").glance(new String(group, StandardCharsets.UTF_8)));
            status.put("reason", "MUSTER-0103 recovering");
            status.put("warning", "MUSTER-0205 little space in /var/data. MUSTER-0723 the certificate expires");
            return CompletableFuture.completedFuture(Json.write(status).getBytes(StandardCharsets.UTF_8));
        });
        assertEquals(
                List.of(
                        "Node unready (n2): MUSTER-0103 recovering (group default)",
                        "Budget filling (n2): MUSTER-0205 little space in [see the node's log]",
                        "Credentials expiring (n2): MUSTER-0723 the certificate expires"),
                summaries());
    }

    @Test
    void neitherAHangingMemberNorAHangingSourceHoldsTheListUp() {
        sim.node("n3").requests().serve("muster.problems", question -> new CompletableFuture<>());
        assertEquals(
                List.of(
                        "Node unready (n3): it has not told its status within 2 s",
                        "Node warning (n1 services): it has not finished examining its services, so"
                                + " this list may be out of date"),
                summaries(findings -> Waits.doneUninterruptibly(
                        sim.node("n1").host(), new CompletableFuture<>(), Duration.ofMinutes(1))));
    }

    @Test
    void causesBeyondTheLimitAreAddedUp() {
        List<String> all = summaries(findings -> findings.add(
                "shard",
                () -> LongStream.rangeClosed(1, 25)
                        .mapToObj(count -> ProblemKind.FAILED_WORK.inCluster("order", "cause " + count, count, ""))
                        .toList()));
        assertEquals(21, all.size());
        assertEquals("Failed work (order): 25 x cause 25", all.getFirst());
        assertEquals("Failed work: 15 x not examined", all.getLast());
    }
}
