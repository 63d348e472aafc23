package io.muster.service.job;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

@Tag("slow")
class FullShardJobsTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration HOUR = Duration.ofHours(1);

    private ServiceCluster cluster;

    static final class Mailer {
        void send(String text) {}
    }

    /** Returns as many characters as its input says. */
    record Page() implements WorkflowCode<Integer, String> {
        @Override
        public String run(Integer size, WorkflowContext wf) {
            return "x".repeat(size);
        }
    }

    record Book() implements WorkflowCode<Integer, Integer> {
        @Override
        public Integer run(Integer pages, WorkflowContext wf) {
            return IntStream.range(0, pages)
                    .map(page -> wf.child(Page.class, 8000).join().length())
                    .sum();
        }
    }

    record Broken() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            throw new WorkflowFailure("broken");
        }
    }

    record Caller() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            return wf.child(Broken.class, input).join();
        }
    }

    /** Ends as soon as it has answered. */
    record Quote() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            wf.receiveRequest("price", String.class).answer("12");
            wf.publish("stage", "quoted");
            return "x".repeat(30_000);
        }
    }

    interface Cart {
        @Rpc(persisted = true)
        int add(String item);
    }

    private JobOptions jobs = JobOptions.DEFAULT;

    private void open(String whenFull) {
        open("muster.workflow.when-full", whenFull);
    }

    private void open(String key, String value) {
        Map<String, String> properties = Map.of("muster.shards", "1", "muster.shard.max-bytes", "64KiB", key, value);
        cluster = new ServiceCluster(1, properties, this::deploy, Service.WORKFLOWS, Service.ENTITIES);
        pass(Duration.ofSeconds(4));
    }

    private void deploy(Services services) {
        services.jobs().register(new Mailer(), "send", jobs, HOUR.multipliedBy(3));
        var registry = services.workflowRegistry();
        registry.register(Page.class, WorkflowOptions.named("page"), HOUR, Page::new);
        registry.register(Book.class, WorkflowOptions.named("book"), Duration.ofDays(2), Book::new);
        registry.register(Broken.class, WorkflowOptions.named("broken"), Broken::new);
        registry.register(Caller.class, WorkflowOptions.named("caller"), Caller::new);
        registry.register(Quote.class, WorkflowOptions.named("quote"), Quote::new);
        services.entities()
                .register(EntityType.<Cart>builder("cart", Cart.class, self -> String::length)
                        .build());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Services services() {
        return cluster.on("n1");
    }

    private void pass(Duration time) {
        cluster.sim().jump(time);
        cluster.sim().runFor(Duration.ofSeconds(3));
    }

    private JobType<String> job() {
        return services().jobs().of(Mailer::send);
    }

    private WorkflowHandle<String> page(String key) throws Exception {
        WorkflowHandle<String> page = services().workflows().start(Page.class, key, 8000);
        page.await(LIMIT);
        return page;
    }

    /** Completes pages until the results of the last minute fill the shard. */
    private void fill(String prefix) {
        assertThrows(OverloadedException.class, () -> {
            for (int i = 0; i < 20; i++) {
                page(prefix + i);
            }
        });
    }

    private static void assertCode(String code, Executable call) {
        assertEquals(code, assertThrows(ServiceException.class, call).code());
    }

    @Test
    void callersOfEvictedWorkGetAnErrorAndNoSecondRun() throws Exception {
        open("evict");
        WorkflowHandle<Void> unkeyed = job().enqueue(null, "a", StartOptions.DEFAULT);
        String inBulk = job().enqueueAll(List.of("b"), text -> null, text -> StartOptions.DEFAULT)
                .getFirst()
                .key();
        WorkflowHandle<String> first = page("first");
        fill("a");
        pass(Duration.ofMinutes(2));
        fill("b");

        assertCode("MUSTER-0880", () -> unkeyed.join(LIMIT));
        assertCode("MUSTER-0880", job().handle(inBulk)::poll);
        assertEquals(first.runId(), page("first").runId());
        assertEquals(WorkflowState.COMPLETED, first.describe().state());
        List.<Executable>of(
                        () -> first.join(LIMIT),
                        first::poll,
                        first::history,
                        first::details,
                        first::retry,
                        first::restart)
                .forEach(call -> assertCode("MUSTER-0987", call));
        assertCode("MUSTER-0881", () -> services().workflows().start(Page.class, "first", 1));
        assertCode("MUSTER-0882", () -> first.signal("go", ""));

        pass(HOUR);
        assertTrue(page("first").created());
    }

    @Test
    void aRepeatedSignalWithStartFindsItsEvictedRun() throws Exception {
        open("evict");
        var workflows = services().workflows();
        var first = workflows.signalWithStart(Page.class, "k", 8000, "go", "", "once", StartOptions.DEFAULT);
        fill("a");
        pass(Duration.ofMinutes(2));
        fill("b");

        assertCode("MUSTER-0987", first::poll);
        assertEquals(
                first.runId(),
                workflows
                        .signalWithStart(Page.class, "k", 8000, "go", "", "once", StartOptions.DEFAULT)
                        .runId());
        assertCode("MUSTER-0882", () -> first.signal("go", "", "twice"));
    }

    @Test
    void answersAndPublishedValuesStayAsLongAsTheResult() throws Exception {
        open("evict");
        WorkflowHandle<String> quote = services().workflows().start(Quote.class, "q", "");
        fill("a");

        assertEquals("12", quote.request("price", "", String.class, "once", LIMIT));
        quote.await(LIMIT);
        assertCode("MUSTER-0987", quote::history);
        assertEquals("12", quote.request("price", "", String.class, "once", LIMIT));
        assertEquals(Optional.of("quoted"), quote.published("stage", String.class));

        pass(Duration.ofMinutes(2));
        fill("b");
        assertCode("MUSTER-0987", () -> quote.published("stage", String.class));
    }

    @Test
    void repairsDoNotMoveAWholeStoreToTheHeap() throws Exception {
        open("muster.workflow.store-max-bytes", "1MiB");
        List<WorkflowHandle<String>> ended = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            ended.add(services().workflows().start(Quote.class, "q" + i, "x".repeat(30_000)));
            ended.getLast().terminate("stopped");
        }
        WorkflowHandle<String> failed = services().workflows().start(Broken.class, "f", "");
        failed.await(LIMIT);

        ended.subList(0, 5).forEach(WorkflowHandle::restart);
        pass(Duration.ZERO);
        assertThrows(OverloadedException.class, ended.getLast()::restart);
        assertThrows(OverloadedException.class, failed::retry);

        ended.getFirst().terminate("stopped");
        assertDoesNotThrow(() -> failed.retry());
        assertDoesNotThrow(ended.getLast()::restart);
    }

    @Test
    void entitiesAndSchedulesTakeTheRoomOfFinishedWork() {
        open("evict");
        fill("a");
        String large = "x".repeat(20_000);
        Cart cart = services().entities().of(Cart.class).get("a");
        Executable schedule = () ->
                services().storedSchedules().put("s", StoredSchedule.every(HOUR), job(), large, StartOptions.DEFAULT);
        assertThrows(OverloadedException.class, () -> cart.add(large));
        assertThrows(OverloadedException.class, schedule);

        pass(Duration.ofMinutes(2));
        assertEquals(large.length(), cart.add(large));
        assertDoesNotThrow(schedule);
        assertTrue(services().sharding().status().getFirst().bytes() < 64 << 10);
        assertThrows(
                OverloadedException.class,
                () -> services()
                        .storedSchedules()
                        .put("s", StoredSchedule.every(HOUR), job(), large.repeat(4), StartOptions.DEFAULT));
    }

    @Test
    void aShardThatRefusesKeepsEveryResult() throws Exception {
        open("refuse");
        fill("a");
        pass(Duration.ofMinutes(2));

        assertThrows(OverloadedException.class, () -> page("b"));
        assertEquals(8000, page("a0").join(LIMIT).length());
    }

    @Test
    void aKeyWindowOutlastsTheRetention() {
        jobs = jobs.withRetention(HOUR);
        open("evict");
        job().enqueue("k", "a", StartOptions.DEFAULT);
        pass(Duration.ZERO);
        pass(HOUR.multipliedBy(2));
        assertFalse(job().enqueue("k", "a", StartOptions.DEFAULT).created());
        pass(HOUR);
        assertTrue(job().enqueue("k", "a", StartOptions.DEFAULT).created());
        assertThrows(
                IllegalArgumentException.class,
                () -> services()
                        .jobs()
                        .register(new Mailer(), "send", JobOptions.DEFAULT.withName("other"), Duration.ZERO));
    }

    @Test
    void aLongWindowNeedsNoMemberThatIsLate() {
        cluster =
                new ServiceCluster(1, Map.of("muster.shards", "1"), this::deploy, Service.WORKFLOWS, Service.ENTITIES);
        cluster.sim().crash("n3");
        pass(Duration.ZERO);

        assertTrue(services().workflows().start(Book.class, "long", 0).created());
        assertTrue(services().workflows().start(Page.class, "short", 1).created());
    }

    @Test
    void aTypeThatAlwaysFailsIsRefusedWithTheRemedyAndTheOthersGoOn() throws Exception {
        open("evict");
        String input = "x".repeat(3000);
        List<WorkflowHandle<String>> failed = new ArrayList<>();
        String refusal = assertThrows(OverloadedException.class, () -> {
                    for (int i = 0; i < 30; i++) {
                        failed.add(services().workflows().start(Broken.class, "k" + i, input));
                        failed.getLast().await(LIMIT);
                    }
                })
                .getMessage();
        assertTrue(refusal.contains("MUSTER-0988 'broken'") && refusal.contains("retry or delete"), refusal);
        assertThrows(
                OverloadedException.class, () -> services().workflows().startAll(Broken.class, Map.of("bulk", input)));

        job().enqueue(null, "other", StartOptions.DEFAULT).join(LIMIT);
        assertFalse(services().workflows().start(Broken.class, "k0", input).created());
        failed.getFirst().retry();
        WorkflowHandle<String> caller = services().workflows().start(Caller.class, "c", input);
        pass(Duration.ZERO);
        assertTrue(
                caller.describe().waitingFor().contains("MUSTER-0988"),
                caller.describe().toString());

        failed.forEach(WorkflowHandle::delete);
        assertTrue(caller.await(LIMIT).failure().contains("broken"));
    }

    @Test
    void aParentGetsTheResultsOfChildrenThatWaitForRoom() throws Exception {
        open("evict");
        WorkflowHandle<Integer> book = services().workflows().start(Book.class, "b", 6);
        pass(Duration.ZERO);
        assertTrue(
                book.describe().waitingFor().contains("room in muster-shard-0"),
                book.describe().toString());

        for (int minutes = 0; minutes < 3; minutes++) {
            pass(Duration.ofMinutes(1));
        }
        assertEquals(6 * 8000, book.join(LIMIT));
    }
}
