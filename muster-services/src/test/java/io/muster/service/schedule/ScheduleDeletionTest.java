package io.muster.service.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ScheduleDeletionTest {
    private static final Schedule TIMES = Schedule.every(Duration.ofSeconds(2));

    private final List<String> runs = new ArrayList<>();

    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.LOCKS);

    private ClusterSchedules on(String node) {
        return cluster.on(node).schedules();
    }

    private void register(String node, String label) {
        on(node).register("report", TIMES, run -> runs.add(label));
    }

    private List<String> runsWithin(int seconds) {
        runs.clear();
        cluster.sim().runFor(Duration.ofSeconds(seconds));
        return List.copyOf(runs);
    }

    private String holder() {
        return on("n1").list().getFirst().holder().orElseThrow().node();
    }

    @Test
    void aDeletionEndsTheRegistrationsOfAllNodes() {
        cluster.sim().ids().forEach(node -> register(node, "old"));
        assertFalse(runsWithin(8).isEmpty());

        on(cluster.other(holder())).delete("report");

        assertEquals(List.of(), runsWithin(10));
        cluster.sim().ids().forEach(node -> assertEquals(List.of(), on(node).list()));
        assertEquals(List.of(), cluster.on("n1").tasks().list());
        assertEquals(
                "MUSTER-0805",
                assertThrows(ServiceException.class, () -> on("n1").delete("report"))
                        .code());
    }

    @Test
    void aNodeThatWasCutOffDoesNotReviveTheScheduleOrRunItsSuccessor() {
        cluster.sim().ids().forEach(node -> register(node, "old"));
        runsWithin(8);
        String absent = holder();
        String other = cluster.other(absent);
        cluster.sim().partition(absent);
        runsWithin(8);

        on(other).pause("report");
        on(other).delete("report");
        register(other, "new");
        cluster.sim().heal();

        assertEquals(Set.of("new"), Set.copyOf(runsWithin(10)));
        assertEquals(runs.size(), on(other).records("report").size(), 1);
        cluster.sim().stop(other);
        assertEquals(List.of(), runsWithin(15));
    }

    @Test
    void aRunInProgressIsCancelledAndLeavesNoRecord() {
        on("n1").register("report", TIMES, run -> {
            run.sleep(Duration.ofHours(1));
            runs.add("cancelled " + run.cancelled());
        });
        runsWithin(8);

        on("n2").delete("report");
        cluster.sim().runFor(Duration.ofSeconds(2));

        assertEquals(List.of("cancelled true"), runs);
        assertEquals(List.of(), on("n1").list());
    }

    @Test
    void aScheduleCanDeleteItself() {
        on("n1").register("report", TIMES, run -> {
            on("n1").delete("report");
            runs.add("last");
        });

        assertEquals(List.of("last"), runsWithin(15));
        assertEquals(List.of(), on("n2").list());
    }
}
