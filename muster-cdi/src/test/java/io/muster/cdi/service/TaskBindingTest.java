package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.ClusterSingleton;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.ClusterSingletons;
import io.muster.service.schedule.ScheduleStatus;
import io.muster.service.schedule.ScheduledRun;
import io.muster.service.schedule.SingletonContext;
import io.muster.service.schedule.SingletonTask;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@MusterTest(
        beans = {
            TaskBindingTest.Feed.class,
            TaskBindingTest.Reports.class,
            TaskBindingTest.Visit.class,
            TaskBindingTest.Tally.class
        },
        config = "reports.cron=*/10 * * * * *")
@Tag("slow")
class TaskBindingTest {
    @Replicated
    public static class Tally {
        private int nightly;
        private int purged;

        @Write
        public void count() {
            nightly++;
        }

        @Write
        @ClusterScheduled(every = "20s")
        public void purge() {
            purged++;
        }

        public List<Integer> counts() {
            return List.of(nightly, purged);
        }
    }

    @RequestScoped
    static class Visit {
        boolean active() {
            return true;
        }
    }

    @ApplicationScoped
    static class Reports {
        @Inject
        Tally tally;

        @Inject
        Visit visit;

        @ClusterScheduled(cron = "${reports.cron}", zone = "${reports.zone:europe/oslo}")
        void nightly(ScheduledRun run) {
            assertTrue(visit.active() && run.token() > 0);
            tally.count();
        }

        @ClusterScheduled(cron = "${other.cron:off}")
        void never() {
            throw new IllegalStateException();
        }
    }

    @ClusterSingleton(name = "feed")
    static class Feed implements SingletonTask {
        private volatile boolean running;

        @Override
        public void run(SingletonContext context) throws InterruptedException {
            running = true;
            context.sleep(Duration.ofDays(1));
            running = false;
        }

        boolean running() {
            return running;
        }
    }

    @Test
    void schedulesRunOnceInTheCluster(Sim sim) {
        sim.advance(Duration.ofSeconds(65));
        ClusterSchedules schedules = sim.bean("n2", ClusterSchedules.class);
        assertEquals(
                List.of("Reports.nightly", "Tally.purge"),
                schedules.list().stream().map(ScheduleStatus::name).toList());
        schedules.pause("Reports.nightly");
        sim.advance(Duration.ofSeconds(1));
        int runs = schedules.records("Reports.nightly").size();
        assertTrue(runs == 6 || runs == 7, runs + " runs");
        assertEquals(List.of(runs, 3), sim.bean("n1", Tally.class).counts());
    }

    @Test
    void aSingletonRunsOnOneNodeAndFailsOver(Sim sim) {
        sim.advance(Duration.ofSeconds(10));
        String first = sim.bean("n1", ClusterSingletons.class)
                .holder("feed")
                .orElseThrow()
                .node();
        assertEquals(
                List.of(first),
                sim.nodes().stream()
                        .filter(id -> sim.bean(id, Feed.class).running())
                        .toList());
        sim.crash(first);
        sim.advance(Duration.ofSeconds(20));
        assertEquals(
                1,
                sim.nodes().stream()
                        .filter(id ->
                                !id.equals(first) && sim.bean(id, Feed.class).running())
                        .count());
    }
}
