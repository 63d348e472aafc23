package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.MusterTest;
import io.muster.testing.OnNode;
import io.muster.testing.Sim;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The beans of a Helidon application on a simulated cluster, beside Helidon itself on the class path. */
@MusterTest(nodes = 3, seed = 42)
@Tag("slow")
class CountersTest {
    @Test
    void aWriteSurvivesItsLeader(@OnNode("n1") Counters counters, Sim sim) {
        assertEquals(5, counters.add("visits", 5));
        sim.crash(sim.leader());
        sim.restartAll();
        sim.converge();
        assertEquals(5, sim.bean("n2", Counters.class).value("visits"));
        sim.checkLinearizable();
    }

    @Test
    void aResourceCallsItsBean(@OnNode("n1") BankResource here, @OnNode("n2") Bank there) {
        assertEquals(201, here.open("ann", "{\"balance\":5}").getStatus());
        assertEquals(5, there.total());
    }
}
