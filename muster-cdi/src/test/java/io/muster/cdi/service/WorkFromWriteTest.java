package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.OverloadedException;
import io.muster.cdi.Container;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.cdi.Workflow;
import io.muster.cdi.Write;
import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.job.Jobs;
import io.muster.service.queue.QueueLimits;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.TopicMessage;
import io.muster.service.topic.Topics;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.testing.Sim;
import io.muster.testing.process.Await;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The jobs, workflows and publications that are part of a write. */
@Tag("slow")
class WorkFromWriteTest {
    private static final Duration WAIT = Duration.ofSeconds(10);
    private static final List<String> SENT = new CopyOnWriteArrayList<>();

    @ApplicationScoped
    public static class Mailer {
        @Job(name = "mail", retention = "1s")
        public void send(String address) {
            SENT.add(address.strip());
        }

        public void fax(String address) {
            SENT.add(address);
        }

        @Job(name = "kept")
        public void keep(String address) {
            SENT.add(address);
        }
    }

    @Workflow
    public static class Onboarding implements WorkflowCode<String, String> {
        @Override
        public String run(String name, WorkflowContext context) {
            return "welcome " + name;
        }
    }

    public record Meeting(LocalDateTime time) {}

    interface Changed {
        record Meeting(Instant time) {}
    }

    @Replicated
    public static class Club {
        private final List<String> members = new ArrayList<>();

        @Inject
        Jobs jobs;

        @Inject
        Workflows workflows;

        @Inject
        @Named("joined")
        DurableTopic<String> joined;

        @Inject
        @Named("meetings")
        DurableTopic<Meeting> meetings;

        @Write(rollback = true)
        public String join(String name) {
            members.add(name);
            jobs.enqueue(Mailer::send, name);
            jobs.enqueue(Mailer::send, name + "!");
            joined.publish(name);
            String id = workflows.start(Onboarding.class, name, name).runId();
            if (name.equals("refused")) {
                throw new IllegalArgumentException(name);
            }
            if (name.equals("fatal")) {
                throw new StackOverflowError();
            }
            return id;
        }

        @Write
        public void remind(String key, String text, Duration delay) {
            jobs.of(Mailer::keep).enqueue(key, text, StartOptions.DEFAULT.withDelay(delay));
        }

        @Write
        public void postpone(String key, String text, Duration delay) {
            jobs.of(Mailer::keep).reschedule(key, text, StartOptions.DEFAULT.withDelay(delay));
        }

        @Write
        public void queue(String name, int padding, int times) {
            for (int i = 0; i < times; i++) {
                jobs.of(Mailer::send).enqueue(null, name + " ".repeat(padding), StartOptions.DEFAULT.withQueue("late"));
            }
            members.add(name);
        }

        @Write
        public void fax(String name) {
            jobs.enqueue(Mailer::fax, name);
        }

        @Write
        public void refresh(String key, String text, String queue) {
            StartOptions replacing = StartOptions.DEFAULT.withIfClosed(StartOptions.IfClosed.REPLACE);
            jobs.of(Mailer::keep).enqueue(key, text, queue.isEmpty() ? replacing : replacing.withQueue(queue));
        }

        @Write
        public void announce(LocalDateTime time) {
            meetings.publish(new Meeting(time));
        }

        @Write
        public void clear() {
            members.clear();
        }

        public List<String> members() {
            return List.copyOf(members);
        }
    }

    @BeforeEach
    void forget() {
        SENT.clear();
    }

    private static Sim open(int nodes) {
        return Sim.open(1, nodes, Club.class, Mailer.class, Onboarding.class);
    }

    private static Services services(Sim sim, String node) {
        return sim.bean(node, ServiceRuntime.class).services();
    }

    private static void crashAll(Sim sim) {
        sim.nodes().forEach(sim::crash);
        sim.nodes().forEach(sim::restart);
        sim.advance(WAIT);
    }

    private static List<String> published(Sim sim) {
        return services(sim, "n1").topics().durable("joined", String.class).read(0, 100).stream()
                .map(TopicMessage::value)
                .toList();
    }

