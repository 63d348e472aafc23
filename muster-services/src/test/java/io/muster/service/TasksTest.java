package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.Schedule;
import io.muster.service.schedule.TaskStatus;
import java.time.Duration;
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
