package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Activity;
import io.muster.cdi.CallOptions;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Workflow;
import io.muster.cdi.Write;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowParked;
import io.muster.service.workflow.Workflows;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@MusterTest(
        beans = {
            WorkflowBindingTest.Purchase.class,
            WorkflowBindingTest.Sneaky.class,
            WorkflowBindingTest.Till.class,
            WorkflowBindingTest.Ledger.class
        },
        config = "muster.shards=2")
@Tag("slow")
class WorkflowBindingTest {
    @Replicated
    public static class Ledger {
        private long sum;

        @Write
        public long add(long cents) {
            return sum += cents;
        }

        @Read
        public long sum() {
            return sum;
        }
    }

    @ApplicationScoped
    static class Till {
        private final List<String> parked = new CopyOnWriteArrayList<>();

        @Inject
        Ledger ledger;

        @Inject
        ActivityContext activity;

        @PostConstruct
        void warmUp() {
            ledger.sum();
        }

        @Activity
        long book(long cents) {
            return CallOptions.optionalKey(activity.key()).call(() -> ledger.add(cents));
        }

        void note(@Observes WorkflowParked event) {
            parked.add(event.reason());
        }

        List<String> parked() {
            return parked;
        }
    }

    @Workflow
    static class Purchase implements WorkflowCode<Long, Long> {
        @Inject
        Till till;

        @Override
        public Long run(Long cents, WorkflowContext wf) throws IOException {
            till.book(cents);
            Task<Long> second = wf.start(() -> till.book(10));
            try (StringReader resource = new StringReader("")) {
                second.join();
                resource.reset();
            }
            wf.sleep(Duration.ofDays(3));
            return till.book(100);
        }
    }

    @Workflow
    @DeterminismReviewed("MUSTER-1675: reaches the check at run time")
    static class Sneaky implements WorkflowCode<Void, Long> {
        @Inject
        Ledger ledger;

        @Override
        public Long run(Void none, WorkflowContext wf) {
            return ledger.add(1);
        }
    }

    @Test
    void threeDaysPassAndNodesCrashBetweenSteps(Sim sim) throws Exception {
        sim.bean("n1", Workflows.class).start(Purchase.class, "p", 1L);
        var purchase = sim.bean("n1", Workflows.class).handle(Purchase.class, "p");
        while (purchase.history().isEmpty()) {
            sim.advance(Duration.ofMillis(1));
        }
        sim.restartAll();
        sim.advance(Duration.ofSeconds(30));
        assertEquals(11, sim.bean("n2", Ledger.class).sum());
        sim.crash("n1");
        sim.jump(Duration.ofDays(3));
        sim.advance(Duration.ofSeconds(30));
        assertEquals(
                111, sim.bean("n2", Workflows.class).handle(Purchase.class, "p").join(Duration.ofSeconds(30)));
        sim.restart("n1");
    }

    @Test
    void aReplicatedBeanRefusesWorkflowCodeAndTheParkingIsAnEvent(Sim sim) {
        sim.bean("n1", Workflows.class).start(Sneaky.class, "s", null);
        sim.advance(Duration.ofSeconds(5));
        List<String> reasons = sim.nodes().stream()
                .flatMap(node -> sim.bean(node, Till.class).parked().stream())
                .toList();
        assertEquals(1, reasons.size());
        assertTrue(
                reasons.getFirst().contains("MUSTER-0886 workflow code called a replicated bean"), reasons::toString);
        assertEquals(0, sim.bean("n1", Ledger.class).sum());
    }
}
