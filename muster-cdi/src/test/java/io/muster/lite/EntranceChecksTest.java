package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertEntry;
import static io.muster.lite.DeploymentMessages.assertNamesHold;
import static io.muster.lite.StrictnessTest.heads;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.lite.EntranceBeans.Aliased;
import io.muster.lite.EntranceBeans.Audit;
import io.muster.lite.EntranceBeans.Audited;
import io.muster.lite.EntranceBeans.Bus;
import io.muster.lite.EntranceBeans.Doubtful;
import io.muster.lite.EntranceBeans.Orders;
import io.muster.lite.EntranceBeans.Prices;
import io.muster.lite.EntranceBeans.Reminders;
import io.muster.lite.EntranceBeans.Till;
import io.muster.lite.EntranceBeans.Timers;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only the construction and the writes of a bean change its state, and the state holds only data. */
@Tag("slow")
class EntranceChecksTest {
    @Test
    void codeThatCanChangeTheStateLaterIsReportedOnce() throws IOException {
        List<String> found = assertNamesHold(Timers.class, Bus.class);
        assertTrue(found.stream().allMatch(each -> each.contains("MUSTER-1147")), found::toString);
        assertEntry(found, "Timers.errorLambda", "@ClusterScheduled", "pool.schedule");
        assertEntry(found, "Timers.errorListener", "the field Bus.listeners", "listeners.add");
    }

    @Test
    void aWriteAndAConstructorHandOverToo() {
        assertEquals(List.of("error MUSTER-1147 Reminders.add"), heads("error", Reminders.class));
        assertEquals(List.of("error MUSTER-1147 Aliased"), heads("error", Aliased.class));
    }

    @Test
    void aGuessIsRefusedToo() {
        assertEquals(List.of("warning MUSTER-1147 Doubtful.publish"), heads("warn", Doubtful.class));
        assertEquals(List.of("error MUSTER-1147 Doubtful.publish"), heads("error", Doubtful.class));
    }

    @Test
    void aListenerThatAWriteCallsIsNotCertain() {
        assertEquals(
                List.of("warning MUSTER-1147 Audit.register"),
                DeploymentMessages.deployBoth(Audit.class, Audited.class).stream()
                        .map(each -> each.split("[(:]", 2)[0])
                        .filter(each -> each.contains("1147"))
                        .toList());
    }

    @Test
    void theStateHoldsNoBean() throws IOException {
        assertEntry(
                assertNamesHold(Orders.class, Prices.class, Till.class),
                "MUSTER-1137 Orders.errorKeepsBean",
                "keeps the bean Prices in Line.prices",
                "line.prices = prices");
    }
}
