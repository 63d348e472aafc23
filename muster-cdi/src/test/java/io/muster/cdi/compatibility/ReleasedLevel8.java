package io.muster.cdi.compatibility;

import static io.muster.cdi.compatibility.OldServicesTest.awaitEqual;
import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static io.muster.cdi.compatibility.ReleasedCode.HOUR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.lock.LockStatus;
import io.muster.service.management.internal.ManagementApi;
import io.muster.service.schedule.Schedule;
import io.muster.service.topic.DurableTopic;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The cluster that holds what only command level 8 can store: moved jobs, failures that share their cause, a lone
 * surrogate, an imported entity, a run that an orderly stop has interrupted, and a semaphore with two numbers of
 * permits.
 */
final class ReleasedLevel8 implements AutoCloseable {
    private static final Map<String, String> PROPERTIES = Map.of(
            "muster.shards", "1",
            "muster.placement.enabled", "false",
            "muster.shard.rebalance-delay", "1h",
            "muster.shutdown.grace", "1s",
            "muster.management.allow-writes", "true");
    private static final List<String> PARCELS = List.of("p1", "p2", "p3");
    private static final String CAUSE = "the carrier has declined the parcel, as it has all others";
    private static final String HALF = "half \uD83D";

    private final List<String> runs = new CopyOnWriteArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final boolean recording;
    private final ReleasedCluster cluster;

    record Parcel(boolean fails) implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) throws IOException {
            if (fails) {
                throw new IOException(CAUSE);
            }
            return "sent " + input;
        }
    }

    final class Alarm {
        void ring(String text) throws InterruptedException {
            runs.add(text);
            if (recording) {
                closed.await(1, TimeUnit.HOURS);
            }
        }
    }

    ReleasedLevel8(Path root, boolean recording) {
        this.recording = recording;
        cluster = new ReleasedCluster(root, 3, PROPERTIES);
        cluster.nodes().forEach(this::register);
        cluster.awaitLeaders();
    }

    private void register(Services node) {
        new ReleasedCode(false).register(node);
        node.workflowRegistry().register(Parcel.class, WorkflowOptions.named("parcel"), () -> new Parcel(recording));
        node.jobs().register(new Alarm(), "ring", JobOptions.DEFAULT.withName("ring"));
    }

    /** Packs the directories of the idle nodes before and after their snapshots, and after an orderly stop. */
    static void record(Path root, Path archives) throws Exception {
        ShiftedClock.set(ServicesRecorder.START);
        Properties facts = new Properties();
        try (ReleasedLevel8 data = new ReleasedLevel8(root, true)) {
            ReleasedLevel4.awaitLevel(data.cluster);
            data.interruptRun();
            data.startWork(facts);
            Archives.pack(root, facts, archives.resolve("level8-log.zip"));
            data.cluster.nodes().forEach(each -> ServicesRecorder.snapshot(each.node()));
            data.cluster.nodes().forEach(each -> ServicesRecorder.awaitCompaction(each.node()));
            Archives.pack(root, facts, archives.resolve("level8-snapshots.zip"));
        }
        Archives.pack(root, facts, archives.resolve("level8-stopped.zip"));
    }

    /** Stops the node of a scheduled run as often as crashes would make the run {@code LOST}. */
    private void interruptRun() {
        for (int stop = 1; stop <= 3; stop++) {
            registerSchedule();
            if (stop == 1) {
                awaitEqual(
                        true,
                        () -> cluster.first().schedules().list().stream()
                                .anyMatch(status -> status.next().isPresent()));
                cluster.first().schedules().trigger("sweep");
            }
            awaitEqual(List.of("sweep #" + stop), () -> runs);
            register(cluster.restart(0, PROPERTIES));
            cluster.awaitLeaders();
            runs.clear();
        }
    }

    private void registerSchedule() {
        cluster.first().schedules().register("sweep", Schedule.cron("@yearly"), run -> {
            runs.add("sweep #" + run.attempt());
            if (recording) {
                run.sleep(HOUR);
            }
        });
    }

    private void startWork(Properties facts) throws Exception {
        Services node = cluster.first();
        for (String key : PARCELS) {
            node.workflows().start(Parcel.class, key, key + HALF).await(TIMEOUT);
            facts.put(key, parcel(key).describe().failure());
        }
        texts().publish(HALF);

        ReleasedCode.accounts(node).get("ann").book("first");
        ManagementApi api = new ManagementApi(node);
        ReleasedClub.call(api, "POST", "import?idempotencyKey=back", """
                {"lines":{"1":{"entity":"account","key":"bob","value":{"entries":["imported"]}}}}""");
        api.stop();

        node.locks().semaphore("pool", 3).acquire(TIMEOUT);
        cluster.nodes().get(1).locks().semaphore("pool", 2).acquire(TIMEOUT);

        JobType<String> ring = node.jobs().of(Alarm::ring);
        ring.enqueue("waiting", "replaced", StartOptions.DEFAULT.withDelay(HOUR.dividedBy(2)));
        ring.reschedule("waiting", "moved while waiting", StartOptions.DEFAULT.withDelay(HOUR));
        ring.enqueue("running", "begun", StartOptions.DEFAULT);
        awaitEqual(List.of("begun"), () -> runs);
        ring.reschedule("running", "moved while running", StartOptions.DEFAULT.withDelay(HOUR));
    }

    /** Checks the data, and finishes the open work. */
    void finish(Properties facts) throws Exception {
        Services node = cluster.first();
        LockStatus pool = node.locks().status("pool").orElseThrow();
        assertEquals(List.of(2, 2), List.of(pool.permits(), pool.holders().size()));
        assertEquals(HALF, texts().read(0, 1).getFirst().value());
        assertEquals(List.of("imported"), ReleasedCode.accounts(node).get("bob").entries());
        for (String key : PARCELS) {
            assertTrue(facts.getProperty(key).contains(CAUSE));
            assertEquals(facts.get(key), parcel(key).describe().failure());
            parcel(key).retry();
            assertEquals("sent " + key + HALF, parcel(key).join(TIMEOUT));
        }

        assertEquals(List.of(), laterRuns());
        ShiftedClock.set(ServicesRecorder.START.plus(Duration.ofHours(2)));
        registerSchedule();
        awaitEqual(List.of("moved while running", "moved while waiting", "sweep #4"), this::laterRuns);
    }

    /** Leaves out the attempt that the stop has interrupted, which may run again. */
    private List<String> laterRuns() {
        return runs.stream()
                .filter(run -> !run.equals("begun"))
                .distinct()
                .sorted()
                .toList();
    }

    private WorkflowHandle<String> parcel(String key) {
        return cluster.first().workflows().handle(Parcel.class, key);
    }

    private DurableTopic<String> texts() {
        return cluster.first().topics().durable("texts", String.class);
    }

    @Override
    public void close() {
        cluster.close();
        closed.countDown();
    }
}
