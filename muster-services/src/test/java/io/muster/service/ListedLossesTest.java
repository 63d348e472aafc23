package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.service.internal.Driver;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.job.Overlap;
import io.muster.service.job.StoredSchedule;
import io.muster.service.schedule.Misfire;
import io.muster.service.schedule.Schedule;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.internal.ChangeFeed;
import io.muster.service.topic.internal.MessageType;
import io.muster.service.topic.internal.TopicModule;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.spi.CommandHandler;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Work that is lost or misplaced without an exception to any caller appears in the list of problems. */
class ListedLossesTest {
    private static final Logger LOG = Logger.getLogger(Driver.LOG.getName());

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Handler handler = new StreamHandler() {
        @Override
        public synchronized void publish(LogRecord line) {
            lines.add(String.valueOf(line.getMessage()));
        }
    };
    private ServiceCluster cluster;

    private void start(Consumer<Services> onStart, Service... services) {
        LOG.addHandler(handler);
        cluster = new ServiceCluster(1, Map.of("muster.shards", "1"), onStart, services);
        run(10);
    }

    @AfterEach
    void close() {
        LOG.removeHandler(handler);
        cluster.close();
    }

    private Services node() {
        return cluster.on("n1");
    }

    private void run(int seconds) {
        cluster.sim().runFor(Duration.ofSeconds(seconds));
    }

    private void jump(Duration time) {
        cluster.sim().jump(time);
        run(20);
    }

    /** Returns the subjects of the warnings with a code. */
    private List<String> listed(String code) {
        return node().unwrap(ProblemMonitor.class).view().problems().stream()
                .filter(problem ->
                        problem.is(ProblemKind.NODE_WARNING) && problem.cause().startsWith(code))
                .map(Problem::subject)
                .distinct()
                .sorted()
                .toList();
    }

    @Test
    void aNumericWeekdayInTheFormOfQuartzIsRefusedWithBothSpellings() {
        start(on -> {}, Service.LOCKS);
        Consumer<String> register =
                cron -> node().schedules().register("s" + cron.hashCode(), Schedule.cron(cron), run -> {});
        Map.of("2-6", "MON-FRI .* TUE-SAT", "6#3", "FRI#3 .* SAT#3", "MON,6L", "MON,FRIL .* MON,SATL")
                .forEach((days, spellings) -> {
                    String message = assertThrows(
                                    IllegalArgumentException.class, () -> register.accept("0 0 9 ? * " + days))
                            .getMessage();
                    assertTrue(message.matches("MUSTER-0816 .* Write " + spellings + " .*"), message);
                });
        List.of(
                        "0 0 9 ? * MON-FRI",
                        "0 0 9 ? * FRI#3",
                        "0 0 9 ? * MON,FRIL",
                        "0 0 9 * * 2-6",
                        "0 9 ? * 2",
                        "0 0 9 ? * 0,6",
                        "0 0 9 ? * 1-7")
                .forEach(register);
        assertEquals(7, node().schedules().list().size());
    }

