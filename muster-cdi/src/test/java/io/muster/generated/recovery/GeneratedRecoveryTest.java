package io.muster.generated.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.muster.testing.scale.SeedRange;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes generated builds of a bean through rollouts, crashes and forced replays, and checks every answer. */
@Tag("slow")
class GeneratedRecoveryTest {
    private static final SeedRange SEEDS = SeedRange.of(5, 1_000);
    private static final SeedRange RETIREMENTS = SeedRange.of(10, 300);

    /** Virtual time does not bound a snapshot that takes exponential time. */
    private static final Duration SEED_LIMIT = Timeouts.minutes(2);

    private final Map<String, Integer> coverage = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();

    @Test
    void everyAnswerStaysTrue(@TempDir Path directory) throws IOException {
        try (Builds builds = new Builds(directory)) {
            for (long seed : SEEDS.toArray()) {
                assertTimeoutPreemptively(SEED_LIMIT, () -> run(seed, builds), "seed " + seed);
            }
        }
        System.out.println(SEEDS.count() + " seeds: " + coverage);
        assertEquals(List.of(), failures);
    }

    @Test
    void aRetiredGroupNeverMeetsItsSuccessor(@TempDir Path directory) throws IOException {
        retire(directory, RETIREMENTS.toArray());
    }

    /** Mutants name this test, because all seeds of a deep run exceed their time limit. */
    @Test
    void theFirstRetirementsPass(@TempDir Path directory) throws IOException {
        retire(directory, 0, 1, 2, 3);
    }

    private void retire(Path directory, long... seeds) throws IOException {
        try (Builds builds = new Builds(directory)) {
            for (long seed : seeds) {
                try (RetirementRun run = new RetirementRun(seed, builds.of(Edition.FIRST), this::count)) {
                    report(seed, run::run, run::timeline);
                }
                // A seed that fails waits long.
                assertEquals(List.of(), failures);
            }
        }
        System.out.println(seeds.length + " seeds: " + coverage);
    }

    @Test
    void aNodeThatCrashesAsItRejoinsAGroupIsReadmitted(@TempDir Path directory) throws IOException {
        try (Builds builds = new Builds(directory);
                RetirementRun run = new RetirementRun(26, builds.of(Edition.FIRST), this::count)) {
            report(26, run::run, run::timeline);
        }
        assertEquals(List.of(), failures);
    }

    @Test
    void theSnapshotOfARetiredGroupDoesNotReturnAfterAPowerLoss(@TempDir Path directory) throws IOException {
        try (Builds builds = new Builds(directory);
                RetirementRun run = new RetirementRun(28_014_978, builds.of(Edition.FIRST), this::count)) {
            report(28_014_978, run::run, run::timeline);
        }
        assertEquals(List.of(), failures);
    }

    @Test
    void theMigrationOfANewClusterIsNotForgottenAfterAPowerLoss(@TempDir Path directory) throws IOException {
        try (Builds builds = new Builds(directory)) {
            // The only node loses power before its first snapshot, and starts a build without that migration.
            run(211_595_475, builds);
        }
        assertEquals(List.of(), failures);
        assertEquals(1, coverage.get("crash stopped"), coverage::toString);
    }

    private void run(long seed, Builds builds) {
        try (RecoveryRun run = new RecoveryRun(seed, builds, this::count)) {
            report(seed, run::run, run::timeline);
        }
    }

    private void count(String event) {
        coverage.merge(event, 1, Integer::sum);
    }

    private void report(long seed, Runnable run, Supplier<String> timeline) {
        try {
            run.run();
        } catch (AssertionError | RuntimeException e) {
            failures.add(e.toString().lines().findFirst().orElseThrow() + "; repeat it with "
                    + SeedRange.command("GeneratedRecoveryTest", seed));
            System.out.println(timeline.get() + "\n" + failures.getLast());
            e.printStackTrace(System.out);
        }
    }
}
