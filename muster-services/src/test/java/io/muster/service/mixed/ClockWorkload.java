package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.service.Services;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.job.JobOptions;
import io.muster.service.workflow.Request;
import io.muster.service.workflow.StartOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Timed and keyed work while the clocks of all members go wrong. Nothing runs early, no key creates a second job, each
 * refresh is followed by a run, and no wrong clock stays listed.
 */
final class ClockWorkload implements Workload {
    /** The largest error that {@link Faults} gives one clock. */
    private static final Duration SKEW = Duration.ofSeconds(10);

    private static final StartOptions REFRESH = StartOptions.DEFAULT.withIfClosed(StartOptions.IfClosed.REPLACE);

    private final Tally tally;
    private final SplittableRandom errors;
    private final boolean leads;
    private final Map<String, Instant> due = new TreeMap<>();
    private final Map<String, Instant> ran = new TreeMap<>();
    private final Map<String, String> runIds = new TreeMap<>();
    private MixedCluster cluster;
    private Instant origin;
    private int changes;
    private int refreshed;
    private int observations;

    /** The jobs. */
    public class Work {
        private final Host host;

        Work(Host host) {
            this.host = host;
        }

        public void timed(String id) {
            ran.putIfAbsent(id, now());
        }

        public void refresh(String key) throws InterruptedException {
            int seen = changes;
            host.sleep(Duration.ofSeconds(1));
            refreshed = Math.max(refreshed, seen);
        }
    }

    ClockWorkload(long seed, Tally tally) {
        this.tally = tally;
        this.errors = new SplittableRandom(seed);
        this.leads = seed % 4 < 2;
    }

    private Instant now() {
        return origin.plus(cluster.sim().now());
    }

    private void setClocks(long hours, long seconds) {
        cluster.members().forEach(id -> cluster.sim().clockOffset(id, Duration.ofHours(hours)));
        cluster.sim().runFor(Duration.ofSeconds(seconds));
    }

    @Override
    public List<String> outcomes() {
        return List.of("clock: long ahead", "clock: briefly ahead", "clock: behind");
    }

    @Override
    public Map<String, String> configuration() {
        return Map.of("muster.clock.step-wait", "10s");
    }

    @Override
    public void install(Services services) {
        for (String job : List.of("timed", "refresh")) {
            services.jobs().register(new Work(services.node().host()), job, JobOptions.DEFAULT.withName(job));
        }
    }

    @Override
    public void prepare(MixedCluster started) {
        cluster = started;
        origin = cluster.sim()
                .node("n1")
                .host()
                .clock()
                .instant()
                .minus(cluster.sim().now());
        if (leads) {
            tally.count("clock: long ahead");
            setClocks(errors.nextLong(1, 10_000), 12);
            cluster.on("n1").jobs().of(Work::timed).enqueue("ahead");
            setClocks(0, 3);
        }
    }

    /** Only this direction joins the other faults: a node that starts with a clock that is ahead must believe it. */
    @Override
    public void observe(MixedCluster observed) {
        if (++observations == 20) {
            tally.count("clock: behind");
            setClocks(-errors.nextLong(1, 10_000), 0);
        } else if (observations == 40) {
            setClocks(0, 0);
        }
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        Duration delay = Duration.ofSeconds(random.nextLong(20, 40));
        Instant time = now().plus(delay);
        StartOptions options = (random.nextBoolean()
                        ? StartOptions.DEFAULT.withDelay(delay)
                        : StartOptions.DEFAULT.withStartAt(time))
                .withDeadline(time.plusSeconds(600));
        due.put(id, time);
        return services -> {
            runIds.putIfAbsent(
                    id, services.jobs().of(Work::timed).enqueue(id, id, options).runId());
            changes++;
            services.jobs().of(Work::refresh).enqueue("index", "index", REFRESH);
        };
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        due.clear();
        refreshed = changes;
    }

    @Override
    public boolean idle(Services services) {
        return ran.keySet().containsAll(due.keySet()) && refreshed == changes;
    }

    @Override
    public void verify(Services services) {
        tally.count("clock: briefly ahead");
        String probe = "probe" + now();
        services.jobs().of(Work::timed).enqueue(probe, probe, StartOptions.DEFAULT.withStartAt(now().plusSeconds(600)));
        setClocks(errors.nextLong(25, 10_000), errors.nextLong(1, 8));
        setClocks(0, 2);
        assertFalse(ran.containsKey(probe), "a short error has started a job");
        services.jobs().of(Work::timed).cancel(probe);
        due.forEach((id, time) -> {
            assertFalse(ran.get(id).plus(SKEW).isBefore(time), id + " ran at " + ran.get(id) + ", before " + time);
            assertEquals(
                    runIds.get(id),
                    services.jobs()
                            .of(Work::timed)
                            .enqueue(id, id, StartOptions.DEFAULT)
                            .runId(),
                    id);
        });
        assertEquals(
                List.of(),
                services.unwrap(ProblemMonitor.class).view().problems().stream()
                        .filter(problem -> problem.is(ProblemKind.WRONG_CLOCK))
                        .toList());
    }

    @Override
    public void verifyGone(Services services) {
        // The leaders have written their clocks to these groups, and only a further entry removes their sessions.
        services.locks().lock("sweep").tryAcquire().orElseThrow().close();
        services.collections().counter("sweep").increment();
        services.collections().delete("sweep");
        services.topics().durable("sweep", String.class).publish("");
        services.topics().delete("sweep");
        assertTrue(services.jobs().of(Work::refresh).handle("index").find().isEmpty(), "a job after its retention");
    }
}