    record Approval() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            return input.isEmpty() ? input : wf.receive(input, String.class);
        }
    }

    private void startWorkflows() {
        start(
                on -> on.workflowRegistry().register(Approval.class, WorkflowOptions.named("approval"), Approval::new),
                Service.WORKFLOWS);
    }

    private void put(String name, StoredSchedule schedule) {
        node().storedSchedules().put(name, schedule, Approval.class, "", StartOptions.DEFAULT);
    }

    @Test
    void aNewStoredScheduleInTheFormOfQuartzIsRefused() {
        startWorkflows();
        StoredSchedule doubtful = StoredSchedule.cron("0 0 9  ? * 2", ZoneOffset.UTC);
        assertThrows(IllegalArgumentException.class, () -> put("report", doubtful));
        put("report", StoredSchedule.cron("0 0 9 ? * MON", ZoneOffset.UTC));
        assertThrows(
                IllegalArgumentException.class, () -> node().storedSchedules().reschedule("report", doubtful));
    }

    /** Publishes a text with as many thousand characters as a command has bytes. */
    private static final class Publisher implements CommandHandler {
        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            context.publish("x".repeat(1000 * command.length));
            return command;
        }

        @Override
        public void save(OutputStream out) {}

        @Override
        public void load(InputStream in) {}
    }

    @Test
    void onlyAnEntryWithoutTheMarkDropsALargeEventAndThatIsListed() {
        AtomicReference<BacklogHandler> source = new AtomicReference<>();
        Map<String, BacklogHandler> sources = new HashMap<>();
        List<ChangeFeed> feeds = List.of(new ChangeFeed("events", String.class, MessageType.of(String.class)));
        // With placement, the cluster has a default group, whose handler the test replaces.
        cluster = new ServiceCluster(
                1,
                Map.of("muster.placement.enabled", "true"),
                handler -> handler.equals(CommandHandler.NONE)
                        ? source.updateAndGet(former -> new BacklogHandler(new Publisher(), feeds))
                        : handler,
                on -> {
                    sources.put(on.node().id(), source.get());
                    on.unwrap(TopicModule.class).relay(MusterNode.DEFAULT_GROUP, source.get());
                },
                Service.TOPICS);
        // The leader marks its entries although it has not heard the absent member.
        cluster.sim().ids().forEach(cluster.sim()::crash);
        List.of("n1", "n2").forEach(cluster.sim()::restart);
        run(10);
        Group group = node().node().group(MusterNode.DEFAULT_GROUP);
        group.call(new byte[1], WriteOptions.of(Duration.ofSeconds(5)));
        group.call(new byte[300], WriteOptions.of(Duration.ofSeconds(5)));
        run(2);
        assertEquals(List.of(), listed("MUSTER-0952"));
        assertEquals(2, node().topics().durable("events", String.class).status().nextOffset());

        var _ = sources.get(node().node().id()).apply(new byte[300], LogEntry.at(0));
        run(2);
        assertEquals(List.of("topic events"), listed("MUSTER-0952"));

        jump(Duration.ofHours(25));
        assertEquals(List.of(), listed("MUSTER-0952"));
    }

    @Test
    void aSignalOfAnotherTypeIsListed() {
        startWorkflows();
        node().workflows().start(Approval.class, "order", "approved").signal("approved", true);
        run(5);
        assertEquals(List.of("approval"), listed("MUSTER-0894"));
    }

    @Test
    void messagesThatAreTrimmedBeforeAConsumerGetsThemAreListed() {
        start(on -> {}, Service.TOPICS);
        DurableTopic<String> topic = node().topics().durable("prices", String.class);
        topic.retain(new Retention(Duration.ofDays(1), 1024, Retention.Policy.TRIM));
        topic.publish("first");
        Subscription first = topic.consume("cache", message -> {});
        run(5);
        first.close();
        run(5);
        assertEquals(List.of(), listed("MUSTER-0950"));

        for (int i = 0; i < 10; i++) {
            topic.publish("x".repeat(400));
        }
        var _ = topic.consume("cache", message -> {});
        run(5);
        assertEquals(List.of("consumer prices/cache"), listed("MUSTER-0950"));
    }

    @Test
    void anOccurrenceThatNoRunMakesUpForIsListed() {
        Schedule weekly = Schedule.every(Duration.ofDays(7));
        start(
                on -> {
                    on.schedules().register("weekly", weekly, run -> {});
                    on.schedules().register("daily", Schedule.every(Duration.ofDays(1)), run -> {});
                    on.schedules().register("punctual", weekly.withMisfire(Misfire.SKIP), run -> {});
                    on.schedules().register("paused", weekly, run -> {});
                },
                Service.LOCKS);
        node().schedules().pause("paused");
        jump(Duration.ofDays(9).plusHours(1));
        node().schedules().resume("paused");
        run(20);
        assertEquals(List.of("schedule weekly"), listed("MUSTER-0916"));
    }

    @Test
    void occurrencesBeyondTheCatchUpOfAStoredScheduleAreListed() {
        startWorkflows();
        put(
                "report",
                StoredSchedule.every(Duration.ofHours(1))
                        .withCatchUp(Duration.ofMinutes(150))
                        .withOverlap(Overlap.QUEUE));
        jump(Duration.ofHours(10));
        assertEquals(List.of("stored schedule report"), listed("MUSTER-0916"));
    }

    private long logged(String code) {
        return lines.stream().filter(line -> line.startsWith(code)).count();
    }

    @Test
    void anUnreadSignalIsOnlyLoggedBecauseItMayBeADuplicate() {
        startWorkflows();
        var order = node().workflows().start(Approval.class, "order", "approved");
        order.signal("rejected", "late");
        order.signal("approved", "yes");
        run(5);
        assertEquals(1, logged("MUSTER-0895 workflow approval/order has ended with unread signals: 'rejected' (1)"));
        assertEquals(List.of(), listed("MUSTER-0895"));
    }

    @Test
    void aPutThatStartsAScheduleAnewIsLogged() {
        startWorkflows();
        StoredSchedule daily = StoredSchedule.every(Duration.ofDays(1));
        InstantSource clock = node().node().host().clock();
        Instant first = clock.instant();
        put("report", daily.withStart(first));
        run(5);
        put("report", daily.withStart(first));
        put("later", daily.withStart(first));
        put("later", daily.withStart(first.plus(Duration.ofHours(1))));
        assertEquals(0, logged("MUSTER-0817"));

        put("report", daily.withStart(clock.instant()));
        assertEquals(1, logged("MUSTER-0817 stored schedule 'report'"));
    }

    @Test
    void aPutThatClearsATimeToLiveIsLoggedOnceByEachReplica() {
        start(on -> {}, Service.COLLECTIONS);
        var sessions = node().collections().map("sessions", String.class, String.class);
        sessions.put("ann", "first", Duration.ofHours(1));
        sessions.put("ann", "second", Duration.ofHours(1));
        sessions.put("bob", "first", Duration.ofHours(1));
        sessions.put("robot", "permanent");
        run(2);
        assertEquals(0, logged("MUSTER-0818"));

        sessions.put("ann", "third");
        sessions.put("bob", "second");
        run(2);
        assertEquals(3, logged("MUSTER-0818"));
    }
}
