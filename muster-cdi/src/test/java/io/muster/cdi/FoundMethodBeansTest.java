package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test kit deploys a nested class whose only annotation is on a method. */
@MusterTest
@Tag("slow")
class FoundMethodBeansTest {
    public static class Counter {
        private int count;

        @Replicated
        public int add() {
            return ++count;
        }
    }

    public abstract static class Tally {
        private int total;

        @Replicated
        public int add(int amount) {
            total += amount;
            return total;
        }
    }

    public static class Votes extends Tally {}

    @Test
    void aDeclaredOrInheritedMethodMakesABean(Sim sim) {
        assertEquals(1, sim.bean("n1", Counter.class).add());
        assertEquals(2, sim.bean("n2", Counter.class).add());
        assertEquals(3, sim.bean("n1", Votes.class).add(3));
        assertEquals(7, sim.bean("n3", Votes.class).add(4));
    }
}
