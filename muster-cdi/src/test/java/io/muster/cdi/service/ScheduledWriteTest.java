package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.Replicated;
import io.muster.service.collection.ReplicatedOnce;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.RunRecord;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InterceptorBinding;
import jakarta.interceptor.InvocationContext;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A schedule whose method is a write applies each occurrence once. */
@MusterTest(
        beans = {ScheduledWriteTest.Interest.class, ScheduledWriteTest.Gate.class, ScheduledWriteTest.Holding.class})
@Tag("slow")
class ScheduledWriteTest {
    private static final String NAME = "Interest.add";

    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    @interface Held {}

    @ApplicationScoped
    public static class Interest {
        private int added;
        private int audited;

        @Held
        @Replicated
        @ClusterScheduled(every = "2m")
        public void add() {
            added++;
        }

        @Replicated
        public void audit() {
            audited++;
        }

        public List<Integer> counts() {
            return List.of(added, audited);
        }
    }

    @ApplicationScoped
    static class Gate {
        @Inject
        @Named("open")
        ReplicatedOnce<String> open;

        ReplicatedOnce<String> open() {
            return open;
        }
    }

    /** Makes a write of its own, and keeps a run from ending after the scheduled write. */
    @Held
    @Interceptor
    @Priority(100)
    static class Holding {
        @Inject
        Gate gate;

        @Inject
        Interest interest;

        @AroundInvoke
        Object hold(InvocationContext call) throws Exception {
            interest.audit();
            Object result = call.proceed();
            gate.open().await(Duration.ofMinutes(5));
            return result;
        }
    }

    @Test
    void aRepeatedRunDoesNotRepeatItsWrite(Sim sim) {
        sim.advance(Duration.ofSeconds(130));
        assertEquals(List.of(1, 1), sim.bean("n1", Interest.class).counts());
        String first = sim.bean("n1", ClusterSchedules.class)
                .list()
                .getFirst()
                .holder()
                .orElseThrow()
                .node();
        String other = first.equals("n1") ? "n2" : "n1";
        sim.crash(first);
        sim.advance(Duration.ofSeconds(30));
        sim.bean(other, Gate.class).open().set("open");
        sim.advance(Duration.ofSeconds(5));

        ClusterSchedules schedules = sim.bean(other, ClusterSchedules.class);
        assertEquals(
                List.of(RunRecord.Outcome.OK),
                schedules.records(NAME).stream().map(RunRecord::outcome).toList());
        // The key of the run covers its write, but not that of the interceptor.
        assertEquals(List.of(1, 2), sim.bean(other, Interest.class).counts());

        for (int i = 0; i < 2; i++) {
            schedules.trigger(NAME);
            sim.advance(Duration.ofSeconds(5));
        }
        sim.advance(Duration.ofSeconds(90));
        assertEquals(List.of(4, 5), sim.bean(other, Interest.class).counts());
    }
}
