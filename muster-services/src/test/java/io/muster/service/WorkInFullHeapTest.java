package io.muster.service;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.heap.HeapBudget;
import io.muster.internal.NodeInternals;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.service.topic.DurableTopic;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that was accepted earlier becomes due when the heap is nearly exhausted. */
@Tag("slow")
class WorkInFullHeapTest {
    private static final long HEAP = 40 << 20;
    private static final String LARGE = "x".repeat(100_000);
    private static final StartOptions LATER = StartOptions.DEFAULT.withDelay(ofSeconds(50));

    private final Map<String, Integer> running = new HashMap<>();
    private final List<String> done = new ArrayList<>();
    private int mostRunning;
    private int arrived;
    private int delivered;

    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(
            1, Map.of("muster.limits.heap", "40MiB", "muster.shards", "1"), this::deploy, Service.values());

    interface Inbox {
        @Rpc(persisted = true)
        void put(String text);
    }

    final class Work {
        private final Services on;

        Work(Services on) {
            this.on = on;
        }

        void rest(String text) throws InterruptedException {
            mostRunning = Math.max(mostRunning, running.merge(on.node().id(), 1, Integer::sum));
            on.node().host().sleep(ofMillis(200));
            running.merge(on.node().id(), -1, Integer::sum);
            done.add(text);
        }

        void meet(Integer all) throws InterruptedException {
            arrived++;
            while (arrived < all) {
                on.node().host().sleep(ofMillis(100));
            }
        }

        void store(String where) throws Exception {
            switch (where) {
                case "map" ->
                    on.collections().map("m", Integer.class, String.class).put(1, LARGE);
                case "cache" ->
                    on.collections().map("m", Integer.class, String.class).get(2, _ -> LARGE, ofSeconds(500));
                case "compute" ->
                    on.collections().map("m", Integer.class, String.class).computeIfAbsent(2, _ -> LARGE);
                case "topic" -> topic(on, "full").publish(LARGE);
                case "key" -> KeyedFixture.keyed("k", () -> topic(on, "full").publish(LARGE));
                case "job" -> on.jobs().enqueue(Work::rest, LARGE);
                case "jobs" -> on.jobs().of(Work::rest).enqueueAll(List.of(LARGE));
                default ->
                    on.entities().of(Inbox.class).ref("e").after(ofSeconds(1)).tell(inbox -> inbox.put(LARGE));
            }
            done.add(where);
        }

        void answer(String text) {
            on.collections().map("answers", Integer.class, String.class).put(arrived++, "x".repeat(2_000));
            done.add(text);
        }
    }

    private void deploy(Services on) {
        Work work = new Work(on);
        List.of("rest", "meet", "answer").forEach(method -> on.jobs().register(work, method, JobOptions.DEFAULT));
        ActivityOptions brief = ActivityOptions.DEFAULT.withTimeout(ofSeconds(2));
        on.jobs().register(work, "store", JobOptions.DEFAULT.withAttempts(brief));
        on.entities()
                .register(EntityType.<Inbox>builder("inbox", Inbox.class, self -> text -> delivered++)
                        .build());
    }

    private static DurableTopic<String> topic(Services on, String name) {
        return on.topics().durable(name, String.class);
    }

    private Services node() {
        return cluster.on("n1");
    }

    private HeapBudget budget() {
        return NodeInternals.of(node().node()).heap();
    }

    private void run(int seconds) {
        cluster.sim().runFor(ofSeconds(seconds));
    }

    /** Gives each service more than its small reserve. */
    @BeforeEach
    void fill() {
        run(4);
        for (int i = 0; i < 20; i++) {
            node().collections().map("m", Integer.class, String.class).put(-i, LARGE);
            topic(node(), "full").publish(LARGE);
            node().jobs().of(Work::rest).enqueue("never" + i, LARGE, LATER.withDelay(Duration.ofDays(1)));
            node().entities().of(Inbox.class).ref("e").after(Duration.ofDays(1)).tell(inbox -> inbox.put(LARGE));
        }
        topic(node(), "full")
                .consume("stuck", message -> cluster.on("n1").node().host().sleep(Duration.ofDays(1)));
    }

    /** Lets the application hold so much that the heaps have a percentage in use. The runtime takes 30 %. */
    private void reach(int percent) {
        long rest = HEAP * (percent - 30) / 100 - budget().counted();
        cluster.sim().ids().forEach(id -> cluster.sim().holdHeap(id, () -> rest));
        run(40);
        assertEquals(percent >= 90, budget().isCritical());
    }

