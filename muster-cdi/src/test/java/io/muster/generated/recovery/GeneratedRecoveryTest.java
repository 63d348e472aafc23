package io.muster.generated.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes generated builds of a bean through rollouts, crashes and forced replays, and checks every answer. */
@Tag("slow")
class GeneratedRecoveryTest {
    private static final long FIRST = Long.getLong("muster.recovery.seed", 1);
    private static final int SEEDS =
            Integer.getInteger("muster.recovery.count", Boolean.getBoolean("muster.deep") ? 1_000 : 5);

    /** Virtual time does not bound a snapshot that takes exponential time. */
    private static final Duration SEED_LIMIT = Duration.ofMinutes(2);

    private final Map<String, Integer> coverage = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();

    @Test
    void everyAnswerStaysTrue(@TempDir Path directory) throws IOException {
        try (Builds builds = new Builds(directory)) {
            for (int i = 0; i < SEEDS; i++) {
                long seed = FIRST + i;
                assertTimeoutPreemptively(SEED_LIMIT, () -> run(seed, builds), "seed " + seed);
            }
        }
        System.out.println(SEEDS + " seeds: " + coverage);
        assertEquals(List.of(), failures, "repeat a seed with -Dmuster.recovery.seed=N -Dmuster.recovery.count=1");
    }

    private void run(long seed, Builds builds) {
        try (RecoveryRun run = new RecoveryRun(seed, builds, event -> coverage.merge(event, 1, Integer::sum))) {
            try {
                run.run();
            } catch (AssertionError | RuntimeException e) {
                failures.add(
                        "seed " + seed + ": " + e.toString().lines().findFirst().orElseThrow());
                System.out.println(run.timeline() + "\n" + failures.getLast());
                e.printStackTrace(System.out);
            }
        }
    }
}
