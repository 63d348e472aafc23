package io.muster.service;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.WriteOptions;
import io.muster.heap.HeapBudget;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.job.JobOptions;
import io.muster.service.schedule.Schedule;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import io.muster.spi.CommandHandler;
import io.muster.status.RefusalKind;
import io.muster.testing.sim.BlockingWrites;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Accepted work writes to a group that refuses it. Jobs have no retries, and a shorter timeout than their writes. */
@Tag("slow")
class OverloadedWorkTest {
    private static final ActivityOptions BRIEF = ActivityOptions.DEFAULT.withTimeout(ofSeconds(1));
    private static final String LOAD = "muster.limits.queue=1";
    private static final String HEAP = HeapBudget.FULL_PHRASE;

    private final List<Ledger> ledgers = new ArrayList<>();
    private final List<String> begun = new ArrayList<>();
    private final List<MusterException> thrown = new ArrayList<>();
    private ServiceCluster cluster;

    /** The limit that refuses every text which begins with {@code b}, or null. */
    private String limit;

    private final class Ledger extends SlowLedger {
        private Duration delay = Duration.ZERO;

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            try {
                if (delay.isPositive()) {
                    BlockingWrites.sleep(delay);
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return super.apply(command, context);
        }

        @Override
        public String fault(byte[] command) {
            if (limit != null && command[0] == 'b') {
                throw (limit.equals(HEAP)
                                ? RefusalKind.HEAP
                                : limit.equals(LOAD) ? RefusalKind.LOAD : RefusalKind.OTHER)
                        .overload(limit, ofSeconds(1), null);
            }
            return null;
        }
    }

    interface Clerk {
        @Rpc(persisted = true)
        void book(String text);
    }

    interface Step {
        void book(String text);
    }

    record Booking(Step step) implements WorkflowCode<String, String> {
        @Override
        public String run(String text, WorkflowContext wf) {
            step.book(text);
            return text;
        }
    }

    final class Work {
        private final Services on;

        Work(Services on) {
            this.on = on;
        }

        void book(String text) {
            begun.add(text);
            try {
                SlowLedger.book(on, text);
            } catch (MusterException e) {
                thrown.add(e);
                throw e;
            }
        }

        void bookForever(String text) {
            while (true) {
                book(text);
            }
        }

        void bookTwice(String text) {
            try {
                book(text);
            } catch (OverloadedException e) {
                Thread.interrupted();
                book(text);
            }
        }

        void bookAndHang(String text) throws InterruptedException {
            book(text);
            on.node().host().sleep(ofSeconds(2));
        }

        void bookAndRest(String text) throws InterruptedException {
            book(text);
            on.node().host().sleep(ofMillis(500));
        }

        void bookWithId(String text) {
            var group = on.node().group(SlowLedger.GROUP);
            WriteOptions options = SlowLedger.OPTIONS.withCommandId(group.newCommand());
            group.call(text.getBytes(StandardCharsets.UTF_8), options);
        }

        void fanOut(Integer count) {
            List<String> ids = texts("c", count);
            on.entities().of(Clerk.class).tellAll(ids, null, id -> clerk -> clerk.book(id));
            on.jobs().of(Work::book).enqueueAll(texts("j", count));
        }
    }