    @Test
    void workHappensOnceThroughReplaysAndARollbackDiscardsIt() throws Exception {
        try (Sim sim = open(3)) {
            String id = sim.bean("n2", Club.class).join("ann");
            WorkflowHandle<String> run = services(sim, "n3").workflows().handle(Onboarding.class, "ann");
            assertEquals("welcome ann", run.join(WAIT));
            assertEquals(id, run.runId());
            assertThrows(
                    IllegalArgumentException.class,
                    () -> sim.bean("n1", Club.class).join("refused"));
            // The retention passes, so that no key is left to refuse a repetition.
            sim.advance(Duration.ofMinutes(2));
            assertEquals(
                    List.of(),
                    services(sim, "n1")
                            .workflows()
                            .search(WorkflowSearch.ALL.withType("job:mail"))
                            .executions());
            String leader = sim.leader();
            sim.crash(leader);
            sim.advance(WAIT);
            sim.restart(leader);
            sim.bean("n1", Club.class).join("bob");
            crashAll(sim);
            crashAll(sim);

            assertEquals(
                    List.of("ann", "ann!", "bob", "bob!"),
                    SENT.stream().sorted().toList());
            assertEquals(List.of("ann", "bob"), published(sim));
            assertEquals(
                    Optional.empty(),
                    services(sim, "n1")
                            .workflows()
                            .handle(Onboarding.class, "refused")
                            .find());
        }
    }

    @Test
    void aVoidDiscardsTheWork() {
        try (Container container = Container.of(Club.class, Mailer.class, Onboarding.class)) {
            Club club = container.get(Club.class);
            club.join("ann");
            assertThrows(MusterException.class, () -> club.join("fatal"));
            club.join("bob");
            DurableTopic<String> topic = container.get(Topics.class).durable("joined", String.class);
            Await.until(
                    "all work",
                    Duration.ofMinutes(1),
                    () -> SENT.size() >= 4 && topic.read(0, 9).size() >= 2);
            assertEquals(
                    List.of("ann", "ann!", "bob", "bob!"),
                    SENT.stream().sorted().toList());
            assertEquals("bob", topic.read(1, 1).getFirst().value());
        }
    }

    @Test
    void aTakenKeyParksTheJobAndACancellationWaitsForIt() {
        try (Sim sim = open(1)) {
            Club club = sim.bean("n1", Club.class);
            club.remind("gone", "never", WAIT);
            assertTrue(services(sim, "n1").jobs().of(Mailer::keep).cancel("gone"));
            List.of("first", "first", "other").forEach(text -> club.remind("key", text, WAIT));
            sim.advance(WAIT.dividedBy(2));
            assertEquals(List.of(), SENT);
            crashAll(sim);
            assertEquals(List.of("first"), SENT);

            Workflows workflows = services(sim, "n1").workflows();
            List<WorkflowInfo> parked = workflows
                    .search(WorkflowSearch.ALL.withState(WorkflowState.PARKED))
                    .executions();
            assertEquals(1, parked.size());
            assertTrue(parked.getFirst().failure().startsWith("MUSTER-0959"), parked::toString);
            workflows.execution("job:kept", parked.getFirst().key()).resume();
            sim.advance(WAIT);
            assertEquals(List.of("first", "other"), SENT);
        }
    }

    @Test
    void aWriteMovesAJobOnceAndALaterCallOvertakesIt() {
        try (Sim sim = open(3)) {
            Club club = sim.bean("n1", Club.class);
            club.remind("key", "first", WAIT);
            club.postpone("key", "second", Duration.ofMinutes(1));
            crashAll(sim);
            sim.advance(WAIT);
            assertEquals(List.of(), SENT);
            sim.advance(Duration.ofMinutes(1));
            crashAll(sim);
            sim.advance(Duration.ofMinutes(2));
            assertEquals(List.of("second"), SENT);

            sim.bean("n2", Club.class).postpone("key", "third", WAIT);
            services(sim, "n2").jobs().of(Mailer::keep).reschedule("key", "last", StartOptions.DEFAULT.withDelay(WAIT));
            sim.advance(Duration.ofMinutes(1));
            assertEquals(List.of("second", "last"), SENT);
        }
    }

