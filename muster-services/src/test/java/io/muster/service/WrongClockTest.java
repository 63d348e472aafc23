package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.internal.problems.ClockProblems;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.job.JobOptions;
import io.muster.service.job.StoredSchedule;
import io.muster.service.schedule.Schedule;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.SimNodes;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Times of day and durations hold while all clocks are wrong, and after they were corrected. */
@Tag("slow")
class WrongClockTest {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final Duration HOUR = Duration.ofHours(1);

    private final Map<String, Instant> ran = new TreeMap<>();
    private final List<Instant> reports = new ArrayList<>();
    private int sweeps;
    private ServiceCluster cluster;
    private SimNodes sim;
    private Instant origin;

    interface Reminder {
        @Rpc(persisted = true)
        void note(String name);
    }

    public class Work implements Reminder {
        @Override
        public void note(String name) {
            ran.put(name, now());
        }

        public void sweep(String name) {
            sweeps++;
        }
    }

    record Nap() implements WorkflowCode<Integer, Instant> {
        @Override
        public Instant run(Integer seconds, WorkflowContext wf) {
            wf.sleep(Duration.ofSeconds(seconds));
            return wf.now();
        }
    }

    @BeforeEach
    void start() {
        cluster = new ServiceCluster(
                1,
                Map.of("muster.shards", "1", "muster.clock.step-wait", "20s"),
                services -> {
                    services.jobs().register(new Work(), "note", JobOptions.DEFAULT.withName("note"));
                    services.jobs().register(new Work(), "sweep", JobOptions.DEFAULT.withName("sweep"));
                    services.workflowRegistry().register(Nap.class, WorkflowOptions.named("nap"), Nap::new);
                    services.entities()
                            .register(EntityType.<Reminder>builder("reminder", Reminder.class, self -> new Work())
                                    .build());
                    services.schedules()
                            .register("report", Schedule.cron("0 * * * *"), run -> reports.add(run.scheduledTime()));
                },
                Service.WORKFLOWS,
                Service.ENTITIES,
                Service.TOPICS,
                Service.COLLECTIONS);
        sim = cluster.sim();
        origin = node().node().host().clock().instant().minus(sim.now());
        run(12);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Services node() {
        return cluster.on("n1");
    }

    private Instant now() {
        return origin.plus(sim.now());
    }

    private void run(int seconds) {
        sim.runFor(Duration.ofSeconds(seconds));
    }

    private void skip(Duration time) {
        sim.jump(time.minusSeconds(10));
        run(10);
    }

    private void clocks(Duration error, int seconds) {
        sim.ids().forEach(id -> sim.clockOffset(id, error));
        run(seconds);
    }

    private boolean note(String name, StartOptions options) {
        return node().jobs().of(Work::note).enqueue(name, name, options).created();
    }

    private List<String> listed() {
        run(1);
        return node().unwrap(ProblemMonitor.class).view().problems().stream()
                .filter(problem -> problem.is(ProblemKind.WRONG_CLOCK))
                .map(problem -> problem.node() + problem.subject())
                .sorted()
                .toList();
    }

    private void accept() {
        assertEquals(List.of(), new ClockProblems(node().node()).acceptOnAll(Duration.ofSeconds(2)));
        run(3);
    }

    private static void assertAt(Instant expected, Instant actual) {
        assertTrue(
                actual != null && !actual.isBefore(expected) && actual.isBefore(expected.plusSeconds(3)),
                actual + " instead of " + expected);
    }

    @Test
    void aShortErrorInEitherDirectionFiresAndExpiresNothing() {
        for (Duration error : List.of(YEAR, YEAR.negated())) {
            Instant due = now().plusSeconds(25);
            note("once" + error, StartOptions.DEFAULT);
            note("at" + error, StartOptions.DEFAULT.withStartAt(due));
            note("after" + error, StartOptions.DEFAULT.withDelay(Duration.ofSeconds(25)));
            clocks(error, 5);
            assertTrue(note("meanwhile" + error, StartOptions.DEFAULT));
            run(5);
            clocks(Duration.ZERO, 20);

            assertFalse(note("once" + error, StartOptions.DEFAULT));
            assertFalse(note("meanwhile" + error, StartOptions.DEFAULT));
            assertAt(due, ran.get("at" + error));
            assertAt(due, ran.get("after" + error));
            assertEquals(List.of(), reports);
            assertEquals(List.of(), listed());
        }
    }

    @Test
    void aJumpIsListedUntilAnOperatorAcceptsIt() {
        note("later", StartOptions.DEFAULT.withStartAt(now().plus(HOUR)));
        clocks(HOUR, 2);
        assertEquals(List.of("n1", "n2", "n3"), listed());
        assertEquals(Map.of(), ran);

        accept();
        assertEquals(List.of(), listed());
        assertEquals(Set.of("later"), ran.keySet());
    }

    @Test
    void newWorkKeepsItsTimesAfterALongErrorAndAfterARestart() throws Exception {
        clocks(YEAR, 25);
        note("ahead", StartOptions.DEFAULT);
        clocks(Duration.ZERO, 3);
        for (int round = 0; round < 2; round++) {
            Instant due = now().plusSeconds(20);
            String entity = "entity" + round;
            note("job" + round, StartOptions.DEFAULT.withStartAt(due));
            node().entities().of(Reminder.class).ref("r").at(due).tell(reminder -> reminder.note(entity));
            var timely = node().workflows()
                    .start(Nap.class, "timely" + round, 20, StartOptions.DEFAULT.withDeadline(due.plusSeconds(5)));
            var late = node().workflows().start(Nap.class, "late" + round, 60, StartOptions.DEFAULT.withDeadline(due));
            var topic = node().topics().durable("news", String.class);
            topic.publish("x");
            assertAt(now().minusSeconds(2), topic.read(round, 1).getFirst().time());
            run(24);

            assertAt(due, ran.get("job" + round));
            assertAt(due, ran.get(entity));
            assertAt(due.minusSeconds(1), timely.join(HOUR));
            assertEquals(WorkflowState.CANCELLED, late.describe().state());
            assertAt(due, late.describe().updated());
            assertFalse(note("job" + round, StartOptions.DEFAULT));
            sim.ids().forEach(sim::crash);
            sim.ids().forEach(sim::restart);
            run(8);
        }
    }

    @Test
    void aCorrectionKeepsTheTimeOfDayOrTheDurationOfWaitingWork() {
        Instant due = now().plus(HOUR.multipliedBy(3));
        note("at", StartOptions.DEFAULT.withStartAt(due));
        node().entities().of(Reminder.class).ref("r").at(due).tell(reminder -> reminder.note("entity"));
        clocks(HOUR.multipliedBy(2), 25);
        Instant delayed = now().plusSeconds(15);
        note("after", StartOptions.DEFAULT.withDelay(Duration.ofSeconds(15)));
        var nap = node().workflows()
                .start(Nap.class, "n", 600, StartOptions.DEFAULT.withDeadline(Duration.ofSeconds(60)));
        clocks(Duration.ZERO, 20);
        assertAt(delayed, ran.get("after"));
        assertAt(delayed.plusSeconds(44), nap.details().deadline().orElseThrow());

        skip(Duration.between(now(), due).minusSeconds(1));
        run(5);
        assertAt(due, ran.get("at"));
        assertAt(due, ran.get("entity"));
    }

    @Test
    void schedulesReturnToThePresentAndRepeatNoOccurrence() {
        node().storedSchedules()
                .put(
                        "sweep",
                        StoredSchedule.cron("0 * * * *", ZoneOffset.UTC),
                        node().jobs().of(Work::sweep),
                        "",
                        StartOptions.DEFAULT);
        clocks(HOUR.multipliedBy(3), 40);
        clocks(Duration.ZERO, 3);
        assertEquals(List.of("schedule report", "stored schedule sweep"), listed());
        node().workflows()
                .list(WorkflowQuery.ALL)
                .executions()
                .forEach(early ->
                        node().workflows().execution(early.type(), early.key()).delete());

        for (int expected : new int[] {2, 3, 3, 4}) {
            skip(HOUR);
            assertEquals(expected, reports.size(), reports::toString);
            assertEquals(expected, sweeps);
        }
        assertEquals(4, Set.copyOf(reports).size());
        assertEquals(List.of(), listed());
    }

    @Test
    void anOperatorRevivesSchedulesThatWereDeclaredInTheFuture() {
        clocks(YEAR, 25);
        node().storedSchedules()
                .put(
                        "sweep",
                        StoredSchedule.cron("0 * * * *", ZoneOffset.UTC),
                        node().jobs().of(Work::sweep),
                        "",
                        StartOptions.DEFAULT);
        node().schedules().register("new", Schedule.cron("0 * * * *"), run -> ran.put("new", now()));
        run(2);
        clocks(Duration.ZERO, 3);
        assertTrue(listed().containsAll(List.of("schedule new", "stored schedule sweep")));

        accept();
        assertEquals(List.of(), listed());
        skip(HOUR);
        assertEquals(1, sweeps);
        assertEquals(Set.of("new"), ran.keySet());
    }

    @Test
    void tokensKeepGrowingAfterARestoreWhileLogTimeIsAhead(@TempDir Path directory) throws Exception {
        clocks(YEAR, 25);
        clocks(Duration.ZERO, 3);
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        node().backup(backup, Duration.ofSeconds(20));
        skip(HOUR);
        long lost = node().locks().lock("a").tryAcquire().orElseThrow().token();

        sim.restore(Files.write(directory.resolve("backup"), backup.toByteArray()));
        sim.ids().forEach(sim::restart);
        run(10);
        assertTrue(node().locks().lock("b").tryAcquire().orElseThrow().token() > lost);
    }
}
