package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.Sensitive;
import io.muster.json.Json;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.job.JobOptions;
import io.muster.service.sharding.internal.PlacedCluster;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowPage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The list of problems and the filter by cause, on three simulated nodes. */
@Tag("slow")
class ProblemRoutesTest {
    private static final String BLOCKED = "IllegalStateException";
    private static final String INVALID = "IllegalStateException, caused by java.io.IOException";

    private final Map<String, ManagementApi> apis = new TreeMap<>();
    private final List<String> sent = new ArrayList<>();
    private boolean works;
    private ServiceCluster cluster;

    public record Mail(int number, @Sensitive String password) {}

    final class Mailer {
        void send(Mail mail) {
            if (!works) {
                String text = "message of " + mail.password();
                throw new IllegalStateException(text, mail.number() % 3 == 0 ? new IOException(text) : null);
            }
            sent.add("m" + mail.number());
        }
    }

    private void deploy(Services services) {
        services.jobs()
                .register(
                        new Mailer(), "send", JobOptions.DEFAULT.withAttempts(ActivityOptions.DEFAULT.withRetries(0)));
        apis.put(services.node().id(), new ManagementApi(services, key -> Optional.empty()));
    }

    private static void enqueue(Services services, int jobs) {
        for (int i = 0; i < jobs; i++) {
            services.jobs().enqueue(Mailer::send, new Mail(i, "hunter-two"));
        }
    }

    private void start(Map<String, String> properties, int jobs) {
        cluster = new ServiceCluster(1, properties, this::deploy, Service.WORKFLOWS);
        cluster.sim().runFor(Duration.ofSeconds(5));
        enqueue(cluster.on("n1"), jobs);
        cluster.sim().runFor(Duration.ofSeconds(2));
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private Object call(String node, String role, String method, String path, String query) throws IOException {
        ApiResponse response = apis.get(node)
                .handle(new ApiRequest(
                        method,
                        path,
                        query,
                        Map.of("Muster-Request", "1")::get,
                        InputStream.nullInputStream(),
                        "ada",
                        role::equals));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        response.body().writeTo(out);
        assertEquals(200, response.status(), () -> out.toString(StandardCharsets.UTF_8));
        return Json.parse(out.toString(StandardCharsets.UTF_8));
    }

    private List<Problem> problems(String node, String role) throws IOException {
        return ((List<?>) call(node, role, "GET", "problems", ""))
                .stream().map(each -> Json.as(each, Problem.class)).toList();
    }

    private List<String> counts(String node) throws IOException {
        return problems(node, "muster-monitor").stream()
                .map(problem -> problem.kind() + " " + problem.node() + problem.count())
                .toList();
    }

    @Test
    void failuresAreGroupedFilteredAndRetriedByCause() throws Exception {
        start(Map.of("muster.shards", "2"), 9);
        assertEquals(List.of("failed-work 6", "failed-work 3"), counts("n2"));
        assertEquals(9, cluster.on("n2").node().metrics().get("muster_problems{kind=\"failed-work\"}"));
        List<Problem> forMonitor = problems("n2", "muster-monitor");
        assertTrue(
                forMonitor.get(0).cause().endsWith(BLOCKED)
                        && forMonitor.get(1).cause().endsWith(INVALID),
                forMonitor::toString);
        assertFalse(forMonitor.toString().contains("message of"), forMonitor::toString);
        String example = problems("n2", "muster-admin").getFirst().example();
        assertTrue(example.endsWith("message of ***"), example);

        String cause = "cause=" + URLEncoder.encode(forMonitor.get(1).cause(), StandardCharsets.UTF_8);
        WorkflowPage page = Json.as(
                call("n2", "muster-monitor", "GET", "workflows/search", cause + "&limit=2"), WorkflowPage.class);
        WorkflowPage rest = Json.as(
                call("n2", "muster-monitor", "GET", "workflows/search", cause + "&limit=2&after=" + page.cursor()),
                WorkflowPage.class);
        assertEquals(
                List.of(2, 1),
                List.of(page.executions().size(), rest.executions().size()));
        works = true;
        call("n2", "muster-admin", "POST", "workflows/apply", "action=retry&" + cause);
        cluster.sim().runFor(Duration.ofSeconds(2));
        assertEquals(Set.of("m0", "m3", "m6"), Set.copyOf(sent));
        assertEquals(List.of("failed-work 6"), counts("n2"));
    }

    @Test
    void aNodeWithoutQuorumCountsAllFailuresAndReadsASample() throws Exception {
        start(Map.of("muster.shards", "1"), 120);
        cluster.sim().crash("n2");
        cluster.sim().crash("n3");
        cluster.sim().runFor(Duration.ofSeconds(5));
        Host host = cluster.on("n1").node().host();
        long began = host.nanoTime();
        List<Problem> all = problems("n1", "muster-monitor");
        assertTrue(host.nanoTime() - began < Duration.ofSeconds(1).toNanos());
        assertEquals(
                List.of("no-quorum n11", "node-absent n21", "node-absent n31", "node-unready n11"),
                counts("n1").subList(0, 4));
        assertEquals(
                120,
                all.stream()
                        .filter(problem -> problem.is(ProblemKind.FAILED_WORK))
                        .mapToLong(Problem::count)
                        .sum());
        assertEquals(
                "Failed work (job:Mailer.send): 20 x not examined",
                all.getLast().summary());
    }

    @Test
    void aShardThatIsFullOfEvictableHistoryIsNoProblem() throws Exception {
        works = true;
        start(Map.of("muster.shards", "1", "muster.shard.max-bytes", "1MiB"), 0);
        while (cluster.on("n1").sharding().status().getFirst().bytes() < 900 << 10) {
            cluster.on("n1").jobs().enqueue(Mailer::send, new Mail(1, "x".repeat(20_000)));
        }
        cluster.sim().runFor(Duration.ofSeconds(70));
        assertTrue(cluster.on("n1").sharding().status().getFirst().bytes() > 850 << 10);
        assertEquals(List.of(), counts("n1"));
    }

    @Test
    @Tag("deep")
    void eachShardCountsOnceWhereverItIsPlaced() throws Exception {
        try (PlacedCluster placed = new PlacedCluster(1, 5, 5, this::deploy, "muster.shards", "5")) {
            placed.settle();
            enqueue(placed.on("n1"), 30);
            placed.sim.runFor(Duration.ofSeconds(2));
            assertTrue(placed.on("n1").node().metrics().get("muster_problems{kind=\"failed-work\"}") < 30);
            for (String node : placed.sim.ids()) {
                assertEquals(List.of("failed-work 20", "failed-work 10"), counts(node));
            }
        }
    }
}
