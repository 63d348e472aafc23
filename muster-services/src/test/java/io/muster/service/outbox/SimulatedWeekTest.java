package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.SimNodes;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A week of jobs on three simulated nodes, with the default retention and key window of 24 hours.
 *
 * <p>Time is not scaled. One small shard stands for the default 12 shards of 32 MiB, and the rate is divided so that
 * failures and receipts take the same share of it. The jobs of some minutes arrive together, and the clock then jumps
 * to the next ones. One job in a thousand fails. Muster would keep those for two weeks, which the shard cannot hold, so
 * an operator deletes them after a day. Each day one node crashes, and later all nodes do.
 */
@Tag("deep")
class SimulatedWeekTest extends OutboxFixture {

    private static final Duration DAY = Duration.ofDays(1);
    private static final String SHARD = "{group=\"muster-shard-0\"";

    private final Map<Integer, Integer> runs = new HashMap<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private final TreeMap<Duration, Integer> failures = new TreeMap<>();
    private boolean repaired;

    record Order(int number, String note) {}

    final class Biller {
        void bill(Order given) {
            int order = given.number();
            runs.merge(order, 1, Integer::sum);
            if (fails(order) && !repaired) {
                failures.put(cluster.sim().now(), order);
                throw new IllegalStateException("the partner has refused order " + order);
            }
        }
    }

    /** Submits the orders from one number up to another. */
    private interface Load {
        void submit(int from, int to) throws SQLException;
    }

    @Override
    void install(Services services) {
        services.jobs().register(new Biller(), "bill", JobOptions.DEFAULT);
    }

    private static boolean fails(int order) {
        return order % 1000 == 500;
    }

    private JobType<Order> job() {
        return services().jobs().of(Biller::bill);
    }

    /**
     * The room is divided by 6,144, to 64 KiB. The rate is divided by eight times as much, to 1,758 jobs a day, so the
     * failing jobs are padded until they take more than half of the shard, as at full scale. Jobs without keys have no
     * duplicates.
     */
    @Test
    void aThousandUnkeyedJobsASecond() throws Exception {
        long held = week(
                64 << 10,
                1000.0 / 6144 / 8,
                144,
                (from, to) -> job().enqueueAll(
                                IntStream.range(from, to)
                                        .mapToObj(order -> new Order(order, fails(order) ? "x".repeat(16_000) : ""))
                                        .toList(),
                                order -> null,
                                order -> StartOptions.DEFAULT));
        assertTrue(held > 32 << 10, held + " bytes of failures");
    }

    /**
     * The room and the rate are divided by 3,072: 128 KiB, and 1,406 jobs a day. Each batch repeats two keys, one 23
     * hours old.
     */
    @Test
    void fiftyKeyedOutboxStartsASecond() throws Exception {
        // A quarter of the manifest's heap, divided likewise. The keys of a day would not fit.
        properties.put("muster.idempotency.max-bytes", "119KiB");
        long held = week(128 << 10, 50.0 / 3072, 72, (from, to) -> {
            ConnectionOutbox writer = writer();
            int oldest = Math.max(0, from - 1406 * 23 / 24);
            IntStream.concat(IntStream.range(from, to), IntStream.of(oldest, random.nextInt(oldest, to)))
                    .forEach(order ->
                            writer.enqueue(job(), "order-" + order, new Order(order, ""), StartOptions.DEFAULT));
            writer.commit();
        });
        assertTrue(held > 64 << 10, held + " bytes of failures and receipts");
        assertEquals(List.of(0, List.of()), List.of(rows(), dead()));
    }

    /** Runs the week, and returns the most protected bytes. */
    private long week(long limit, double perSecond, int batchesPerDay, Load load) throws Exception {
        properties.put("muster.shard.max-bytes", Long.toString(limit));
        open();
        SimNodes sim = cluster.sim();
        double perBatch = perSecond * DAY.toSeconds() / batchesPerDay;
        Duration begin = sim.now();
        long[] mostByDay = new long[7];
        for (int batch = 0; batch < 7 * batchesPerDay; batch++) {
            sim.jump(begin.plus(DAY.multipliedBy(batch + 1).dividedBy(batchesPerDay))
                    .minus(sim.now()));
            int to = (int) ((batch + 1) * perBatch);
            load.submit((int) (batch * perBatch), to);
            // A refused start would stay in the outbox.
            sim.runUntil("batch " + batch, Duration.ofSeconds(20), () -> runs.size() == to && openJobs() == 0);
            // The duplicates come last, and a jump would time their attempts out.
            for (int tenths = 0; rows() > 0; tenths++) {
                assertTrue(tenths < 200, "the outbox is empty");
                pass(0.1);
            }
            failed(false).forEach(old -> job().handle(old.key()).delete());
            Map<String, Long> metrics = services().node().metrics();
            assertTrue(metrics.get("muster_shard_bytes" + SHARD + "}") < limit);
            int day = batch / batchesPerDay;
            mostByDay[day] =
                    Math.max(mostByDay[day], protectedBytes(metrics, "failures") + protectedBytes(metrics, "receipts"));
            if (batch % batchesPerDay == batchesPerDay / 3) {
                restart(List.of(sim.leader("muster-shard-0")));
            } else if (batch % batchesPerDay == batchesPerDay - 1) {
                restart(sim.ids());
                sim.converge();
            }
        }
        assertEquals(List.of(1), runs.values().stream().distinct().toList(), "no job has run twice");
        assertTrue(mostByDay[6] < 1.05 * mostByDay[1], "flat from the second day: " + Arrays.toString(mostByDay));
        retryTheOldestFailure();
        // Failures stay for two weeks, and their loss is listed for another.
        for (int days : new int[] {15, 8}) {
            sim.jump(DAY.multipliedBy(days));
            pass(10);
        }
        assertEquals(0, metric("muster_shard_bytes" + SHARD + "}"));
        return mostByDay[6];
    }

    private long openJobs() {
        return services().workflows().counts().stream()
                .filter(count -> !count.state().closed())
                .count();
    }

    private static long protectedBytes(Map<String, Long> metrics, String kind) {
        return metrics.get("muster_shard_protected_bytes" + SHARD + ",kind=\"" + kind + "\"}");
    }

    private void restart(List<String> nodes) {
        nodes.forEach(cluster.sim()::crash);
        nodes.forEach(cluster.sim()::restart);
        pass(5);
    }

    /** Returns the failures of the last 24 hours, or the older ones. */
    private Stream<WorkflowInfo> failed(boolean recent) {
        Instant dayAgo = services().node().host().clock().instant().minus(DAY);
        return services().workflows().list(WorkflowQuery.ALL.withState(WorkflowState.FAILED)).executions().stream()
                .filter(failed -> failed.updated().isAfter(dayAgo) == recent);
    }

    private void retryTheOldestFailure() throws Exception {
        WorkflowInfo oldest =
                failed(true).min(Comparator.comparing(WorkflowInfo::updated)).orElseThrow();
        int order = failures.higherEntry(cluster.sim().now().minus(DAY)).getValue();
        repaired = true;
        WorkflowHandle<Void> failure = job().handle(oldest.key());
        failure.retry();
        failure.join(Duration.ofSeconds(10));
        assertEquals(2, runs.get(order), "it is the first failure of the last 24 hours");
    }
}
