package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Consistency;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An index that the first read builds and writes maintain follows the state when that is replaced. */
@MusterTest(
        nodes = 3,
        seed = 7,
        beans = LazyIndexTest.Words.class,
        config = {"muster.snapshot.entries=20", "muster.compaction.retain-entries=0"})
@Tag("slow")
class LazyIndexTest {
    @Replicated
    public static class Words {
        private final List<String> words = new ArrayList<>();
        private final transient Map<String, Integer> counts = new TreeMap<>();
        private transient boolean indexed;

        @Write
        public void add(String word) {
            words.add(word);
            if (indexed) {
                counts.merge(word, 1, Integer::sum);
            }
        }

        @Write(rollback = true)
        public void addAndFail(String word) {
            add(word);
            throw new IllegalStateException("undone");
        }

        @Read(Consistency.LOCAL)
        public synchronized int count(String word) {
            if (!indexed) {
                words.forEach(each -> counts.merge(each, 1, Integer::sum));
                indexed = true;
            }
            return counts.getOrDefault(word, 0);
        }
    }

    @Test
    void afterAnInstalledSnapshot(Sim sim) {
        String leader = sim.leader();
        String behind = leader.equals("n3") ? "n2" : "n3";
        sim.converge();
        assertEquals(0, sim.bean(behind, Words.class).count("a"));
        sim.isolate(behind);
        for (int i = 0; i < 70; i++) {
            sim.bean(leader, Words.class).add("a");
        }
        sim.heal();
        sim.converge();
        assertEquals(70, sim.bean(behind, Words.class).count("a"));
    }

    @Test
    void afterARollback(Sim sim) {
        Words words = sim.bean(sim.leader(), Words.class);
        words.add("a");
        assertEquals(1, words.count("a"));
        assertThrows(IllegalStateException.class, () -> words.addAndFail("a"));
        sim.converge();
        assertEquals(1, words.count("a"));
    }
}
