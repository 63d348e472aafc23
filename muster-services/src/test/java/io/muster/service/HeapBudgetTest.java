package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.AlreadyAppliedException;
import io.muster.ApplyContext;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.OverloadedException;
import io.muster.StateMachine;
import io.muster.WriteOptions;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.config.ClientIds;
import io.muster.internal.NodeInternals;
import io.muster.scope.OwnKeys;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.job.JobOptions;
import io.muster.service.management.internal.Probes;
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
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The default limits in small heaps. In 16 MiB, eviction begins at 6.4 MiB of data, and refusals at 8 MiB. */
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
    private boolean withClient;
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

    record Report() implements WorkflowCode<Integer, String> {
        @Override
        public String run(Integer number, WorkflowContext wf) {
            return LARGE;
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
                .nodes(withClient ? 4 : 3)
                .founders(3)
                .properties(id -> id.equals("n4")
                        ? Map.of("muster.role", "client")
                        : heaps.containsKey(id) ? Map.of(HEAP, heaps.get(id)) : Map.of())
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
                .beforeStop(node -> services.get(ClientIds.nameOf(node.id())).close());
        keys.forEach(builder::property);
        sim = builder.start();
        sim.runFor(Duration.ofSeconds(5));
    }

    private void deploy(MusterNode node) {
        Services on = services.get(ClientIds.nameOf(node.id()));
        on.attach(node);
        on.jobs().register(new Mailer(), "send", JobOptions.DEFAULT);
        on.workflowRegistry().register(Page.class, WorkflowOptions.named("page"), Page::new);
        on.workflowRegistry()
                .register(
                        Report.class, WorkflowOptions.named("report").withRetention(Duration.ofDays(30)), Report::new);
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

    /** Adds data until it is refused. The pauses slow the growth to a third of the heap in a second. */
    private void fill(int max, IntConsumer add) {
        assertThrows(
                OverloadedException.class,
                () -> IntStream.range(0, max).forEach(i -> {
                    add.accept(i);
                    sim.runFor(Duration.ofMillis(20));
                }));
    }

    /** Requires a call to be refused until shortly before the time that its refusal names, and to pass at that time. */
    private void assertTrueWait(Executable call) {
        Duration wait =
                assertThrows(OverloadedException.class, call).retryAfter().orElseThrow();
        Duration margin = Duration.ofSeconds(15);
        assertTrue(wait.compareTo(margin.multipliedBy(2)) > 0, wait::toString);
        // The refusal opens the spare session, whose entry must not be stamped after the jump.
        sim.runFor(Duration.ofSeconds(1));
        pass(wait.minus(margin).minusSeconds(1));
        assertThrows(OverloadedException.class, call);
        sim.runFor(margin);
        assertDoesNotThrow(call);
    }

    private void assertHistoryFitsTheSmallestHeap() throws Exception {
        runJobs(100, LARGE);
        sim.runFor(Duration.ofSeconds(2));
        assertTrue(shardBytes("n1") > 6_300_000 && shardBytes("n1") < 6_720_000, shardBytes("n1") + " bytes");
        sim.ids().forEach(id -> assertEquals(shardBytes("n1"), shardBytes(id)));
    }

    @Test
    void historyIsEvictedForTheSmallestHeap() throws Exception {
        start();
        assertHistoryFitsTheSmallestHeap();
        assertEquals(metric("n3", "muster_shard_max_bytes"), metric("n1", "muster_shard_max_bytes"));
        assertEquals(9, metric("n1", "muster_shard_level{group=\"muster-shard-0\"}"));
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
        // Its last report counts for ten seconds.
        sim.runFor(Duration.ofSeconds(13));
        assertEquals(before, metric("n1", "muster_shard_max_bytes"));
    }

    @Test
    void aLimitThatIsSetStillEndsAtTheHeap() {
        keys.put("muster.collections.max-bytes", "1GiB");
        start();
        fill(90, i -> put(i, 1));
    }

    @Test
    void aBurstWaitsForTheMeasurement() {
        start();
        assertThrows(OverloadedException.class, () -> put(0, 200));
        assertTrue(metric("n3", "muster_heap_used_bytes") < 15 << 20);
    }

    @Test
    void oneKindMayTakeTheWholeBudget() throws Exception {
        start();
        runJobs(40, LARGE);
        sim.runFor(Duration.ofSeconds(2));
        put(0, 78);
        fill(10, i -> put(78 + i, 1));
        sim.runFor(Duration.ofSeconds(2));
        assertTrue(shardBytes("n1") < 200_000, "the history has given way");
        assertEquals(List.of("heap"), problems("MUSTER-0879"));
        runJobs(3, "mail");
    }

    @Test
    void aClientFollowsTheBudgetOfTheMembers() {
        withClient = true;
        start();
        sim.restart("n4");
        put(0, 50);
        sim.runFor(Duration.ofSeconds(3));
        Services client = services.get("n4");
        fill(40, i -> client.topics().durable("t", String.class).publish(LARGE));
        assertTrue(topic("t").status().nextOffset() > 30);
        fill(2, i -> client.collections().map("m", Integer.class, String.class).put(-i - 1, LARGE));
        fill(25, i -> {
            client.jobs().of(Mailer::send).enqueue(null, LARGE, StartOptions.DEFAULT.withDelay(HOUR));
            sim.runFor(Duration.ofSeconds(1));
        });
    }

    private void put(int first, int count) {
        IntStream.range(first, first + count)
                .forEach(i ->
                        n1().collections().map("m", Integer.class, String.class).put(i, LARGE));
    }

    private List<String> problems(String code) {
        sim.runFor(Duration.ofSeconds(15));
        return n1().unwrap(ProblemMonitor.class).view().problems().stream()
                .filter(problem -> problem.cause().contains(code))
                .map(Problem::subject)
                .toList();
    }

    private void report(int count) {
        IntStream.range(0, count).forEach(i -> n1().workflows().start(Report.class, "r" + i, i));
        sim.runFor(Duration.ofSeconds(1));
        pass(Duration.ofMinutes(2));
    }

    private long reports() {
        return n1().workflows().counts().stream()
                .filter(count -> count.type().equals("report"))
                .mapToLong(count -> count.count())
                .sum();
    }

    /** Publishes large messages, which a consumer handles. */
    private void stream(String name, int count) {
        topic(name).consume("reader", message -> {});
        sim.runFor(Duration.ofSeconds(1));
        for (int i = 0; i < count; i++) {
            topic(name).publish(LARGE);
            sim.runFor(Duration.ofMillis(50));
        }
        sim.runFor(Duration.ofSeconds(2));
    }

    private void keepForAYear(String name) {
        topic(name).retain(new Retention(Duration.ofDays(365), 32 << 20, Retention.Policy.REFUSE));
    }

    @Test
    void theLargestHolderOfDefaultRetentionsGivesWay() throws Exception {
        start();
        report(30);
        keepForAYear("payments");
        stream("payments", 20);
        stream("small", 5);
        stream("clicks", 60);
        runJobs(40, LARGE);
        sim.runFor(Duration.ofSeconds(2));

        assertEquals(30, reports());
        assertEquals(0, topic("payments").status().firstOffset());
        assertEquals(0, topic("small").status().firstOffset());
        assertTrue(NodeInternals.of(sim.node("n1")).heap().counted() < 6_720_000);
        sim.converge();
    }

    @Test
    void aFullHeapCutsNoRetentionThatIsSet() {
        start();
        report(40);
        keepForAYear("payments");
        stream("payments", 30);
        fill(25, i -> put(i, 1));
        fill(3, i -> stream("payments", 1));
        assertEquals(List.of("heap"), problems("MUSTER-0879"));
        assertEquals(40, reports());
        assertEquals(0, topic("payments").status().firstOffset());
    }

    @Test
    void aFullShardCutsNoRetentionThatIsSet() {
        keys.put("muster.shard.max-bytes", "1MiB");
        start();
        AtomicInteger started = new AtomicInteger();
        fill(15, i -> {
            n1().workflows().start(Report.class, "r" + i, i);
            started.incrementAndGet();
            sim.runFor(Duration.ofSeconds(1));
            pass(Duration.ofMinutes(2));
        });
        assertEquals(started.get(), reports());
    }

    @Test
    void theLimitOfAllTopicsCutsNoRetentionThatIsSet() {
        keys.put("muster.topics.max-bytes", "2MiB");
        start();
        keepForAYear("payments");
        stream("payments", 15);
        stream("clicks", 30);
        fill(20, i -> stream("payments", 1));
        assertEquals(0, topic("payments").status().firstOffset());
    }

    @Test
    void aFullShardEvictsDefaultRetentionsFirst() {
        keys.put("muster.shard.max-bytes", "1MiB");
        start();
        report(5);
        for (int i = 0; i < 10; i++) {
            page("p" + i, LARGE.length());
            pass(Duration.ofMinutes(2));
        }
        assertEquals(5, reports());
    }

    @Test
    void aBusyTopicEmptiesNoOtherAtTheFixedLimit() {
        keys.put("muster.topics.max-bytes", "2MiB");
        start();
        stream("small", 3);
        stream("clicks", 30);
        assertEquals(0, topic("small").status().firstOffset());
        assertTrue(metric("n1", "muster_topics_bytes") <= 2 << 20);
    }

    private void restart(String node, String heap) {
        heaps.put(node, heap);
        sim.stop(node);
        sim.restart(node);
        sim.runFor(Duration.ofSeconds(5));
    }

    @Test
    void aSmallerHeapAndARestoreKeepWhatIsStoredAndFits(@TempDir Path directory) throws Exception {
        heaps.clear();
        start();
        report(70);
        sim.ids().forEach(id -> restart(id, "16MiB"));
        assertEquals(70, reports());
        assertEquals(Optional.empty(), Probes.unready(n1()));

        Path backup = directory.resolve("backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            n1().backup(out, LIMIT);
        }
        sim.restore(backup);
        sim.ids().stream().filter(id -> !sim.isRunning(id)).forEach(sim::restart);
        sim.runFor(Duration.ofSeconds(20));
        assertEquals(70, reports());
        fill(25, i -> put(i, 1));
        assertEquals(70, reports());
    }

    @Test
    void aNodeThatIsTooSmallStaysUnreadyAndEvictsNothing() {
        heaps.clear();
        start();
        report(140);
        restart("n3", "16MiB");
        put(0, 30);
        assertTrue(Probes.unready(services.get("n3")).orElseThrow().startsWith("MUSTER-0995"));
        assertEquals(Optional.empty(), Probes.unready(n1()));

        restart("n3", "64MiB");
        assertEquals(Optional.empty(), Probes.unready(services.get("n3")));
        assertEquals(140, reports());
    }

    @Test
    void aConsumerGetsRoomThatItsBacklogHasTaken() {
        start();
        put(0, 30);
        fill(60, i -> topic("orders").publish(LARGE));
        fill(3, i -> put(-i - 1, 1));
        topic("orders").consume("reader", message -> put(30 + (int) message.offset(), 1));
        sim.runFor(Duration.ofSeconds(60));
        assertEquals(0, topic("orders").status().consumers().getFirst().lag());
    }

    @Test
    void aConsumerCanPublishToItsOwnFullTopic() {
        start();
        topic("t").retain(new Retention(HOUR, 1 << 20, Retention.Policy.REFUSE));
        fill(20, i -> topic("t").publish(LARGE));
        topic("t").consume("reader", message -> {
            if (message.offset() < 10) {
                topic("t").publish(LARGE);
            }
        });
        sim.runFor(Duration.ofSeconds(10));
        assertEquals(20, topic("t").status().consumers().getFirst().offset());
    }

    private DurableTopic<String> trimmed(String name) {
        topic(name).retain(new Retention(HOUR, 32 << 20, Retention.Policy.TRIM));
        return topic(name);
    }

    @Test
    void aFullHeapTrimsNoTopic() {
        start();
        AtomicBoolean down = new AtomicBoolean(true);
        trimmed("t").consume("reader", message -> {
            if (down.get()) {
                throw new IllegalStateException("down");
            }
        });
        sim.runFor(Duration.ofSeconds(2));
        fill(90, i -> topic("t").publish(LARGE));
        TopicModule topics = n1().unwrap(TopicModule.class);
        fill(3, i -> topics.publish(topics.prepare(topic("t"), LARGE), "k" + i));
        fill(5, i -> topic("other").publish(LARGE));
        sim.runFor(Duration.ofSeconds(2));
        assertEquals(0, topic("t").status().firstOffset());

        down.set(false);
        sim.runFor(Duration.ofSeconds(20));
        assertEquals(0, topic("t").status().firstOffset());
        topic("t").retain(new Retention(HOUR, 1 << 20, Retention.Policy.TRIM));
        topic("t").publish(LARGE);
        assertTrue(topic("t").status().firstOffset() > 0);
    }

    @Test
    void aClientSoonLearnsThatTheHeapHasFilled() {
        withClient = true;
        heaps.put("n3", "64MiB");
        start();
        sim.restart("n4");
        topic("t").retain(new Retention(HOUR, 30 << 20, Retention.Policy.TRIM));
        IntStream.range(0, 30).forEach(i -> topic("t").publish(LARGE));
        put(0, 100);
        sim.runFor(Duration.ofSeconds(5));
        DurableTopic<String> remote = services.get("n4").topics().durable("t", String.class);
        remote.publish(LARGE);

        fill(250, i -> put(100 + i, 1));

        fill(5, i -> remote.publish(LARGE));
    }

    @Test
    void aTopicAtItsOwnRetentionGoesOnInAFullHeap() {
        start();
        // The topics may always have 2 MiB, so the ring must be larger.
        topic("ring").retain(new Retention(HOUR, 3 << 20, Retention.Policy.TRIM));
        IntStream.range(0, 33).forEach(i -> topic("ring").publish(LARGE));
        fill(90, i -> put(i, 1));
        sim.ids().forEach(id -> sim.holdHeap(id, () -> 500_000));
        sim.runFor(Duration.ofSeconds(5));
        IntStream.range(0, 100).forEach(i -> topic("ring").publish("x".repeat(1000)));
        assertTrue(topic("ring").status().firstOffset() > 2);
    }

    @Test
    void aMemberThatIsFullerThanTheOthersIsListed() {
        heaps.putAll(Map.of("n1", "16MiB", "n2", "16MiB"));
        start();
        put(0, 10);
        sim.holdHeap("n2", () -> 9_500_000);
        sim.runFor(Duration.ofSeconds(30));
        assertEquals(List.of("heap"), problems("this node's heap is full"));
        put(10, 3);
    }

    @Test
    void equalFailuresShareTheirTexts() {
        start();
        IntStream.range(0, 20).forEach(i -> page("f" + i, -900));
        long before = shardBytes("n1");
        page("last", -900);
        assertTrue(shardBytes("n1") - before < 1200, shardBytes("n1") - before + " bytes");

        sim.node("n1").administration().compact("muster-shard-0", LIMIT);
        restart("n1", "16MiB");
        IntStream.range(0, 20)
                .forEach(i -> n1().workflows().handle(Page.class, "f" + i).delete());
        assertTrue(
                n1().workflows().handle(Page.class, "last").describe().failure().contains("x".repeat(900)));
        n1().workflows().handle(Page.class, "last").delete();
        sim.converge();
        assertEquals(0, shardBytes("n1"));
    }

    @Test
    void budgetIgnoresARemovedNodeAtAHandshake() {
        start();
        put(0, 50);
        assertEquals(16 << 20, metric("n1", "muster_heap_max_bytes"));
        n1().node().administration().remove("n3", LIMIT);
        sim.runFor(Duration.ofSeconds(3));
        sim.crash("n2");
        sim.restart("n2");
        for (int i = 0; i < 1000; i++) {
            sim.runFor(Duration.ofMillis(1));
            assertTrue(metric("n1", "muster_heap_max_bytes") > 16 << 20);
        }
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
        fill(100, i -> n1().entities().of(Shelf.class).get("s" + i).swap(LARGE.length(), 0));
        runJobs(5, "mail");
    }

    @Test
    void aStartWaitsForYoungResults() {
        start();
        fill(100, i -> page("p" + i, LARGE.length()));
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
        keys.put("muster.idempotency.max-bytes", "1MiB");
        start();
        fill(30, i -> {
            // One of Muster's own keys never shrinks.
            WriteOptions options = WriteOptions.of(LIMIT).withIdempotencyKey("k" + i);
            OwnKeys.use(() -> sim.node("n1").group("default").writeAll(List.of(LARGE), options));
            pass(Duration.ofMinutes(1));
        });
        assertEquals(96, call("k", 0, 96).length());
        String follower = sim.leader("default").equals("n1") ? "n2" : "n1";
        assertTrueWait(() -> write(follower, "new"));
    }

    @Test
    void recentResultsTellWhenTheyShrink() {
        keys.put("muster.idempotency.max-bytes", "1MiB");
        start();
        fill(30, i -> {
            write("n1", "k" + i);
            pass(Duration.ofSeconds(18));
        });
        String follower = sim.leader("default").equals("n1") ? "n2" : "n1";
        assertTrueWait(() -> write(follower, "new"));
        assertThrows(AlreadyAppliedException.class, () -> write(follower, "k0"));
    }

    @Test
    void aStalledTopicLeavesRoomForOthersAndTellsWhenItExpires() {
        start();
        fill(90, i -> topic("stalled").publish(LARGE));
        topic("read").consume("reader", message -> {});
        for (int i = 0; i < 10; i++) {
            topic("read").publish(LARGE);
            sim.runFor(Duration.ofSeconds(2));
        }
        assertTrue(metric("n1", "muster_topics_bytes") < 8_700_000);
        assertTrueWait(() -> topic("stalled").publish(LARGE));
    }

    @Test
    void aStoredPublicationKeepsItsKeyWhenTheHeapChanges() {
        start();
        TopicModule topics = n1().unwrap(TopicModule.class);
        StoredPublication message = topics.prepare(topic("t"), LARGE);
        fill(90, i -> topics.publish(message, "k" + i));
        long bytes = topic("t").status().bytes();
        heaps.clear();
        sim.stop("n3");
        sim.restart("n3");
        sim.runFor(Duration.ofSeconds(5));
        assertEquals(Optional.empty(), topics.publish(message, "k0"));
        assertEquals(bytes, topic("t").status().bytes());
    }
}
