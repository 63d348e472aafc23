package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.ClusterScheduled;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.Misfire;
import io.muster.service.schedule.RunRecord;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@MusterTest(nodes = 1, beans = MisfireBindingTest.Billing.class)
class MisfireBindingTest {
    @ApplicationScoped
    static class Billing {
        @ClusterScheduled(name = "all", every = "1m", misfire = Misfire.ALL)
        void all() {}

        @ClusterScheduled(name = "latest", every = "1m")
        void latest() {}
    }

    private static long count(Sim sim, String schedule, RunRecord.Outcome outcome) {
        return sim.bean("n1", ClusterSchedules.class).records(schedule).stream()
                .filter(run -> run.outcome() == outcome)
                .mapToLong(RunRecord::count)
                .sum();
    }

    @Test
    void theAnnotationDecidesWhetherMissedOccurrencesRun(Sim sim) {
        sim.advance(Duration.ofSeconds(5));
        sim.jump(Duration.ofMinutes(5));
        sim.advance(Duration.ofSeconds(20));

        assertEquals(5, count(sim, "all", RunRecord.Outcome.OK));
        assertEquals(1, count(sim, "latest", RunRecord.Outcome.OK));
        assertEquals(4, count(sim, "latest", RunRecord.Outcome.SKIPPED));
    }

    @Test
    void eachRunOfAFixedRateHasARecord(Sim sim) {
        sim.advance(Duration.ofSeconds(150));

        assertEquals(2, sim.bean("n1", ClusterSchedules.class).records("latest").size());
    }
}
