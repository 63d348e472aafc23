package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.io.IOException;
import java.nio.file.Files;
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
    void aRollbackAndAStartMergeThem(@TempDir Path directory) throws IOException {
        try (BeanCluster cluster = new BeanCluster(directory, 1)) {
            cluster.useSmallSegments();
            cluster.startAll(Teams.class);
            Teams teams = cluster.on(1, Teams.class);
            teams.addEmptied("a");
            assertEquals(2, teams.addEmptied("b"));
            assertThrows(IllegalArgumentException.class, teams::fail);
            assertEquals(2, teams.addEmptied("c"));

            cluster.startAll(Teams.class);
            cluster.await(1, () -> String.valueOf(cluster.status(1).warning()).contains("Teams.teams, kept in"));
            assertEquals(2, cluster.on(1, Teams.class).addEmptied("d"));

            // No further copy can be kept.
            for (int i = 0; i < 16; i++) {
                Files.createFile(directory.resolve("n1/kept/00000001-900" + i + ".backup"));
            }
            cluster.startAll(Teams.class);
            assertEquals(2, cluster.on(1, Teams.class).addEmptied("e"));
        }
    }
}
