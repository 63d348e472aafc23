package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.job.JobOptions;
import io.muster.service.job.Overlap;
import io.muster.service.job.StoredSchedule;
import io.muster.service.lock.Held;
import io.muster.service.lock.internal.LockService;
import io.muster.service.queue.QueueLimits;
import io.muster.service.schedule.NextRun;
import io.muster.service.schedule.Schedule;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Work is stuck exactly if it is due and nothing of its kind succeeds. */
@Tag("slow")
class StuckWorkTest extends WorkFixture {
    private StartOptions queue(String name) {
        node().queues().setLimits(name, QueueLimits.NONE.withConcurrency(1));
        return StartOptions.DEFAULT.withQueue(name);
    }

    private void twoOrders(String how, StartOptions options) {
        List.of("a", "b").forEach(key -> node().workflows().start(Order.class, options.queue() + key, how, options));
    }

    private void assertStuck(int seconds, String... expected) {
        run(seconds);
        assertEquals(List.of(expected), listed(ProblemKind.STUCK_WORK));
    }

    @Test
    void aPartnerWhoseCallsTimeOutIsListedWithoutAGapUntilOneSucceeds() {
        start(8);
        StartOptions options = queue("partner");
        for (int i = 0; i < 10; i++) {
            node().jobs().of(Work::export).enqueue("k" + i, -30, options);
        }
        run(60);
        for (int i = 0; i < 8; i++) {
            assertStuck(5, "job:export: activity 'job:export' keeps failing: java.net.SocketTimeoutException");
        }
        node().jobs().of(Work::export).enqueue(0);
        assertStuck(3);
    }

    @Test
    void queuesAndSchedulesNameTheirWaitingHolders() {
        start(8);
        twoOrders("large", queue("orders"));
        node().queues().setLimits("tenants", QueueLimits.NONE.withKeyConcurrency(1));
        twoOrders("child large", StartOptions.DEFAULT.withQueue("tenants").withQueueKey("acme"));
        node().storedSchedules()
                .put(
                        "audit",
                        StoredSchedule.every(Duration.ofSeconds(5)).withOverlap(Overlap.SKIP),
                        Order.class,
                        "large",
                        StartOptions.DEFAULT);
        assertStuck(35);
        assertStuck(
                35,
                "queue orders: it is held by order, which waits for signal 'approval'",
                "queue tenants: it is held by order, which waits for child 'order'",
                "stored schedule audit: it is held by order, which waits for signal 'approval'");

        List.of("orders", "tenants").forEach(node().queues()::pause);
        node().storedSchedules().pause("audit");
        assertStuck(8);
    }

    @Test
    void workThatIsLongPausedOrAtItsRateOrWhoseKindSucceedsIsNotListed() {
        start(8);
        twoOrders("child busy", queue("orders"));
        StartOptions exports = queue("exports");
        for (int i = 0; i < 3; i++) {
            node().jobs().of(Work::export).enqueue("k" + i, 600, exports);
            node().jobs().of(Work::limited).enqueue(i);
        }
        StartOptions paused = queue("paused");
        node().queues().pause("paused");
        node().storedSchedules()
                .put("audit", StoredSchedule.every(Duration.ofSeconds(5)), Order.class, "large", paused);
        node().schedules()
                .register(
                        "sweep",
                        Schedule.every(Duration.ofSeconds(5)).withNextRun(NextRun.FROM_END),
                        sweep -> new Work(node()).call(200));
        List.of("n1", "n2").forEach(id -> cluster.on(id).locks().campaign("chair", held -> {}));
        List.of(-1, 200).forEach(node().jobs().of(Work::retried)::enqueue);
        for (int i = 0; i < 8; i++) {
            node().jobs().of(Work::retried).enqueue(0);
            assertStuck(10);
        }
    }

    @Test
    void aLostRunIsListedUntilTheNextGoodOne() {
        start(8);
        Schedule daily = Schedule.every(Duration.ofDays(1)).withRunAtOnce(true).withRerun(false);
        for (String id : List.of("n2", "n3")) {
            cluster.on(id).schedules().register("billing", daily, run -> {
                cluster.on(id).node().host().sleep(Duration.ofSeconds(run.triggered() ? 1 : 30));
            });
        }
        run(5);
        String holder =
                node().schedules().list().getFirst().holder().orElseThrow().node();
        cluster.sim().crash(holder);
        cluster.sim().restart(holder);
        assertStuck(55, "schedule billing: its last run was lost: its node failed or lost its lease");

        node().schedules().trigger("billing");
        assertStuck(8);
    }

    @Test
    void aRunThatHangsIsListedEvenIfTheNextCountsFromItsEnd() {
        start(8);
        Schedule fromEnd = Schedule.every(Duration.ofSeconds(5)).withNextRun(NextRun.FROM_END);
        node().schedules().register("sweep", fromEnd, run -> run.sleep(Duration.ofDays(1)));
        assertStuck(660, "schedule sweep: a run does not end, and the next is due");
    }

    private void store(int seconds) {
        StoredSchedule rarely = StoredSchedule.every(Duration.ofSeconds(70));
        node().storedSchedules().put("audit", rarely, node().jobs().of(Work::call), seconds, StartOptions.DEFAULT);
    }

