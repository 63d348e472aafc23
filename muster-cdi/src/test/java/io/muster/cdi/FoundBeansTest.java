package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.MusterTest;
import io.muster.testing.OnNode;
import io.muster.testing.Sim;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nobody names the beans, and there is no {@code beans.xml} beside the test. */
@MusterTest(nodes = 3, seed = 7)
@Tag("slow")
class FoundBeansTest {
    /** Stands in the test. */
    @Replicated
    public static class Counter {
        private int count;

        @Write
        public int add() {
            return ++count;
        }
    }

    @Test
    void whatStandsInTheTestOrIsAskedForIsThere(@OnNode("n1") SeatsTest.Seats seats, Sim sim) {
        assertEquals(1, sim.bean("n2", Counter.class).add());
        assertEquals(2, sim.bean("n3", Counter.class).add());
        assertTrue(seats.sell("A1", "anna"));
    }

    @Test
    void aBeanThatIsMissingIsNamed(Sim sim) {
        IllegalStateException failure =
                assertThrows(IllegalStateException.class, () -> sim.bean("n1", FoundBeansTest.class));
        assertTrue(failure.toString().contains("@MusterTest(beans = FoundBeansTest.class)"), failure::toString);
    }
}