    @Test
    void fewAttemptsStartAtATime() {
        IntStream.range(0, 30).forEach(i -> node().jobs().of(Work::rest).enqueue("k" + i, "job", LATER));
        reach(92);
        run(15);
        assertEquals(List.of(30, 4), List.of(done.size(), mostRunning));

        mostRunning = 0;
        for (int i = 0; i < 10; i++) {
            topic(node(), "small").consume("c" + i, message -> new Work(node()).rest("consumer"));
        }
        run(2);
        topic(node(), "small").publish("x");
        run(3);
        assertEquals(List.of(40, 4), List.of(done.size(), mostRunning));
    }

    @Test
    void jobsThatFallDueTogetherTakeNoMoreThanTheRoom() {
        IntStream.range(0, 150).forEach(i -> node().jobs().of(Work::rest).enqueue("k" + i, "x".repeat(40_000), LATER));
        reach(86);
        run(25);
        assertEquals(150, done.size());
        assertTrue(mostRunning > 4 && mostRunning < 60, mostRunning + " jobs");
    }

    @Test
    void storedCallsStartSlowly() {
        for (int i = 0; i < 200; i++) {
            node().entities().of(Inbox.class).ref("e" + i).after(ofSeconds(50)).tell(inbox -> inbox.put("due"));
        }
        reach(92);
        cluster.sim().runUntil("the first call", ofSeconds(20), () -> delivered > 0);
        cluster.sim().runFor(ofMillis(500));
        assertTrue(delivered <= 64, delivered + " calls");
        run(15);
        assertEquals(200, delivered);
    }

    @Test
    void attemptsThatWaitForOthersDoNotBlockThem() {
        List<WorkflowHandle<Void>> jobs = IntStream.range(0, 10)
                .mapToObj(i -> node().jobs().of(Work::meet).enqueue("k" + i, 10, LATER))
                .toList();
        reach(92);
        run(25);
        jobs.forEach(job -> assertEquals(WorkflowState.COMPLETED, job.describe().state()));
    }

    @Test
    void theCallsOfAJobWaitForFreeHeap() {
        List<WorkflowHandle<Void>> jobs = List.of("map", "topic", "key", "job", "jobs", "entity").stream()
                .map(where -> node().jobs().of(Work::store).enqueue(where, where, LATER))
                .toList();
        reach(97);
        run(70);
        assertEquals(List.of(), done);

        long published = topic(node(), "full").status().bytes();
        reach(70);
        jobs.forEach(job -> assertEquals(WorkflowState.COMPLETED, job.describe().state()));
        assertEquals(2, (topic(node(), "full").status().bytes() - published) / LARGE.length());
        assertEquals(2, done.stream().filter(LARGE::equals).count());
    }

    @ParameterizedTest
    @ValueSource(ints = {84, 97})
    void aCacheNeitherWaitsNorTakesTheReserve(int percent) {
        node().jobs().of(Work::store).enqueue("cache", "cache", LATER);
        node().jobs().of(Work::store).enqueue("compute", "compute", LATER.withDelay(ofSeconds(60)));
        reach(percent);
        run(15);
        assertEquals(List.of("cache"), done);
        assertNull(node().collections().map("m", Integer.class, String.class).get(2));

        run(10);
        assertEquals(percent < 95, done.contains("compute"));
        assertEquals(
                LARGE,
                node().collections().map("m", Integer.class, String.class).get(2, _ -> LARGE, ofSeconds(1)));
        reach(70);
        assertEquals(List.of("cache", "compute"), done);
    }

    @Test
    void aHeapFullOfJobsAndUnreadMessagesDrainsUnaided() {
        boolean[] open = {false};
        topic(node(), "unread").consume("c", message -> {
            while (!open[0]) {
                node().node().host().sleep(ofSeconds(1));
            }
            new Work(node()).answer(message.value());
        });
        run(1);
        for (int i = 0; i < 40; i++) {
            node().jobs().of(Work::answer).enqueue("k" + i, LARGE, LATER);
            topic(node(), "unread").publish(LARGE);
        }
        reach(93);
        assertTrue(done.isEmpty());
        open[0] = true;
        run(40);
        assertEquals(80, done.size());
        assertFalse(budget().isCritical());
        node().jobs().enqueue(Work::rest, LARGE);
    }
}
