package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.muster.Preset;
import io.muster.cdi.Activity;
import io.muster.cdi.Workflow;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.spi.ContextCarrier;
import io.muster.testing.scale.Timeouts;
import io.quarkus.test.InjectMock;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.mockito.InjectSpy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A mocked and a spied activity behave as in production, under Quarkus's own test runner. */
@Tag("deep")
@QuarkusTest
class MockedActivitiesTest {
    private static final Duration LIMIT = Timeouts.seconds(60);
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    @InjectMock
    Courier courier;

    @InjectSpy
    Till till;

    @Inject
    Workflows workflows;

    @Inject
    ServiceRuntime runtime;

    /** The application has no database, which the mock must not need. */
    @ApplicationScoped
    public static class Courier {
        @Activity(retries = 2, delay = "50ms", sql = true)
        public String ship(String order) {
            throw new AssertionError("the real courier was called");
        }
    }

    @ApplicationScoped
    public static class Till {
        @Activity
        public String charge(String order) {
            return TENANT.get();
        }

        @Activity
        public void refund(String order) {}
    }

    /** Nothing injects this bean, so Quarkus would remove it if Muster did not keep it. */
    @ApplicationScoped
    public static class TenantCarrier implements ContextCarrier {
        @Override
        public Map<String, String> capture() {
            return Map.of("tenant", "acme");
        }

        @Override
        public Runnable restore(Map<String, String> values) {
            TENANT.set(values.get("tenant"));
            return TENANT::remove;
        }
    }

    @Workflow
    public static class Checkout implements WorkflowCode<String, String> {
        @Inject
        Till till;

        @Inject
        Courier courier;

        @Override
        public String run(String order, WorkflowContext wf) {
            String tenant = till.charge(order);
            wf.compensate(() -> till.refund(order));
            // A wait of this length unwinds the code, so that it is replayed afterwards.
            wf.sleep(Duration.ofMillis(1500));
            return tenant + " " + courier.ship(order);
        }
    }

    @Test
    void aMockThatKeepsFailingIsRetriedAndTheChargeIsRefunded() throws Exception {
        when(courier.ship("lost")).thenThrow(new IllegalStateException("no lorry"));
        WorkflowHandle<String> run = workflows.start(Checkout.class, "lost", "lost");

        assertEquals(WorkflowState.FAILED, run.await(LIMIT).state());
        verify(till, times(1)).charge("lost");
        verify(courier, times(3)).ship("lost");
        verify(till, times(1)).refund("lost");
        assertEquals(
                List.of("Till.charge", "", "Courier.ship", "Till.refund"),
                run.history().stream().map(HistoryEntry::name).toList());
    }

    @Test
    void aMockThatRecoversCompletesTheOrderUnderTheTestingPreset() throws Exception {
        when(courier.ship("late"))
                .thenThrow(new IllegalStateException("no lorry"))
                .thenReturn("shipped");

        assertEquals("acme shipped", workflows.execute(Checkout.class, "late", "late", LIMIT));
        verify(till, times(1)).charge("late");
        verify(till, times(0)).refund("late");
        assertEquals(Preset.TESTING, runtime.services().node().config().preset());
    }
}
