package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Backup;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.OverloadedException;
import io.muster.StateMachine;
import io.muster.WriteOptions;
import io.muster.apply.TypedStateMachine;
import io.muster.config.HeapBudget;
import io.muster.node.backup.format.BackupFormat;
import io.muster.node.backup.format.BackupKeys;
import io.muster.node.backup.format.BackupOptions;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.topic.SubscriberOptions;
import io.muster.service.topic.internal.StoredPublication;
import io.muster.service.topic.internal.TopicModule;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The default limits in small heaps. A heap of 16 MiB gives the one shard 2.7 MiB, and the topics 2 MiB. */
@Tag("slow")
class HeapBudgetTest {
    private static final String HEAP = "muster.limits.heap";
    private static final String LARGE = "x".repeat(100_000);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final Map<String, Services> services = new TreeMap<>();
    private final Map<String, String> heaps = new TreeMap<>(Map.of("n3", "16MiB"));
    private final Map<String, String> keys = new TreeMap<>(
            Map.of("muster.shards", "1", "muster.election-timeout", "1s", "muster.heartbeat-interval", "250ms"));
    private SimNodes sim;

    interface Shelf {
        @Rpc(persisted = true)
        String swap(int stored, int returned);
    }

    static final class Mailer {
        void send(String text) {
            if (text.startsWith("!")) {
                throw new WorkflowFailure("bounced");
            }
        }
    }

    /** Returns as many characters as its input says, or fails with them if that is negative. */
    record Page() implements WorkflowCode<Integer, String> {
        @Override
        public String run(Integer size, WorkflowContext wf) {
            if (size < 0) {
                throw new WorkflowFailure("x".repeat(-size));
            }
            return "x".repeat(size);
        }
    }

    static final class Echo implements StateMachine<String, String> {
        @Override
        public String apply(String text, ApplyContext context) {
            return text;
        }
    }

    private void start() {
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        SimNodes.Builder builder = SimNodes.builder(1)
                .nodes(3)
                .properties(id -> heaps.containsKey(id) ? Map.of(HEAP, heaps.get(id)) : Map.of())
                .groups(id -> {
                    services.put(
                            id,
                            Services.prepare(
                                    config,
                                    List.of(Service.WORKFLOWS, Service.ENTITIES, Service.TOPICS, Service.COLLECTIONS)));
                    Map<String, CommandHandler> groups =
                            new TreeMap<>(services.get(id).handlers());
                    groups.put("default", TypedStateMachine.of(new Echo()));
                    return groups;
                })
                .onStart(this::deploy)
                .beforeStop(node -> services.get(node.id()).close());
        keys.forEach(builder::property);
        sim = builder.start();
        sim.runFor(Duration.ofSeconds(5));
    }

    private void deploy(MusterNode node) {
        Services on = services.get(node.id());
        on.attach(node);
        on.jobs().register(new Mailer(), "send", JobOptions.DEFAULT);
        on.workflowRegistry().register(Page.class, WorkflowOptions.named("page"), Page::new);
        on.entities()
                .register(EntityType.<Shelf>builder("shelf", Shelf.class, self -> (stored, returned) -> {
                            if (stored > 0) {
                                self.save("x".repeat(stored));
                            }
                            return "x".repeat(returned);
                        })
                        .build());
    }

    @AfterEach
    void close() {
        sim.close();
    }

    @Test
    void aStalledSubscriberHoldsLessInASmallHeap() {
        heaps.put("n2", "1GiB");
        start();
        var small =
                services.get("n3").topics().transientTopic("news", String.class).receiver(SubscriberOptions.DEFAULT);
        var large =
                services.get("n2").topics().transientTopic("news", String.class).receiver(SubscriberOptions.DEFAULT);
        for (int i = 0; i < 60; i++) {
            n1().topics().transientTopic("news", String.class).publish(LARGE);
            sim.runFor(Duration.ofMillis(20));
        }

        assertEquals(CloseReason.TOO_SLOW, small.closed().toCompletableFuture().getNow(null));
        assertEquals(LARGE, large.tryReceive().orElseThrow());
    }

    private Services n1() {
        return services.get("n1");
    }

    private void pass(Duration time) {
        sim.jump(time.minusSeconds(3));
        sim.runFor(Duration.ofSeconds(3));
    }

    private long metric(String node, String name) {
        return sim.node(node).metrics().get(name);
    }

    private long shardBytes(String node) {
        return metric(node, "muster_shard_bytes{group=\"muster-shard-0\"}");
    }

    private void runJobs(int count, String text) throws Exception {
        for (int i = 0; i < count; i++) {
            n1().jobs()
                    .of(Mailer::send)
                    .enqueue(null, text, StartOptions.DEFAULT)
                    .join(LIMIT);
        }
    }

