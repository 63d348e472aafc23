package io.muster.service;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.internal.NodeInternals;
import io.muster.service.job.JobOptions;
import io.muster.service.workflow.WorkflowHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A collection that a node forces stops its process for longer than the election timeout. */
@Tag("slow")
class ForcedCollectionTest {
    private static final long HEAP = 40 << 20;
    private static final int JOBS = 8;

    private final List<String> attempts = new ArrayList<>();
    private final List<Duration> collections = new ArrayList<>();
    private final Thread simulation = Thread.currentThread();
    private int finished;
    private Duration pause = ofSeconds(6);
    private ServiceCluster cluster;

    final class Work {
        private final Services on;

        Work(Services on) {
            this.on = on;
        }

        void run(String name) throws InterruptedException {
            attempts.add(name);
            on.node().host().sleep(ofSeconds(90));
            finished++;
        }

        void load(String leader) {
            on.collections().map("m", String.class, String.class).computeIfAbsent("k", key -> {
                attempts.add(key);
                measure(leader);
                assertDoesNotThrow(() -> on.node().host().sleep(ofMillis(200)));
                return "v";
            });
        }
    }

    private void start(long seed) {
        cluster = new ServiceCluster(
                seed,
                Map.of(
                        "muster.limits.heap",
                        "40MiB",
                        "muster.shards",
                        "3",
                        "muster.election-timeout",
                        "3s",
                        "muster.heartbeat-interval",
                        "300ms"),
                on -> List.of("run", "load")
                        .forEach(method -> on.jobs().register(new Work(on), method, JobOptions.DEFAULT)),
                Service.WORKFLOWS,
                Service.COLLECTIONS);
        cluster.sim().runFor(ofSeconds(20));
        cluster.sim().ids().forEach(id -> cluster.sim().holdHeap(id, () -> onLook(id)));
    }

    private long onLook(String id) {
        if (!Thread.currentThread().equals(simulation)
                && StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getMethodName().equals("collect")
                                        && frame.getClassName().endsWith("SimHeap")))) {
            collections.add(cluster.sim().now());
            cluster.sim().pause(id, pause);
            assertDoesNotThrow(() -> cluster.on(id).node().host().sleep(ofMillis(1)));
        }
        return HEAP / 4;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void measure(String id) {
        MusterNode node = cluster.on(id).node();
        node.host()
                .start("export", () -> assertFalse(NodeInternals.of(node).heap().fitsHere(HEAP / 2)));
    }

    private List<Long> terms() {
        MusterNode node = cluster.on("n1").node();
        return node.groups().stream().map(group -> node.glance(group).term()).toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void itCausesNoElectionAndRestartsNoJob(long seed) {
        start(seed);
        Random random = new Random(seed);
        for (int job = 0; job < JOBS; job++) {
            cluster.on("n1").jobs().enqueue(Work::run, "job" + job);
        }
        List<Long> terms = terms();
        for (int round = 0; round < 6; round++) {
            // Some groups are quiescent, and others have a write on its way.
            cluster.sim().runFor(ofMillis(random.nextInt(8000)));
            Services writer = cluster.on("n" + (1 + random.nextInt(3)));
            writer.node()
                    .host()
                    .start(
                            "request",
                            () -> writer.collections()
                                    .map("m", String.class, String.class)
                                    .put("k", "v"));
            pause = ofMillis(3000 + random.nextInt(4000));
            measure("n" + (1 + round % 3));
            cluster.sim().runFor(pause.plusSeconds(1));
        }
        cluster.sim().runFor(ofSeconds(60));
        assertEquals(6, collections.size());
        assertEquals(terms, terms());
        assertEquals(List.of(JOBS, JOBS), List.of(attempts.size(), finished));
    }

    @Test
    void computeIfAbsentInAJobOutlastsAPauseBeyondTheTimeoutOfAWrite() throws Exception {
        start(1);
        pause = ofSeconds(11);
        String leader = cluster.sim().leader("muster-data");
        String shard = cluster.other(leader);
        IntStream.range(0, 3)
                .mapToObj(number -> "muster-shard-" + number)
                .forEach(group -> cluster.on(shard).node().administration().transfer(group, shard, ofSeconds(10)));
        WorkflowHandle<Void> job = cluster.on(shard).jobs().enqueue(Work::load, leader);
        job.join(ofSeconds(40));
        assertEquals(List.of(1, 1), List.of(collections.size(), attempts.size()));
    }

    @Test
    void callersShareOneAndLeaveTwiceItsTimeBeforeTheNext() {
        start(1);
        List.of("n2", "n2", "n2").forEach(this::measure);
        cluster.sim().runFor(ofSeconds(7));
        assertEquals(1, collections.size());
        List.of("n2", "n2").forEach(this::measure);
        cluster.sim().runFor(ofSeconds(60));
        assertEquals(2, collections.size());
        assertTrue(collections.getLast().minus(collections.getFirst()).compareTo(pause.multipliedBy(3)) >= 0);
    }

    @Test
    void aLeaderThatNeverReturnsFromItsPauseIsReplaced() {
        start(1);
        String group = "muster-shard-0";
        String leader = cluster.sim().leader(group);
        MusterNode other = cluster.on(leader.equals("n1") ? "n2" : "n1").node();
        pause = Duration.ofMinutes(5);
        measure(leader);
        cluster.sim().runFor(ofSeconds(15));
        long term = other.glance(group).term();
        cluster.sim().runFor(ofSeconds(20));
        assertNotEquals(term, other.glance(group).term());
    }

    @Test
    void aLeaderThatNoMajorityHasHeardDoesNotLeadAfterItsPause() {
        start(1);
        String group = "muster-shard-0";
        String leader = cluster.sim().leader(group);
        cluster.sim().partition(leader);
        measure(leader);
        cluster.sim().runFor(pause.plusSeconds(1));
        assertEquals(1, collections.size());
        assertFalse(cluster.on(leader).node().isLeader(group));
    }
}
