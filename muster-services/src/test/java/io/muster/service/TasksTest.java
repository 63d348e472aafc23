package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.schedule.Misfire;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.Schedule;
import io.muster.service.schedule.TaskStatus;
import io.muster.service.schedule.internal.ScheduleService;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TasksTest {
    private static final Schedule EACH_SECOND = Schedule.every(Duration.ofSeconds(1));

    @AutoClose
    private final ServiceCluster cluster =
            new ServiceCluster(1, Map.of(), services -> {}, Service.TOPICS, Service.COLLECTIONS);

    private final Services n1 = cluster.on("n1");
    private final Services n2 = cluster.on("n2");
    private final Set<String> succeeded = new TreeSet<>();
    private boolean failing = true;

    @SuppressWarnings({"serial", "OverrideThrowableToString"}) // it stands for faulty user code
    private static final class Unprintable extends Error {
        @Override
        public String toString() {
            throw new ServiceConfigurationError("no text");
        }
    }

    private void work(String name, Error failure) {
        if (failing) {
            Thread.currentThread().interrupt();
            throw failure;
        }
        succeeded.add(name);
    }

    private List<String> states() {
        return n2.tasks().list().stream()
                .map(task -> task.name() + " " + task.state())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anErrorEndsNoLoop(boolean printable) {
        Error failure = printable ? new ServiceConfigurationError("no provider") : new Unprintable();
        n1.schedules().register("report", EACH_SECOND, run -> work("schedule", failure));
        n1.singletons().register("feed", context -> work("singleton", failure));
        n1.locks().campaign("chief", held -> work("election", failure));
        n1.topics().durable("orders", String.class).consume("mail", message -> work("consumer", failure));
        n1.topics().transientTopic("news", String.class).subscribe(message -> work("subscriber", failure));
        n1.collections().ref("flag", String.class).watch(value -> work("watcher", failure));
        n2.topics().durable("orders", String.class).publish("one");
        n2.topics().transientTopic("news", String.class).publish("one");
        cluster.sim().runFor(Duration.ofSeconds(6));
        assertTrue(states().contains("feed FAILING"), () -> states().toString());
        assertEquals(
                RunRecord.Outcome.FAILED,
                n2.schedules().records("report").getLast().outcome());

        failing = false;
        n2.topics().transientTopic("news", String.class).publish("two");
        n2.collections().ref("flag", String.class).set("on");
        cluster.sim().runFor(Duration.ofSeconds(10));

        assertEquals(Set.of("consumer", "election", "schedule", "singleton", "subscriber", "watcher"), succeeded);
    }

    @Test
    void aScheduleOwesNothingOnceAllMembersHaveItOff() throws Exception {
        List<Instant> runs = new ArrayList<>();
        Schedule owing = EACH_SECOND.withMisfire(Misfire.ALL);
        AutoCloseable on = n1.schedules().register("report", owing, run -> runs.add(run.scheduledTime()));
        List.of("n2", "n3").forEach(id -> ((ScheduleService) cluster.on(id).schedules()).registerOff("report"));
        cluster.sim().runFor(Duration.ofSeconds(5));
        on.close();
        cluster.sim().runFor(Duration.ofSeconds(10));
        on = n1.schedules().register("report", owing, run -> runs.add(run.scheduledTime()));
        cluster.sim().runFor(Duration.ofSeconds(3));
        assertEquals(runs.getFirst().plusSeconds(runs.size() - 1), runs.getLast());

        on.close();
        ((ScheduleService) n1.schedules()).registerOff("report");
        cluster.sim().runFor(Duration.ofSeconds(30));
        assertEquals(List.of("report PAUSED"), states());
        runs.clear();
        n1.schedules().register("report", owing, run -> runs.add(run.scheduledTime()));
        cluster.sim().runFor(Duration.ofMillis(3500));

        assertEquals(3, runs.size(), runs::toString);
        assertTrue(n2.schedules().records("report").toString().contains("the schedule was off"));
    }

    @Test
    void tasksWhoseOnlyNodeHasGoneAreUnattendedUntilTheyAreRemoved() {
        n1.schedules().register("report", EACH_SECOND, run -> {});
        n1.singletons().register("feed", context -> context.sleep(Duration.ofDays(1)));
        n1.topics().durable("orders", String.class).consume("mail", message -> {});
        cluster.sim().runFor(Duration.ofSeconds(5));
        assertEquals(List.of("feed ACTIVE", "report ACTIVE", "orders/mail ACTIVE"), states());
        assertEquals(
                "MUSTER-0811",
                assertThrows(ServiceException.class, () -> n2.tasks().forget(TaskStatus.Kind.SINGLETON, "feed"))
                        .code());

        cluster.sim().crash("n1");
        cluster.sim().runFor(Duration.ofSeconds(10));

        assertEquals(List.of("feed UNATTENDED", "report UNATTENDED", "orders/mail UNATTENDED"), states());
        assertEquals(1, n2.node().metrics().get("muster_tasks_not_running{kind=\"consumer\"}"));
        assertEquals(
                "MUSTER-0808",
                assertThrows(ServiceException.class, () -> n2.schedules().trigger("report"))
                        .code());
        n2.tasks().forget(TaskStatus.Kind.SINGLETON, "feed");
        n2.tasks().forget(TaskStatus.Kind.SCHEDULE, "report");
        n2.topics().deleteConsumer("orders", "mail");
        assertEquals(List.of(), states());
    }
}