    private String call(String key, int stored, int returned) {
        return n1().entities().of(Shelf.class).ref("a").key(key).client().swap(stored, returned);
    }

    private void page(String key, int size) {
        n1().workflows().start(Page.class, key, size);
        sim.runFor(Duration.ofMillis(100));
    }

    private void write(String node, String key) {
        sim.node(node)
                .group("default")
                .writeAll(List.of(LARGE), WriteOptions.of(LIMIT).withIdempotencyKey(key));
    }

    private DurableTopic<String> topic(String name) {
        return n1().topics().durable(name, String.class);
    }

    private static void fill(int max, IntConsumer add) {
        assertThrows(OverloadedException.class, () -> IntStream.range(0, max).forEach(add));
    }

    /** Requires a call to be refused until shortly before the time that its refusal names, and to pass at that time. */
    private void assertTrueWait(Executable call) {
        Duration wait =
                assertThrows(OverloadedException.class, call).retryAfter().orElseThrow();
        Duration margin = Duration.ofSeconds(15);
        assertTrue(wait.compareTo(margin.multipliedBy(2)) > 0, wait::toString);
        pass(wait.minus(margin));
        assertThrows(OverloadedException.class, call);
        sim.runFor(margin);
        assertDoesNotThrow(call);
    }

    private void assertHistoryFitsTheSmallestHeap() throws Exception {
        runJobs(50, LARGE);
        sim.runFor(Duration.ofSeconds(2));
        assertTrue(shardBytes("n1") > 2 << 20 && shardBytes("n1") < 3 << 20, shardBytes("n1") + " bytes");
        sim.ids().forEach(id -> assertEquals(shardBytes("n1"), shardBytes(id)));
    }

    @Test
    void historyIsEvictedForTheSmallestHeap() throws Exception {
        start();
        assertHistoryFitsTheSmallestHeap();
        assertEquals(metric("n3", "muster_shard_max_bytes"), metric("n1", "muster_shard_max_bytes"));
        assertEquals(7, metric("n1", "muster_shard_level{group=\"muster-shard-0\"}"));
    }

    @Test
    void aLeaderFollowsAMemberThatReturnsWithLessHeapUntilItLeaves() throws Exception {
        heaps.clear();
        keys.put("muster.shard.rebalance-delay", "1h");
        start();
        long before = metric("n1", "muster_shard_max_bytes");
        String follower = sim.leader("muster-shard-0").equals("n3") ? "n2" : "n3";
        heaps.put(follower, "16MiB");
        sim.stop(follower);
        sim.restart(follower);
        sim.runFor(Duration.ofSeconds(3));
        assertHistoryFitsTheSmallestHeap();

        n1().node().administration().remove(follower, LIMIT);
        sim.runFor(Duration.ofSeconds(3));
        assertEquals(before, metric("n1", "muster_shard_max_bytes"));
    }

    @Test
    void aLimitThatIsSetHoldsEvenAtItsDefault() {
        keys.put("muster.shard.max-bytes", "32MiB");
        start();
        assertEquals(32 << 20, metric("n3", "muster_shard_max_bytes"));
    }

    @Test
    void aNewClusterStillRefusesAfterARestart() {
        start();
        sim.ids().forEach(sim::crash);
        sim.ids().forEach(sim::restart);
        sim.runFor(Duration.ofSeconds(8));
        fill(25, i -> n1().collections().map("m", Integer.class, String.class).put(i, LARGE));
    }

    private void startRestored(Path directory, boolean earlier) throws Exception {
        start();
        Path backup = directory.resolve("backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            n1().backup(out, LIMIT);
        }
        if (earlier) {
            rewriteWithoutBudget(backup);
        }
        sim.restore(backup);
        sim.ids().stream().filter(id -> !sim.isRunning(id)).forEach(sim::restart);
        sim.runFor(Duration.ofSeconds(20));
    }

    /** A node with a declared heap enforces the budget, so it must not lead. The others remember its heap. */
    private void loseTheEnforcingNode() {
        sim.crash("n3");
        sim.runFor(Duration.ofSeconds(8));
    }

    private void rewriteWithoutBudget(Path file) throws Exception {
        Map<Backup.Part, ByteArrayOutputStream> parts = new HashMap<>();
        Backup read = BackupFormat.read(
                new ByteArrayInputStream(Files.readAllBytes(file)),
                OutputStream.nullOutputStream(),
                null,
                (part, chunk, last) -> parts.computeIfAbsent(part, key -> new ByteArrayOutputStream())
                        .writeBytes(chunk));
        assertEquals("n1", read.nodeId());
        try (OutputStream out = Files.newOutputStream(file)) {
            BackupFormat.write(
                    out,
                    read.time(),
                    n1().node().config().node(),
                    read.groups(),
                    new BackupOptions("", 0, BackupKeys.NONE),
                    (part, to) -> parts.get(part).writeTo(to));
        }
    }