    @Test
    void aStoredScheduleWhoseLastRunHasFailedIsListedUntilTheNextGoodOne() {
        start(8);
        store(-1);
        run(130);
        List<String> listed = listed(ProblemKind.STUCK_WORK);
        assertEquals(1, listed.size());
        assertTrue(listed.getFirst().startsWith("stored schedule audit: its last run has failed"), listed::toString);

        store(20);
        assertStuck(20, listed.getFirst());
        assertStuck(20);
    }

    @Test
    void aStoredScheduleWhoseRunHangsIsListed() {
        start(8);
        store(250);
        run(130);
        assertTrue(listed(ProblemKind.STUCK_WORK).toString().contains("job:call"), problems()::toString);
    }

    @Test
    void aStoredScheduleWhoseJobABuildHasRemovedIsNotCritical() {
        start(8);
        JobOptions options = JobOptions.DEFAULT.withName("report");
        node().jobs().register(new Report(new Work(node())), "print", options);
        var job = node().jobs().of(Report::print);
        node().storedSchedules().put("old", StoredSchedule.every(Duration.ofSeconds(20)), job, 0, StartOptions.DEFAULT);
        cluster.sim().restart("n1");
        run(110);
        assertEquals(1, listed(ProblemKind.STRANDED_WORK).size(), problems()::toString);
        assertEquals(List.of(), problems().stream().filter(Problem::critical).toList());
    }

    @Test
    void aScheduleThatNoNodeDeclaresIsNotCritical() throws Exception {
        start(8);
        AutoCloseable registration = node().schedules().register("old", Schedule.every(Duration.ofDays(1)), run -> {});
        run(5);
        registration.close();
        run(5);
        assertEquals(List.of(), listed(ProblemKind.TASK_NOT_RUNNING));
        assertEquals(List.of("schedule old: no node is a candidate for it"), listed(ProblemKind.STRANDED_WORK));
    }

    @Test
    void anActivityThatGetsNoSlotNamesTheHolders() {
        start(1);
        List.of(600, 600).forEach(node().jobs().of(Work::export)::enqueue);
        node().jobs().of(Work::call).enqueue(0);
        assertStuck(50, "activity job:call: all activity slots of its node are held by job:export");
    }

    interface Scale {
        @Rpc(persisted = true)
        void weigh() throws InterruptedException;
    }

    private void registerScale(Services on) {
        Host host = on.node().host();
        on.entities()
                .register(EntityType.<Scale>builder("scale", Scale.class, self -> () -> host.sleep(Duration.ofDays(1)))
                        .build());
    }

    @Test
    void workThatWaitsToRunAloneAfterCrashesIsListedWithThatCause() {
        start(8, this::registerScale, Service.ENTITIES);
        for (String key : List.of("a", "b")) {
            node().jobs().of(Work::export).enqueue(key, 1800, StartOptions.DEFAULT);
            node().entities().of(Scale.class).ref(key).tell(Scale::weigh);
        }
        for (int i = 0; i < 4; i++) {
            run(20);
            cluster.sim().ids().forEach(cluster.sim()::crash);
            cluster.sim().ids().forEach(cluster.sim()::restart);
        }
        run(80);
        String cause = ": it waits for its turn, because a node runs work alone after three crashes";
        List<String> listed = listed(ProblemKind.STUCK_WORK);
        assertTrue(listed.containsAll(List.of("entity scale" + cause, "job:export" + cause)), listed::toString);

        List.of("a", "b").forEach(node().jobs().of(Work::export)::cancel);
        run(10);
        assertEquals(
                List.of("entity scale" + cause),
                listed(ProblemKind.STUCK_WORK).stream()
                        .filter(each -> each.endsWith(cause))
                        .toList());
        assertStuck(50, "entity scale: a call does not return", "entity scale" + cause);
    }

    @Test
    void aLockThatBlocksACallerIsListedUntilItsHoldIsRevoked() {
        start(8);
        Held held = node().locks().lock("export").tryAcquire().orElseThrow();
        Held other = node().locks().lock("other").tryAcquire().orElseThrow();
        var waiter =
                cluster.fork("n2", () -> cluster.on("n2").locks().lock("export").acquire(Duration.ofHours(1)));
        assertStuck(55, "lock export: callers wait while it is held by n1 with token " + held.token());

        LockService locks = (LockService) cluster.on("n3").locks();
        assertFalse(locks.revoke("export", other.token()));
        assertTrue(locks.revoke("export", held.token()));
        assertStuck(3);
        assertTrue(cluster.sim().await(waiter).token() > held.token());
        assertFalse(held.valid());
        assertTrue(other.valid());
    }

    @Test
    void aDeclaredTimeoutCountsEvenIfItEqualsTheDefault() {
        start(8);
        JobOptions options = JobOptions.DEFAULT
                .withName("report")
                .withAttempts(ActivityOptions.DEFAULT.withTimeout(Duration.ofMinutes(5)));
        cluster.sim().ids().stream()
                .map(cluster::on)
                .forEach(on -> on.jobs().register(new Report(new Work(on)), "print", options));
        node().jobs().of(Report::print).enqueue(200);
        assertStuck(60);
        assertEquals(1, begun.size());
    }

    public record Report(Work work) {
        public void print(Integer seconds) throws Exception {
            work.call(seconds);
        }
    }
}