    @Test
    void aWriteCannotStartAJobThatItsReplayMayNotKnow() {
        try (Sim sim = open(1)) {
            Executable fax = () -> sim.bean("n1", Club.class).fax("ann");
            String before = assertThrows(MusterException.class, fax).getMessage();

            services(sim, "n1").jobs().register(new Mailer(), "fax", JobOptions.DEFAULT);

            assertEquals(before, assertThrows(MusterException.class, fax).getMessage());
            assertTrue(before.endsWith("with @Job"), before);
        }
    }

    @Test
    void aCancellationWaitsForTheBacklogOfTheNextLeader() {
        try (Sim sim = open(3)) {
            String leader = sim.leader();
            String other = leader.equals("n1") ? "n2" : "n1";
            sim.bean(leader, Club.class).refresh("key", "never", "late");
            sim.crash(leader);

            assertThrows(
                    NotReadyException.class,
                    () -> services(sim, other).jobs().of(Mailer::keep).cancel("key"));
        }
    }

    @Test
    void aWaitingStartHidesAClosedExecutionAndNoOpenOne() throws Exception {
        try (Sim sim = open(1)) {
            Club club = sim.bean("n1", Club.class);
            JobType<String> job = services(sim, "n1").jobs().of(Mailer::keep);
            club.remind("open", "never", Duration.ofDays(1));
            club.refresh("closed", "first", "");
            job.handle("closed").join(WAIT);

            club.refresh("open", "never", "late");
            club.refresh("closed", "second", "late");

            assertThrows(TimeoutException.class, () -> job.handle("closed").join(WAIT));
            job.handle("open").terminate("not needed");
            assertEquals(WorkflowState.TERMINATED, job.handle("open").describe().state());
        }
    }

    @Test
    void aChangedTypeCannotMisreadWhatAWriteHasPublished() {
        try (Sim sim = open(1)) {
            sim.bean("n1", Club.class).announce(LocalDateTime.of(2030, 1, 1, 9, 0));
            sim.advance(WAIT);

            DurableTopic<Changed.Meeting> topic =
                    services(sim, "n1").topics().durable("meetings", Changed.Meeting.class);

            String refusal =
                    assertThrows(MusterException.class, () -> topic.read(0, 1)).getMessage();
            assertTrue(refusal.contains("from LocalDateTime to Instant"), refusal);
        }
    }

    @Test
    void stuckWorkIsListedAndSurvivesInASnapshot() {
        try (Sim sim = open(3)) {
            sim.bean("n1", Club.class).queue("slow", 0, 7);
            sim.bean("n1", Club.class).join("ann");
            sim.advance(Duration.ofSeconds(20));
            assertEquals(2, SENT.size(), "other work passes");
            String stalls = services(sim, sim.leader()).stalls().toString();
            assertTrue(stalls.contains("the work from group default for 'job:mail' (late)"), stalls);
            sim.nodes()
                    .forEach(node -> services(sim, node).node().administration().snapshot("default", WAIT));
            crashAll(sim);

            services(sim, "n1").queues().setLimits("late", QueueLimits.NONE.withCapacity(2));
            sim.advance(WAIT);
            assertEquals(7, Collections.frequency(SENT, "slow"));
            assertEquals(9, SENT.size());
            assertEquals(List.of(), services(sim, sim.leader()).stalls());
        }
    }

    @Test
    void limitsRefuseWorkBeforeItIsAccepted() {
        try (Sim sim = open(3)) {
            Club club = sim.bean(sim.leader().equals("n1") ? "n2" : "n1", Club.class);
            String large = assertThrows(RuntimeException.class, () -> club.queue("large", 300_000, 1))
                    .getMessage();
            assertTrue(large.contains("pass a reference"), large);
            String many = assertThrows(IllegalArgumentException.class, () -> club.queue("many", 250_000, 200))
                    .getMessage();
            assertTrue(many.contains("use several writes"), many);
            club.queue("last", 250_000, 1);
            sim.advance(Duration.ofMillis(100));

            assertThrows(OverloadedException.class, () -> club.queue("more", 1, 1));
            club.join("ann");
            assertEquals(List.of("last", "ann"), club.members());
            club.clear();
            assertEquals(List.of(), club.members());
        }
    }
}
