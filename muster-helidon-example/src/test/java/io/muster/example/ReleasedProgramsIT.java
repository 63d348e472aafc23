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
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles the programs of each release, unchanged, against this build, and runs them and their own tests. */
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

    /** The tests of the libraries that use only the API and read no file of the checkout. A release may lack some. */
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

    /** The tests that expect a wrong result, as {@code COMMIT Class#method}, each with that result. */
    private static final Map<String, String> CORRECTED = Map.of(
            "2c77144 PlantedViolationTest#explanationShowsTheLongestOrderedBeginningAndWhatFitsNowhere",
            "the explanation called the linearizable prefix a 'beginning that has an order'",
            "2c77144 PlantedViolationTest#definiteFailureThatAppearsIsFoundAndNamed",
            "the explanation said that a history 'would fit' where it meant 'would be linearizable'");

    /** This test was written for SmallRye Config, and does not deploy with the Helidon Config of this module. */
    private static final String NEEDS_SMALLRYE =
            "SimulatedApplicationTest#aReplicaThatStopsFailsTheTestThoughTheOthersGoOn";

    /** The tests that inject faults for long or need a server. They run with {@code -Dmuster.programs.all=true}. */
    private static final List<String> LONG = List.of(
            "BlackBoxIT",
            "ClusterIT#aStoppedFollowerHarmsNobodyAndAStoppedLeaderLosesNothing",
            "ClusterIT#killedLeadersAndAKilledClusterLoseNothingAndDoubleNothing",
            "ClusterIT#withTwoOfThreeDownNothingIsPromised",
            "LocksAndSchedulesIT",
            "OperationsIT",
            "OrdersIT#keepTheirContractUnderFaults",
            "PlacementIT",
            "RepairsIT",
            "SignUpIT",
            "TemporalOrdersIT",
            "WalletsIT");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    static List<String> releases() {
        return Releases.newest(Releases.ALL.size());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theExamplePassesItsOwnTests(String release) throws Exception {
        GitHistory.extract(release, EXAMPLE, root);
        for (String source : NOT_PROGRAMS) {
            Files.deleteIfExists(root.resolve(EXAMPLE).resolve("src/test/java").resolve(source));
        }
        Files.createDirectories(root.resolve(CLI).getParent());
        Files.copy(Path.of("..", CLI), root.resolve(CLI));
        ReleasedProgram example = ReleasedProgram.compile(root.resolve(EXAMPLE));
        example.jarWithLibraries(EXAMPLE, "io.muster.example.Main");
        example.test(leftOut(release));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theTestsThatUseOnlyTheApiPass(String release) throws Exception {
        GitHistory.extract(release, "*/src/test/java/*", root);
        List<Path> roots = LIBRARIES.stream()
                .map(module -> root.resolve(module).resolve("src/test/java"))
                .toList();
        List<Path> tests = new ArrayList<>();
        for (Path sources : roots) {
            tests.addAll(ReleasedProgram.filesIn(sources));
        }
        tests.removeIf(file -> !API_TESTS.contains(file.getFileName().toString().replace(".java", "")));
        ReleasedProgram.test(root, tests, roots, leftOut(release));
    }

    private static List<String> leftOut(String release) {
        List<String> tests = new ArrayList<>(List.of(NEEDS_SMALLRYE));
        CORRECTED.keySet().stream()
                .filter(test -> test.startsWith(release + " "))
                .forEach(test -> tests.add(test.substring(release.length() + 1)));
        if (!Boolean.getBoolean("muster.programs.all")) {
            tests.addAll(LONG);
        }
        return tests;
    }

    /** The first release has no archetype. */
    static List<String> releasesWithArchetype() {
        return Releases.newest(Releases.ALL.size() - 1);
    }

    @ParameterizedTest
    @MethodSource("releasesWithArchetype")
    void theGeneratedServiceKeepsItsWritesAndKeysWhenItsLeaderIsKilled(String release) throws Exception {
        Path jar = ReleasedProgram.compile(generate(release)).jar("service", "io.helidon.Main");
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
    private Path generate(String release) throws IOException, InterruptedException {
        GitHistory.extract(release, TEMPLATE, root);
        Path service = root.resolve(TEMPLATE);
        for (Path file : ReleasedProgram.filesIn(service.resolve("src"))) {
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replaceAll("(?m)^#set\\(.*\n", "")
                            .replaceAll("(?ms)^#if\\(\\$quarkus\\)$.*?^#end$", "")
                            .replace("${package}", "com.example.stock")
                            .replace("${artifactId}", "stock"));
        }
        return service;
    }

    private static String receive(NodeProcess node, String key) {
        return text(node.http().within(Timeouts.seconds(30)).post("/stock/nails?count=5", "text/plain", "", key));
    }

    private static String text(Answer answer) {
        assertEquals(200, answer.code(), answer::toString);
        return answer.body().strip();
    }
}
