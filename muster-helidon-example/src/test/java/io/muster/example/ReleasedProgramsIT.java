package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.process.Answer;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the programs of the previous release, unchanged, against this build, and runs them and their own tests. */
@Tag("deep")
class ReleasedProgramsIT {
    private static final String EXAMPLE = "muster-helidon-example";
    private static final String TEMPLATE = "muster-archetype/src/main/resources/archetype-resources";
    private static final String CLI = "muster-cli/target/muster-cli.jar";

    /**
     * The sources that are no part of a program: they use internal classes or other files of the checkout, or run the
     * code of an earlier release.
     */
    private static final List<String> NOT_PROGRAMS = List.of(
            "io/muster/config/ConfigPageTest.java",
            "io/muster/example/DeploymentIT.java",
            "io/muster/example/FrozenApplicationIT.java",
            "io/muster/example/ImageIT.java",
            "io/muster/example/KilledUpgradeIT.java",
            "io/muster/example/KubernetesIT.java",
            "io/muster/example/RecoveryIT.java",
            "io/muster/example/ReleasedLimitsIT.java",
            "io/muster/example/ReleasedProgramsIT.java",
            "io/muster/example/RewindDrillIT.java",
            "io/muster/example/UpgradeIT.java",
            "io/muster/example/launcher/LocalClusterIT.java",
            "io/muster/example/launcher/WindowsIT.java");

    private static final List<String> LIBRARIES =
            List.of("muster-node", "muster-testing", "muster-services", "muster-cdi");

    /** The tests of the libraries that use only the API and read no file of the checkout. */
    private static final Set<String> API_TESTS = Set.of(
            "AnswerTest",
            "ApplicationExceptionsTest",
            "BulkAndNoticesTest",
            "BusyReplicaTest",
            "CallerTest",
            "CronTest",
            "EntityBindingTest",
            "FoundBeansTest",
            "HostNameTest",
            "JobBindingTest",
            "LargeMapTest",
            "LazyIndexTest",
            "MisfireBindingTest",
            "PlantedViolationTest",
            "PublishedEventsTest",
            "RateTest",
            "RecorderTest",
            "RegisteredCodeTest",
            "ReplicatedMethodTest",
            "SeatsTest",
            "SessionTokenTest",
            "ShardBackupTest",
            "SharedObjectsTest",
            "SimulatedApplicationTest",
            "TaskBindingTest",
            "TestDoublesTest",
            "UserCodeTest",
            "UserErrorsTest",
            "VoidedBeanWriteTest",
            "VoidedCommandTest",
            "WorkflowBindingTest");

    /** The tests, as {@code Class#method}, that expect what has changed, each with its step in the changelog. */
    private static final Map<String, String> CHANGED = Map.of(
            "HostNameTest#productionNodeWithAChangedHostNameRequiresAConfiguredId",
            "none: muster.node.id defaults to the stored id");

    /** This test was written for SmallRye Config, and does not deploy with the Helidon Config of this module. */
    private static final String NEEDS_SMALLRYE =
            "SimulatedApplicationTest#aReplicaThatStopsFailsTheTestThoughTheOthersGoOn";

    /** The tests that inject faults for long or need a server. They run with {@code -Dmuster.programs.all=true}. */
    private static final List<String> LONG = List.of(
            "BlackBoxIT",
            "ClusterIT#aStoppedFollowerHarmsNobodyAndAStoppedLeaderLosesNothing",
            "ClusterIT#killedLeadersAndAKilledClusterLoseNothingAndDoubleNothing",
            "ClusterIT#withTwoOfThreeDownNothingIsPromised",
            "FullHeapIT",
            "LocksAndSchedulesIT",
            "LongRunIT",
            "OperationsIT",
            "OrdersIT#keepTheirContractUnderFaults",
            "PlacementIT",
            "RepairsIT",
            "SignUpIT",
            "TemporalOrdersIT",
            "WalletsIT");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    @Test
    void theExamplePassesItsOwnTests() throws Exception {
        ReleasedExample.extractUpgraded(root);
        for (String source : NOT_PROGRAMS) {
            Files.deleteIfExists(root.resolve(EXAMPLE).resolve("src/test/java").resolve(source));
        }
        Files.createDirectories(root.resolve(CLI).getParent());
        Files.copy(Path.of("..", CLI), root.resolve(CLI));
        ReleasedProgram example = ReleasedProgram.compile(root.resolve(EXAMPLE));
        example.jarWithLibraries(EXAMPLE, "io.muster.example.Main");
        example.test(leftOut());
    }

    @Test
    void theTestsThatUseOnlyTheApiPass() throws Exception {
        GitHistory.extract(Releases.PREVIOUS, "*/src/test/java/*", root);
        List<Path> roots = LIBRARIES.stream()
                .map(module -> root.resolve(module).resolve("src/test/java"))
                .toList();
        List<Path> tests = new ArrayList<>();
        for (Path sources : roots) {
            tests.addAll(ReleasedProgram.filesIn(sources));
        }
        tests.removeIf(file -> !API_TESTS.contains(file.getFileName().toString().replace(".java", "")));
        ReleasedProgram.test(root, tests, roots, leftOut());
    }

    private static List<String> leftOut() {
        List<String> tests = new ArrayList<>(List.of(NEEDS_SMALLRYE));
        tests.addAll(CHANGED.keySet());
        if (!Boolean.getBoolean("muster.programs.all")) {
            tests.addAll(LONG);
        }
        return tests;
    }

    @Test
    void theGeneratedServiceKeepsItsWritesAndKeysWhenItsLeaderIsKilled() throws Exception {
        Path jar = ReleasedProgram.compile(generate()).jar("service", "io.helidon.Main");
        List<String> command = ProcessCluster.javaJar(jar, "-XX:TieredStopAtLevel=1");
        try (ProcessCluster cluster = ProcessCluster.startWithoutProxies(3, root.resolve("nodes"), command)) {
            try {
                cluster.awaitReady();
                NodeProcess leader = cluster.leader();
                List<NodeProcess> others = cluster.others(leader);
                assertEquals("5", receive(others.getFirst(), "first"));
                leader.kill();
                cluster.leader(others);
                assertEquals("5", receive(others.getLast(), "first"));
                assertEquals("10", receive(others.getLast(), "second"));
                assertEquals("10", text(others.getFirst().http().get("/stock/nails")));
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            }
        }
    }

    /** Fills in the template as the archetype does for Helidon. */
    private Path generate() throws IOException, InterruptedException {
        GitHistory.extract(Releases.PREVIOUS, TEMPLATE, root);
        Path service = root.resolve(TEMPLATE);
        for (Path file : ReleasedProgram.filesIn(service.resolve("src"))) {
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replaceAll("(?m)^#set\\(.*\n", "")
                            .replaceAll("(?ms)^#if\\(\\$quarkus\\)$.*?^#(else|end)$", "")
                            .replaceAll("(?m)^#(if\\(!\\$quarkus\\)|end)$", "")
                            .replace("${package}", "com.example.stock")
                            .replace("${artifactId}", "stock"));
        }
        return service;
    }

    private static String receive(NodeProcess node, String key) {
        return text(node.http()
                .within(Timeouts.seconds(30))
                .post("/stock/nails?count=5", "text/plain", "", RequestKeys.of(key)));
    }

    private static String text(Answer answer) {
        assertEquals(200, answer.code(), answer::toString);
        return answer.body().strip();
    }
}
