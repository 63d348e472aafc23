package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertEntry;
import static io.muster.lite.DeploymentMessages.assertNamesHold;
import static io.muster.lite.DeploymentMessages.deployBoth;
import static io.muster.lite.DeploymentMessages.effects;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the deployment says of the requests, libraries, guards and effects that a write reaches. */
@Tag("slow")
class BoundaryChecksTest {

    @ApplicationScoped
    public static class Doubtful {
        @Replicated
        public String name(String type) throws ClassNotFoundException {
            return Class.forName(type).getName();
        }
    }

    @ApplicationScoped
    public static class Acknowledged {
        @Replicated
        @DeterminismReviewed("MUSTER-1138: all nodes have the same classes")
        public String name(String type) throws ClassNotFoundException {
            return Class.forName(type).getName();
        }
    }

    @Test
    void aCallIsSilentOnlyIfItIsKnownToBeSafe() throws IOException {
        List<String> found = assertNamesHold(BoundaryBeans.Libraries.class, BoundaryBeans.Invoices.class);
        assertEntry(found, "MUSTER-1138 Libraries.warningStateInLibrary", "ThresholdCircuitBreaker", "QUOTA");
        assertEntry(found, "MUSTER-1138 Libraries.warningChangesLibrary", "it changes", "setDefaultStyle");
        assertEntry(found, "MUSTER-1138 Libraries.warningTransient", "its implementation is unknown", "tokens.get");
        assertEntry(found, "MUSTER-1138 Libraries.warningSortsState", "it changes its argument", "ArraySorter");
        assertEntry(
                found, "MUSTER-1140 Libraries.errorSends", "runs on every node, and again at a replay", "client.send");
        assertEntry(found, "MUSTER-1105 Invoices.errorThroughDefaultMethod", "quietAdvance", "next()");
    }

    @Test
    void aWriteHasNoRequest() throws IOException {
        assertEntry(
                assertNamesHold(
                        BoundaryBeans.Requests.class, BoundaryBeans.Visitor.class, BoundaryBeans.Reception.class),
                "MUSTER-1139 Requests.errorThreadLocal",
                "the authenticated identity",
                "TENANT.get");
    }

    @Test
    void noGuardIsSkipped() throws IOException {
        List<String> found = assertNamesHold(
                GuardedBeans.Teller.class,
                GuardedBeans.Safe.class,
                GuardedBeans.Fees.class,
                GuardedBeans.Denial.class,
                GuardedBeans.Wrapping.class,
                GuardedBeans.Limit.class);
        assertEntry(found, "MUSTER-1141 Teller.errorSkipsGuard", "Put it on errorSkipsGuard too", "safe.empty");
        assertEntry(found, "MUSTER-1142 Teller.warningInterceptorWithState", "it changes Limit.calls", "fees.rare");
    }

    @Test
    void aGuardOnTheOuterMethodDeniesTheCall() {
        try (Container container =
                Container.of(GuardedBeans.Manager.class, GuardedBeans.Safe.class, GuardedBeans.Denial.class)) {
            assertThrows(IllegalStateException.class, container.get(GuardedBeans.Manager.class)::close);
            GuardedBeans.Denial.USER.set("ann");
            assertEquals(100, container.get(GuardedBeans.Safe.class).cash());
            container.get(GuardedBeans.Manager.class).close();
            assertEquals(0, container.get(GuardedBeans.Safe.class).cash());
        } finally {
            GuardedBeans.Denial.USER.remove();
        }
    }

    @Test
    void rolesThatLoseOrDoubleDataAreReported() throws IOException {
        List<String> found = assertNamesHold(GuardedBeans.Baskets.class, GuardedBeans.Checkout.class);
        assertEntry(found, "MUSTER-1143 Checkout.warningRetries", "Move @Retry and @Timeout to the write", "open");
        assertEntry(found, "MUSTER-1145 Checkout.warningProbe", "@Readiness", "find");
    }

    @Test
    void aDoubtIsRefusedUnlessItIsAcknowledged() {
        assertTrue(deployBoth(Doubtful.class).getFirst().startsWith("warning MUSTER-1138 Doubtful.name"));
        assertTrue(effects(() -> Container.of(Doubtful.class)).getFirst().startsWith("error MUSTER-1138"));
        assertEquals(List.of(), effects(() -> Container.of(Acknowledged.class)));
    }
}