    private DurableTopic<String> trimmed(String name) {
        topic(name).retain(new Retention(HOUR, 32 << 20, Retention.Policy.TRIM));
        return topic(name);
    }

    @Test
    void budgetSurvivesARestore(@TempDir Path directory) throws Exception {
        startRestored(directory, false);
        sim.ids().forEach(id -> assertTrue(metric(id, "muster_shard_max_bytes") < 3 << 20, id));
    }

    @Test
    void budgetTrimsOnlyWhatConsumersHaveHandled() {
        start();
        AtomicBoolean down = new AtomicBoolean(true);
        trimmed("t").consume("reader", message -> {
            if (down.get()) {
                throw new IllegalStateException("down");
            }
        });
        sim.runFor(Duration.ofSeconds(2));
        fill(30, i -> topic("t").publish(LARGE));
        TopicModule topics = n1().unwrap(TopicModule.class);
        fill(1, i -> topics.publish(topics.prepare(topic("t"), LARGE), "k"));
        fill(5, i -> topic("other").publish(LARGE));
        assertEquals(0, topic("t").status().firstOffset());

        down.set(false);
        sim.runFor(Duration.ofSeconds(20));
        topic("t").publish(LARGE);
        assertEquals(20, topic("t").status().firstOffset());
    }

    @Test
    void budgetTakesRoomFromUnreadHistoryDownToItsReserve() {
        start();
        DurableTopic<String> history = trimmed("history");
        IntStream.range(0, 25).forEach(i -> history.publish(LARGE));
        fill(25, i -> topic("orders").publish(LARGE));
        assertTrue(topic("orders").status().nextOffset() >= 17);
        fill(30, i -> topic("orders").publish("x".repeat(5_000)));
        IntStream.range(0, 30).forEach(i -> history.publish("x".repeat(10_000)));
        assertEquals(256 << 10, (double) history.status().bytes(), 11_000);
    }

    @Test
    void budgetKeepsTheBacklogOfAnEarlierCluster(@TempDir Path directory) throws Exception {
        startRestored(directory, true);
        DurableTopic<String> backlog = trimmed("t");
        IntStream.range(0, 30).forEach(i -> backlog.publish(LARGE));
        assertTrue(backlog.status().bytes() > 3_000_000);
    }

    @Test
    void budgetKeepsHistoryBesideTheStateOfAnEarlierCluster(@TempDir Path directory) throws Exception {
        startRestored(directory, true);
        loseTheEnforcingNode();
        IntStream.range(0, 32)
                .forEach(i -> n1().entities().of(Shelf.class).get("s" + i).swap(LARGE.length(), 0));
        pass(Duration.ofMinutes(10));
        long state = shardBytes("n1");
        IntStream.range(0, 5).forEach(i -> page("p" + i, LARGE.length()));
        pass(Duration.ofMinutes(2));
        page("next", 1);
        assertTrue(shardBytes("n1") > state + 500_000, state + " bytes became " + shardBytes("n1"));
    }

    @Test
    void budgetKeepsTheOldFailuresOfAnEarlierCluster(@TempDir Path directory) throws Exception {
        startRestored(directory, true);
        loseTheEnforcingNode();
        IntStream.range(0, 12)
                .forEach(i -> n1().jobs().of(Mailer::send).enqueue(null, "!" + LARGE, StartOptions.DEFAULT));
        sim.runFor(Duration.ofSeconds(2));
        pass(Duration.ofDays(2));
        IntStream.range(0, 30).forEach(i -> page("p" + i, LARGE.length()));
        pass(Duration.ofMinutes(2));
        page("next", 1);
        pass(Duration.ofDays(2));
        assertTrue(shardBytes("n1") > 1_200_000);
    }

    @Test
    void budgetIgnoresARemovedNodeAtAHandshake() {
        start();
        n1().node().administration().remove("n3", LIMIT);
        sim.runFor(Duration.ofSeconds(3));
        sim.crash("n2");
        sim.restart("n2");
        for (int i = 0; i < 1000; i++) {
            sim.runFor(Duration.ofMillis(1));
            assertTrue(HeapBudget.of(sim.node("n1")).bytes(HeapBudget.Share.TOPICS) > 2 << 20);
        }
    }

