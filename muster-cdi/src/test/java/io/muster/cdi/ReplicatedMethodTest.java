package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.testing.MusterTest;
import io.muster.testing.OnNode;
import io.muster.testing.Sim;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Beans with {@code @Replicated} on methods, on three simulated nodes. */
@MusterTest(nodes = 3, seed = 7)
@Tag("slow")
class ReplicatedMethodTest {
    public interface Names {
        void add(String name);

        List<String> names();

        default boolean isEmpty() {
            return names().isEmpty();
        }
    }

    public abstract static class NameList implements Names {
        private final List<String> names = new ArrayList<>();

        @Override
        @Replicated
        public void add(String name) {
            names.add(name);
        }

        @Override
        public List<String> names() {
            return names;
        }

        int size() {
            return names.size();
        }

        protected String last() {
            return names.getLast();
        }
    }

    @ApplicationScoped
    public static class Guests extends NameList {}

    @ApplicationScoped
    public static class Reception {
        @Inject
        Guests guests;

        private int rooms;

        @PostConstruct
        void open() {
            rooms = 1;
        }

        @Replicated
        @Write(rollback = true)
        public void checkIn(String name) {
            guests.add(name);
            if (--rooms < 0) {
                throw new IllegalStateException("full");
            }
        }

        @Write
        public void build() {
            rooms++;
        }

        @Read
        public int rooms() {
            return rooms;
        }
    }

    @Test
    void anInheritedWriteReachesEveryNodeAndSurvivesItsLeader(@OnNode("n1") Guests guests, Sim sim) {
        guests.add("Ada");
        sim.crash(sim.leader());
        sim.restartAll();
        sim.converge();
        for (String node : List.of("n1", "n2", "n3")) {
            assertEquals(List.of("Ada"), sim.bean(node, Names.class).names());
        }
        sim.checkLinearizable();
    }

    @Test
    @DeterminismReviewed("MUSTER-1134: the test changes a copy on purpose")
    void aGetterReturnsACopy(@OnNode("n1") Guests guests) {
        guests.add("Ada");
        guests.names().clear();
        assertEquals(List.of("Ada"), guests.names());
    }

    @Test
    void everyBusinessMethodNeedsAQuorum(@OnNode("n1") Guests guests, Sim sim) {
        guests.add("Ada");
        assertEquals(1, guests.size());
        assertEquals("Ada", guests.last());
        sim.crash("n2");
        sim.crash("n3");
        assertThrows(MusterException.class, guests::names);
        assertThrows(MusterException.class, guests::size);
        assertThrows(MusterException.class, guests::last);
        assertThrows(MusterException.class, guests::isEmpty);
        sim.restartAll();
    }

    @Test
    void bothStylesWorkInOneBean(
            @OnNode("n1") Reception here, @OnNode("n2") Reception there, @OnNode("n3") Guests guests) {
        here.checkIn("Ada");
        assertTrue(assertThrows(IllegalStateException.class, () -> there.checkIn("Bo"))
                .getMessage()
                .contains("full"));
        there.build();
        assertEquals(1, here.rooms());
        assertEquals(List.of("Ada"), guests.names());
    }
}
