package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.DeploymentRejectedException;
import io.muster.LargeMap;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each way in which a bean is carried, on a member that restarts and on one that has fallen behind its log. */
@MusterTest(
        nodes = 3,
        seed = 3,
        beans = {SnapshotTest.ByFields.class, SnapshotTest.ByItself.class, SnapshotTest.Caching.class},
        config = {"muster.snapshot.entries=50", "muster.compaction.retain-entries=0"})
@Tag("slow")
class SnapshotTest {
    private static final int WRITES = 200;

    /** Needs no code: small values, values that can change, and a map that is never copied. */
    @Replicated
    public static class ByFields {
        private final Map<String, Integer> counts = new LargeMap<>();
        private final Map<Integer, List<String>> lines = new TreeMap<>();
        private int total;
        private transient int applied;

        @Write
        public int add(String name) {
            applied++;
            lines.computeIfAbsent(name.length(), length -> new ArrayList<>()).add(name);
            counts.merge(name, 1, Integer::sum);
            return ++total;
        }

        @Read
        public String content() {
            return total + " " + counts + " " + lines;
        }

        @Read(Consistency.LOCAL)
        @DeterminismReviewed("MUSTER-1129: the test counts the writes of one node")
        public int appliedHere() {
            return applied;
        }
    }

    /** Holds what the codec does not know, beside a field that needs no code. */
    @Replicated(group = "own")
    public static class ByItself {
        private final transient Seats seats = new Seats();
        private final Map<String, Integer> guests = new TreeMap<>();
        private transient int applied;

        /** A third-party data structure. */
        private static final class Seats {
            private final BitSet taken = new BitSet();

            private int take() {
                int seat = taken.nextClearBit(0);
                taken.set(seat);
                return seat;
            }
        }

        @Write
        public int enter(String name) {
            applied++;
            int seat = seats.take();
            guests.put(name, seat);
            return seat;
        }

        @Read
        public String content() {
            return seats.taken + " " + guests;
        }

        @Read(Consistency.LOCAL)
        public int appliedHere() {
            return applied;
        }

        @Snapshot
        void save(SnapshotOut out) {
            out.values("taken", Integer.class, () -> seats.taken.stream().iterator());
        }

        @Restore
        void load(SnapshotIn in) {
            seats.taken.clear();
            in.values("taken", Integer.class, seats.taken::set);
        }
    }

    /** Its reads fill caches that its write invalidates. */
    @Replicated
    public static class Caching {
        private final transient Map<Integer, Integer> multiples = new TreeMap<>();
        private transient String text;
        private int total;

        @Write
        public void add() {
            total++;
            text = null;
            multiples.clear();
        }

        @Read(Consistency.LOCAL)
        public String describe() {
            if (text == null) {
                text = "total " + total;
            }
            return text + ", twice " + multiples.computeIfAbsent(2, factor -> factor * total);
        }
    }

    @Test
    void installingASnapshotInvalidatesCaches(Sim sim) {
        String leader = sim.leader();
        String behind = leader.equals("n3") ? "n2" : "n3";
        sim.converge();
        assertEquals("total 0, twice 0", sim.bean(behind, Caching.class).describe());
        sim.isolate(behind);
        sim.bean(leader, Caching.class).add();
        write(sim, leader);
        sim.heal();
        sim.converge();
        assertEquals("total 1, twice 2", sim.bean(behind, Caching.class).describe());
    }

    private static void write(Sim sim, String node) {
        for (int i = 0; i < WRITES; i++) {
            sim.bean(node, ByFields.class).add("name " + i % 17 * i);
            sim.bean(node, ByItself.class).enter("guest " + i);
        }
    }

    /** The node holds what the others hold, and has applied only a part of the log for it. */
    private static void assertRestored(Sim sim, String node, String other) {
        sim.converge();
        assertEquals(
                sim.bean(other, ByFields.class).content(),
                sim.bean(node, ByFields.class).content());
        String seats = sim.bean(node, ByItself.class).content();
        assertEquals(sim.bean(other, ByItself.class).content(), seats);
        assertTrue(seats.contains(String.valueOf(WRITES - 1)), seats);
        int byFields = sim.bean(node, ByFields.class).appliedHere();
        int byItself = sim.bean(node, ByItself.class).appliedHere();
        assertTrue(byFields <= 60 && byItself <= 60, byFields + " and " + byItself + " of " + WRITES);
    }

    @Test
    void aMemberThatFellBehindInstallsASnapshot(Sim sim) {
        sim.leader();
        sim.crash("n3");
        write(sim, "n1");
        sim.restart("n3");
        assertRestored(sim, "n3", "n1");
    }

    @Test
    void aMemberThatRestartsBeginsWithItsSnapshot(Sim sim) {
        write(sim, "n2");
        sim.converge();
        String before = sim.bean("n1", ByItself.class).content();
        sim.nodes().forEach(sim::crash);
        sim.restartAll();
        sim.leader();
        assertRestored(sim, "n1", "n2");
        assertEquals(before, sim.bean("n1", ByItself.class).content());
        assertEquals(WRITES, sim.bean("n1", ByItself.class).enter("one more"));
    }

    /** Does not read all that it writes. */
    @Replicated
    public static class Forgetful {
        @Snapshot
        void save(SnapshotOut out) {
            out.value("count", Integer.class, 1);
        }

        @Restore
        void load(SnapshotIn in) {}
    }

    @Test
    void aBeanThatCannotReadWhatItWritesIsRefusedAtTheStart() {
        RuntimeException refused = assertThrows(
                RuntimeException.class, () -> Container.of(Forgetful.class).close());
        Throwable cause = refused;
        while (!(cause instanceof DeploymentRejectedException) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        assertTrue(
                String.valueOf(cause.getMessage())
                        .contains("MUSTER-1118 Forgetful: its empty state cannot be saved and restored: Forgetful: load"
                                + " has left 'count' unread"),
                cause::toString);
    }
}
