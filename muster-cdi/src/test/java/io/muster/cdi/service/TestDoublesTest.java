package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Activity;
import io.muster.cdi.Workflow;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.spi.ContextCarrier;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** An alternative and a produced object stand in for activities, which keep their journal, retries and context. */
@MusterTest(
        nodes = 1,
        beans = {
            TestDoublesTest.Checkout.class,
            TestDoublesTest.Billing.class,
            TestDoublesTest.Payments.class,
            TestDoublesTest.FakePayments.class,
            TestDoublesTest.Fakes.class,
            TestDoublesTest.Tenant.class,
            TestDoublesTest.TenantCarrier.class
        },
        config = "muster.shards=1")
class TestDoublesTest {
    @ApplicationScoped
    static class Payments {
        @Activity
        long charge(long cents, double rate, boolean again) {
            throw new AssertionError("the real bean was called");
        }

        @Activity
        void refund() {
            throw new AssertionError("the real bean was called");
        }
    }

    /** The test does not deploy this class. */
    static class Carrier {
        @Activity(
                retries = 5,
                delay = "10s",
                maxDelay = "10s",
                totalTimeout = "25s",
                noRetryOn = ArithmeticException.class)
        String ship(int[] parcels) {
            throw new AssertionError("the real bean was called");
        }
    }

    @Alternative
    @Priority(1)
    @ApplicationScoped
    static class FakePayments extends Payments {
        @Inject
        Fakes fakes;

        @Inject
        Tenant tenant;

        @Override
        long charge(long cents, double rate, boolean again) {
            fakes.calls().add("charge " + cents + " " + rate + " " + again + " for " + tenant.name());
            return cents;
        }

        @Override
        void refund() {
            fakes.calls().add("refund");
        }
    }

    @ApplicationScoped
    static class Fakes {
        private final List<String> calls = new CopyOnWriteArrayList<>();

        List<String> calls() {
            return calls;
        }

        @Produces
        Carrier carrier() {
            return new Carrier() {
                @Override
                String ship(int[] parcels) {
                    calls.add("ship " + parcels.length);
                    throw new IllegalStateException("no lorry");
                }
            };
        }
    }

    @RequestScoped
    static class Tenant {
        private String name;

        String name() {
            return name;
        }

        void name(String value) {
            name = value;
        }
    }

    @ApplicationScoped
    static class TenantCarrier implements ContextCarrier {
        @Inject
        Tenant tenant;

        @Override
        public Map<String, String> capture() {
            return Map.of("tenant", "acme");
        }

        @Override
        public Runnable restore(Map<String, String> values) {
            tenant.name(values.get("tenant"));
            return () -> {};
        }
    }

    @Dependent
    static class Billing {
        private final Payments payments;

        @Inject
        Billing(Payments payments) {
            this.payments = payments;
        }

        void bill(WorkflowContext wf) {
            payments.charge(5_000_000_000L, 0.5, true);
            wf.compensate(payments::refund);
        }
    }

    @Workflow
    static class Checkout implements WorkflowCode<Void, String> {
        @Inject
        Billing billing;

        @Inject
        Carrier carrier;

        @Override
        public String run(Void none, WorkflowContext wf) {
            billing.bill(wf);
            wf.sleep(Duration.ofSeconds(5));
            return carrier.ship(new int[2]);
        }
    }

    @Test
    void standInsAreJournaledOnceRetriedAndCompensated(Sim sim) throws Exception {
        WorkflowHandle<String> run = sim.bean("n1", Workflows.class).start(Checkout.class, "c", null);
        WorkflowInfo end = run.await(Duration.ofSeconds(60));

        assertEquals(WorkflowState.FAILED, end.state(), end::toString);
        assertTrue(end.failure().contains("no lorry"), end::failure);
        assertEquals(
                List.of("charge 5000000000 0.5 true for acme", "ship 2", "ship 2", "ship 2", "refund"),
                sim.bean("n1", Fakes.class).calls());
        assertEquals(
                List.of("Payments.charge", "", "Carrier.ship", "Payments.refund"),
                run.history().stream().map(HistoryEntry::name).toList());
    }
}
