package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Reports with large results, in shards that are full of old ones before the first fault. Each new report evicts old
 * work, while clients repeat the old keys. A full shard drops the journals that most other oracles read.
 */
final class EvictionWorkload implements Workload {
    private static final int LIMIT = 512 << 10;
    private static final int OLD_REPORTS = 54;
    private static final int NEW_REPORTS_MAX = 12;
    private static final int JOBS = 8;
    private static final String RESULT = "r".repeat(16 << 10);

    /** Takes its result from a child if its input is true. */
    record Report() implements WorkflowCode<Boolean, String> {
        @Override
        public String run(Boolean delegates, WorkflowContext wf) {
            return delegates ? wf.child(Report.class, false).join() : RESULT;
        }
    }

    final class Printer {
        void print(boolean jams) {
            if (jams && !repaired) {
                throw new IllegalStateException("the paper has jammed");
            }
        }
    }

    private final Tally tally;
    private final Map<String, String> oldRunIds = new TreeMap<>();
    private final List<String> reports = new ArrayList<>();
    private final List<String> unkeyed = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private boolean repaired;

    EvictionWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public Map<String, String> configuration() {
        return Map.of("muster.shard.max-bytes", Integer.toString(LIMIT));
    }

    @Override
    public List<String> outcomes() {
        return List.of("eviction: receipt", "eviction: unkeyed job");
    }

    @Override
    public void install(Services services) {
        services.workflowRegistry().register(Report.class, WorkflowOptions.named("report"), Report::new);
        services.jobs().register(new Printer(), "print", JobOptions.DEFAULT);
    }

    private static JobType<Boolean> job(Services services) {
        return services.jobs().of(Printer::print);
    }

    @Override
    public void prepare(MixedCluster cluster) {
        Services services = cluster.on(cluster.running().getFirst());
        for (int i = 0; i < JOBS; i++) {
            unkeyed.add(job(services).enqueue(null, false, StartOptions.DEFAULT).key());
            failures.add(job(services).enqueue(null, true, StartOptions.DEFAULT).key());
        }
        for (int i = 0; i < OLD_REPORTS; i++) {
            // A result stays for a minute, and the keys do not spread evenly.
            if (i == OLD_REPORTS * 2 / 3) {
                age(cluster);
            }
            oldRunIds.put(
                    "old" + i,
                    services.workflows().start(Report.class, "old" + i, false).runId());
        }
        age(cluster);
    }

    private static void age(MixedCluster cluster) {
        cluster.sim().runFor(Duration.ofSeconds(1));
        cluster.sim().jump(Duration.ofMinutes(2));
        cluster.sim().runFor(Duration.ofSeconds(4));
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        if (reports.size() < NEW_REPORTS_MAX && random.nextInt(3) > 0) {
            reports.add(id);
            return services -> services.workflows().start(Report.class, id, true);
        }
        String key = "old" + random.nextInt(OLD_REPORTS);
        return services -> repeat(services, key);
    }

    private WorkflowHandle<String> repeat(Services services, String key) {
        WorkflowHandle<String> again = services.workflows().start(Report.class, key, false);
        if (again.created() || !again.runId().equals(oldRunIds.get(key))) {
            throw new IllegalStateException("report " + key + " has run twice");
        }
        return again;
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        reports.clear();
    }

    @Override
    public boolean idle(Services services) {
        return reports.stream()
                .allMatch(key -> services.workflows()
                        .handle(Report.class, key)
                        .describe()
                        .state()
                        .closed());
    }

    @Override
    public void verify(Services services) {
        for (String key : reports) {
            assertEquals(
                    WorkflowState.COMPLETED,
                    services.workflows().handle(Report.class, key).describe().state(),
                    key);
        }
        for (String key : oldRunIds.keySet()) {
            try {
                assertEquals(Optional.of(RESULT), repeat(services, key).poll());
            } catch (ServiceException e) {
                assertEquals("MUSTER-0987", e.code());
                tally.count("eviction: receipt");
            }
        }
        if (unkeyed.stream().anyMatch(key -> job(services).handle(key).find().isEmpty())) {
            tally.count("eviction: unkeyed job");
        }
        failures.forEach(
                key -> assertFalse(job(services).handle(key).details().input().isEmpty(), "failure " + key));
        services.sharding().status().forEach(shard -> assertTrue(shard.bytes() < LIMIT + LIMIT / 4, shard.toString()));
    }

    @Override
    public void retire(Services services) throws Exception {
        repaired = true;
        for (String key : failures) {
            job(services).handle(key).retry();
            job(services).handle(key).join(Duration.ofSeconds(30));
        }
    }

    @Override
    public void verifyGone(Services services) {
        oldRunIds
                .keySet()
                .forEach(key -> assertEquals(
                        Optional.empty(),
                        services.workflows().handle(Report.class, key).find()));
    }
}