    @Test
    void aClusterWithEarlierDataOnlyEvictsEvenOnAReplacedNode(@TempDir Path directory) throws Exception {
        startRestored(directory, true);
        sim.crash("n1");
        sim.wipe("n1");
        sim.restart("n1");
        sim.runFor(Duration.ofSeconds(20));

        assertHistoryFitsTheSmallestHeap();
        for (int i = 0; i < 35; i++) {
            call("k" + i, 0, LARGE.length());
            topic("stalled").publish(LARGE);
            n1().collections().map("m", Integer.class, String.class).put(i, LARGE);
        }
        assertTrue(metric("n1", "muster_idempotency_budget_bytes") > 64 << 20);
    }

    @Test
    void keyedRepliesLeaveRoomForJobsAndRepetitions() throws Exception {
        keys.put("muster.shard.max-bytes", "64KiB");
        start();
        fill(500, i -> call("k" + i, 0, 96));
        runJobs(10, "mail");
        assertEquals(96, call("k0", 0, 96).length());
        assertEquals(96, call(null, 0, 96).length());
        pass(HOUR);
        assertTrueWait(() -> call("new", 0, 96));
    }

    @Test
    void repliesAndFailuresTogetherLeaveRoomForJobs() throws Exception {
        keys.put("muster.shard.max-bytes", "64KiB");
        start();
        fill(80, i -> call("k" + i, 0, 1000));
        fill(30, i -> page("f" + i, -300));
        runJobs(5, "mail");
    }

    @Test
    void aCallToASavedEntityWaitsOnlyForTheReserve() throws Exception {
        keys.put("muster.shard.max-bytes", "64KiB");
        start();
        fill(45, i -> {
            call("k" + i, 10, 2000);
            pass(Duration.ofMinutes(2));
        });
        assertTrueWait(() -> call("new", 10, 2000));
        runJobs(3, "mail");
    }

    @Test
    void savedStatesLeaveRoomForJobs() throws Exception {
        start();
        fill(40, i -> n1().entities().of(Shelf.class).get("s" + i).swap(LARGE.length(), 0));
        runJobs(5, "mail");
    }

    @Test
    void aStartWaitsForYoungResults() {
        start();
        fill(40, i -> page("p" + i, LARGE.length()));
        assertTrueWait(() -> page("new", 1));
    }

    @Test
    void aStartWaitsForFailures() {
        keys.put("muster.shard.max-bytes", "64KiB");
        start();
        fill(100, i -> {
            page("f" + i, -1000);
            pass(Duration.ofMinutes(1));
        });
        assertTrueWait(() -> page("new", -1000));
    }

    @Test
    void aStartWaitsForReceipts() {
        keys.put("muster.shard.max-bytes", "64KiB");
        start();
        fill(100, i -> {
            n1().workflows()
                    .startAll(
                            Page.class,
                            IntStream.range(0, 12).boxed().collect(Collectors.toMap(n -> i + "/" + n, n -> 1)));
            sim.runFor(Duration.ofMillis(300));
            pass(Duration.ofMinutes(2));
        });
        assertTrueWait(() -> page("new", 1));
    }

    @Test
    void theKeysOfOneGroupLeaveRoomForOthersAndTellWhenTheyExpire() {
        start();
        fill(30, i -> {
            write("n1", "k" + i);
            pass(Duration.ofMinutes(1));
        });
        assertEquals(96, call("k", 0, 96).length());
        String follower = sim.leader("default").equals("n1") ? "n2" : "n1";
        assertTrueWait(() -> write(follower, "new"));
    }

    @Test
    void aStalledTopicLeavesRoomForOthersAndTellsWhenItExpires() {
        start();
        fill(25, i -> topic("stalled").publish(LARGE));
        topic("read").consume("reader", message -> {});
        for (int i = 0; i < 10; i++) {
            topic("read").publish(LARGE);
            sim.runFor(Duration.ofSeconds(2));
        }
        assertTrue(metric("n1", "muster_topics_bytes") < 2_400_000);
        assertTrueWait(() -> topic("stalled").publish(LARGE));
    }

    @Test
    void aStoredPublicationKeepsItsKeyWhenTheHeapChanges() {
        start();
        TopicModule topics = n1().unwrap(TopicModule.class);
        StoredPublication message = topics.prepare(topic("t"), LARGE);
        fill(25, i -> topics.publish(message, "k" + i));
        long bytes = topic("t").status().bytes();
        heaps.clear();
        sim.stop("n3");
        sim.restart("n3");
        sim.runFor(Duration.ofSeconds(5));
        assertEquals(Optional.empty(), topics.publish(message, "k0"));
        assertEquals(bytes, topic("t").status().bytes());
    }
}
