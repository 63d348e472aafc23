package rental;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.testing.Sim;
import java.time.Duration;

/** The scenarios that the tests share. */
final class Rentals {
    private Rentals() {}

    static void oneSucceeds(Sim sim, String deposit) throws Exception {
        WorkflowHandle<String> good = sim.bean("n1", Workflows.class).start(Rental.class, "ada", "ada");
        assertEquals("bike 1, deposit " + deposit, good.join(Duration.ofSeconds(20)));
    }

    static void oneSucceedsAndOneIsUndone(Sim sim, String deposit) throws Exception {
        oneSucceeds(sim, deposit);
        WorkflowHandle<String> bad = sim.bean("n1", Workflows.class).start(Rental.class, "blocked", "blocked");
        assertEquals(WorkflowState.FAILED, bad.await(Duration.ofSeconds(20)).state());
        assertEquals(1, sim.bean("n2", Bikes.class).out());
    }
}