    private static List<String> texts(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private void start(long seed, Map<String, String> keys) {
        Map<String, String> all = new HashMap<>(keys);
        // With placement, the cluster has a default group.
        all.putAll(Map.of("muster.shards", "2", "muster.placement.enabled", "true"));
        cluster = new ServiceCluster(seed, all, this::decorate, this::deploy, Service.values());
        cluster.sim().world().blockingWrites().allow();
        run(4);
    }

    private CommandHandler decorate(CommandHandler handler) {
        if (!handler.equals(CommandHandler.NONE)) {
            return handler;
        }
        ledgers.add(new Ledger());
        return ledgers.getLast();
    }

    private void deploy(Services on) {
        Work work = new Work(on);
        for (String method : List.of("book", "bookForever", "bookTwice", "bookAndHang", "bookAndRest", "bookWithId")) {
            on.jobs().register(work, method, JobOptions.DEFAULT.withAttempts(BRIEF));
        }
        on.jobs().register(work, "fanOut", JobOptions.DEFAULT);
        Step step = on.workflowRegistry().activities(Step.class, work::book, method -> BRIEF);
        on.workflowRegistry().register(Booking.class, WorkflowOptions.named("booking"), () -> new Booking(step));
        on.entities()
                .register(EntityType.<Clerk>builder("clerk", Clerk.class, self -> work::book)
                        .build());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Services node() {
        return cluster.on("n1");
    }

    private void run(int seconds) {
        cluster.sim().runFor(ofSeconds(seconds));
    }

    private WorkflowHandle<Void> enqueue(String text) {
        return node().jobs().enqueue(Work::book, text);
    }

    private static WorkflowState state(WorkflowHandle<?> work) {
        return work.describe().state();
    }

    private void assertBookedOnce(List<String> texts) {
        List<String> sorted = texts.stream().sorted().toList();
        assertEquals(List.of(), thrown);
        assertEquals(sorted, begun.stream().sorted().toList());
        assertEquals(sorted, ledgers.getFirst().entries.stream().sorted().toList());
    }

    private long refusals() {
        return cluster.sim().ids().stream()
                .mapToLong(id -> cluster.sim().node(id).metrics().get("muster_overload_refused_total"))
                .sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait", "refuse"})
    void overloadFailsNoJob(String whenFull) {
        start(1, Map.of("muster.limits.when-full", whenFull));
        List<WorkflowHandle<Void>> jobs = new ArrayList<>();
        for (int step = 0; step < 80; step++) {
            SlowLedger.load(cluster.on("n" + (1 + step % 3)), 8);
            if (step % 4 == 0) {
                jobs.add(enqueue("b" + step / 4));
            }
            if (step % 30 == 29) {
                String next = cluster.other(cluster.sim().leader(SlowLedger.GROUP));
                var _ = cluster.fork(next, () -> {
                    cluster.sim().node(next).administration().transfer(SlowLedger.GROUP, next, ofSeconds(9));
                    return true;
                });
            }
            cluster.sim().runFor(ofMillis(100));
        }
        run(8);
        assertTrue(refusals() > 200, () -> refusals() + " refusals");
        jobs.forEach(job -> assertEquals(WorkflowState.COMPLETED, state(job)));
        assertBookedOnce(texts("b", 20));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyKindOfWorkWaitsAndIsListed(boolean heap) {
        start(2, Map.of());
        limit = heap ? HEAP : LOAD;
        Work work = new Work(node());
        enqueue("b job");
        node().workflows().start(Booking.class, "k", "b activity");
        node().entities().of(Clerk.class).tellAll(List.of("c"), null, id -> clerk -> clerk.book("b call"));
        node().topics().durable("t", String.class).consume("c", message -> work.book(message.value()));
        Schedule once = Schedule.every(Duration.ofDays(1)).withRunAtOnce(true);
        node().schedules().register("s", once, run -> work.book("b run"));
        run(1);
        node().topics().durable("t", String.class).publish("b message");
        run(25);
        String cause = ": its write waits for " + (heap ? "free heap" : "an overloaded group");
        assertEquals(
                List.of("booking", "consumer t/c", "entity clerk", "job:Work.book", "schedule s").stream()
                        .map(subject -> subject + cause)
                        .toList(),
                stuck());

        limit = null;
        run(8);
        assertBookedOnce(List.of("b job", "b activity", "b call", "b message", "b run"));
        assertEquals(List.of(), stuck());
    }

    private List<String> stuck() {
        return node().unwrap(ProblemMonitor.class).view().problems().stream()
                .filter(problem -> problem.is(ProblemKind.STUCK_WORK))
                .map(problem -> problem.subject() + ": " + problem.cause())
                .sorted()
                .toList();
    }

    @Test
    void aLimitOnWhatIsStoredStillFailsTheJob() {
        start(3, Map.of());
        limit = "the backlog of the work that writes have started";
        WorkflowHandle<Void> job = enqueue("b1");
        run(1);
        assertEquals(WorkflowState.FAILED, state(job));
    }

    @Test
    void theTimeoutCountsAllButTheWait() {
        start(4, Map.of());
        limit = LOAD;
        WorkflowHandle<Void> looping = node().jobs().enqueue(Work::bookForever, "again");
        WorkflowHandle<Void> hanging = node().jobs().enqueue(Work::bookAndHang, "b1");
        WorkflowHandle<Void> brief = node().jobs().enqueue(Work::bookAndRest, "b2");
        run(5);
        assertEquals(List.of(WorkflowState.FAILED, WorkflowState.RUNNING), List.of(state(looping), state(hanging)));
        limit = null;
        run(4);
        assertEquals(WorkflowState.FAILED, state(hanging));
        assertEquals(WorkflowState.COMPLETED, state(brief));
    }

    @Test
    void aCancellationEndsTheWait() {
        start(5, Map.of());
        limit = LOAD;
        WorkflowHandle<Void> job = node().jobs().enqueue(Work::bookTwice, "b1");
        WorkflowHandle<String> workflow = node().workflows().start(Booking.class, "k", "b2");
        run(3);
        job.cancel();
        workflow.terminate("test");
        run(3);
        limit = null;
        run(3);
        assertEquals(WorkflowState.CANCELLED, state(job));
        assertEquals(
                List.of(Outcome.DEFINITE, Outcome.DEFINITE, Outcome.DEFINITE),
                thrown.stream().map(MusterException::outcome).toList());
        assertEquals(List.of(), ledgers.getFirst().entries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNextLeaderRunsAJobWhoseNodeStopsOrLosesTheShard(boolean stops) {
        start(6, Map.of("muster.shard.handover-timeout", "2s"));
        limit = LOAD;
        List<WorkflowHandle<Void>> jobs =
                texts("b", 8).stream().map(this::enqueue).toList();
        run(2);
        String leader = cluster.sim().node("n1").groups().stream()
                .filter(group -> group.contains("shard"))
                .map(cluster.sim()::leader)
                .filter(id -> !id.equals("n1"))
                .findFirst()
                .orElseThrow();
        if (stops) {
            cluster.sim().stop(leader);
        } else {
            cluster.sim().partition(leader);
        }
        run(8);
        assertTrue(begun.size() > 8 && thrown.size() == begun.size() - 8, begun + " " + thrown);
        limit = null;
        run(4);
        jobs.forEach(job -> assertEquals(WorkflowState.COMPLETED, state(job)));
        assertEquals(texts("b", 8), ledgers.getFirst().entries.stream().sorted().toList());
    }

    @Test
    void aWriteThatTimesOutInTheLogIsAppliedOnce() {
        start(7, Map.of());
        cluster.sim().ids().forEach(id -> SlowLedger.book(cluster.on(id), "open"));
        ledgers.forEach(ledger -> ledger.delay = ofSeconds(3));
        WorkflowHandle<Void> job = enqueue("b1");
        run(12);
        assertEquals(WorkflowState.COMPLETED, state(job));
        assertEquals(List.of("open", "open", "open", "b1"), ledgers.getFirst().entries);
    }

    @Test
    void aCallersIdOutlastsALongWait() {
        start(8, Map.of());
        limit = LOAD;
        WorkflowHandle<Void> job = node().jobs().enqueue(Work::bookWithId, "b1");
        // A session keeps its last 64 ids in any case.
        for (int i = 0; i < 80; i++) {
            run(1);
            cluster.sim().ids().forEach(id -> SlowLedger.book(cluster.on(id), "other"));
        }
        limit = null;
        run(3);
        assertEquals(WorkflowState.COMPLETED, state(job));
    }

    @Test
    void bulkCallsOfAJobWaitToo() {
        start(9, Map.of("muster.limits.queue", "4", "muster.limits.when-full", "refuse"));
        WorkflowHandle<Void> job = node().jobs().enqueue(Work::fanOut, 20);
        for (int step = 0; step < 30; step++) {
            cluster.sim().ids().forEach(id -> SlowLedger.load(cluster.on(id), 8));
            cluster.sim().runFor(ofMillis(100));
        }
        run(20);
        assertEquals(WorkflowState.COMPLETED, state(job));
        List<String> all = new ArrayList<>(texts("c", 20));
        all.addAll(texts("j", 20));
        assertBookedOnce(all);
    }

    @Test
    void aConsumerReleasesItsHandledMessagesWhileItWaits() {
        start(10, Map.of());
        limit = HEAP;
        var topic = node().topics().durable("t", String.class);
        Work work = new Work(node());
        topic.consume("c", message -> work.book(message.value()));
        run(1);
        topic.publishAll(List.of("a1", "a2", "b3", "a4"));
        run(3);
        assertEquals(2, topic.status().consumers().getFirst().lag());
        limit = null;
        run(3);
        assertEquals(0, topic.status().consumers().getFirst().lag());
        assertBookedOnce(List.of("a1", "a2", "b3", "a4"));
    }

    @Test
    @Tag("deep")
    void aWriteWaitsForFreeHeapWithoutALimit() {
        start(11, Map.of());
        limit = HEAP;
        List<WorkflowHandle<Void>> jobs =
                texts("b", 8).stream().map(this::enqueue).toList();
        run(620);
        assertEquals(List.of(), thrown);
        assertTrue(jobs.stream().noneMatch(job -> state(job).closed()));
    }
}
