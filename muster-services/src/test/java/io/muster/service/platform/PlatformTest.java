package io.muster.service.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.SeedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A platform replaces machines and changes groups. The Raft checkers watch every generation of every group. */
@Tag("slow")
class PlatformTest {
    private static final Set<String> SITUATIONS = Set.of(
            "placement",
            "a witness",
            "partitions",
            "the birth of the catalog",
            "a retirement",
            "a canary that is taken back",
            "a rollback",
            "a wiped machine",
            "stop first",
            "launch first",
            "several together",
            "growth",
            "a returning machine",
            "a held rollout");

    @Test
    void noWriteIsLostAndOnlyLiveVotersRemain() {
        Map<String, Integer> seen = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        long[] seeds = SeedRange.of(8, 2_000).toArray();
        for (long seed : seeds) {
            try (PlatformRun run = new PlatformRun(seed, what -> seen.merge(what, 1, Integer::sum))) {
                try {
                    run.run();
                } catch (RuntimeException | AssertionError e) {
                    failures.add("seed " + seed + ": "
                            + e.toString().lines().findFirst().orElse(""));
                    System.out.println("seed " + seed + "\n" + run.timeline());
                    e.printStackTrace(System.out);
                }
            }
        }
        System.out.println(seeds.length + " seeds: " + seen);
        assertEquals("", String.join("\n", failures), "repeat one with -Dmuster.test.seeds=SEED");
        assertTrue(seeds.length < 200 || seen.keySet().containsAll(SITUATIONS), seen::toString);
    }
}
