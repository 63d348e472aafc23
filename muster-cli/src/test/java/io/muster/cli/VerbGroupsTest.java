package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class VerbGroupsTest {
    @Test
    void theHelpBeginsWithStatusAndEndsWithTheDangerousVerbs() {
        String help = TestCluster.run(Map.of(), "--help").out();
        List<String> verbs = help.lines()
                .filter(line -> line.matches(" {2}[a-z].*"))
                .map(line -> line.strip().split("[ ,]", 2)[0])
                .toList();
        assertEquals("status", verbs.getFirst(), help);
        assertEquals("unsafe-new-cluster", verbs.getLast());
        assertEquals(verbs.size(), Set.copyOf(verbs).size());
        assertTrue(verbs.contains("completion"), help);
    }
}
