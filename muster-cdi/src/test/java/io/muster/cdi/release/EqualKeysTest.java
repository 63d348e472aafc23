package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state in which a write has made two elements of a set equal. */
@Tag("slow")
class EqualKeysTest {
    @Replicated
    public static class Teams {
        private final Set<List<String>> teams = new LinkedHashSet<>();

        @Write
        public int addEmptied(String member) {
            List<String> team = new ArrayList<>(List.of(member));
            teams.add(team);
            team.clear();
            return teams.size();
        }

        @Write(rollback = true)
        public void fail() {
            teams.clear();
            throw new IllegalArgumentException("refused");
        }
    }

    @Test
    void aRollbackContinuesAndAStartNeedsThePrintedProperty(@TempDir Path directory) {
        try (BeanCluster cluster = new BeanCluster(directory, 1)) {
            cluster.useSmallSegments();
            cluster.startAll(Teams.class);
            Teams teams = cluster.on(1, Teams.class);
            teams.addEmptied("a");
            assertEquals(2, teams.addEmptied("b"));
            assertThrows(IllegalArgumentException.class, teams::fail);
            assertEquals(2, teams.addEmptied("c"));

            cluster.start(1, Teams.class);
            cluster.awaitReason(1, "muster.codec.accept-loss=Teams.teams");

            cluster.properties.put("muster.codec.accept-loss", "Teams.teams");
            cluster.startAll(Teams.class);
            assertEquals(2, cluster.on(1, Teams.class).addEmptied("d"));
        }
    }
}
