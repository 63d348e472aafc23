package io.muster.testing.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Turns each mutant of {@code service-mutants.txt} into a test. This module cannot see the services, so {@code
 * ServiceMutationGateTest} in {@code muster-cdi} loads this class by name and runs the tests on its own class path.
 */
public final class ServiceMutants implements Callable<Stream<DynamicTest>> {
    private static final Path CATALOGUE = Path.of("../muster-testing/src/test/resources/service-mutants.txt");
    private static final Duration LIMIT = Timeouts.minutes(2);

    private final MutantJvm jvm = new MutantJvm(
            List.of(Sources.testClassesOf("muster-testing"), Sources.testClassesOf("muster-services")), List.of());
    private final Set<String> passing = new HashSet<>();
    private final int half;

    /** Creates the tests of one half of the mutants, 0 or 1. The first half takes all that are selected by id. */
    public ServiceMutants(int half) {
        this.half = half;
    }

    static List<Mutant> catalogue() throws IOException {
        return Mutant.parse(Files.readAllLines(CATALOGUE));
    }

    /** Returns a test for each mutant that {@code muster.mutant} selects, or for all. */
    @Override
    public Stream<DynamicTest> call() throws IOException {
        List<Mutant> all = catalogue();
        String selection = System.getProperty("muster.mutant", "");
        List<String> known = all.stream().map(Mutant::id).toList();
        List<String> ids = selection.isEmpty() ? known : List.of(selection.split(",", -1));
        for (String id : ids) {
            assertTrue(known.contains(id), "muster.mutant names '" + id + "': use the ids in " + CATALOGUE);
        }
        MutantSample sample = MutantSample.configured();
        return all.stream()
                .filter(mutant -> ids.contains(mutant.id()) && sample.includes(mutant))
                .filter(mutant -> half == (selection.isEmpty() ? halfOf(mutant) : 0))
                .map(mutant -> DynamicTest.dynamicTest(mutant.id() + " " + mutant.fault(), () -> check(mutant)))
                .onClose(jvm::close);
    }

    /** Mutants with the same test are in the same half, so that the test runs unchanged only once. */
    private static int halfOf(Mutant mutant) {
        return Math.floorMod(mutant.tests().getFirst().hashCode(), 2);
    }

    private void check(Mutant mutant) throws IOException {
        String test = mutant.tests().getFirst();
        Map<String, byte[]> mutated = MutantCompiler.compile(mutant);
        if (!passing.contains(test)) {
            assertEquals(
                    "",
                    runUnchanged(test),
                    "the test of " + mutant.id() + " fails without the mutant, so it proves nothing");
            passing.add(test);
        }
        String failure = run(test, mutated);
        assertNotEquals(
                "",
                failure,
                mutant.id() + " survives " + test + ": name or write a test that notices it;"
                        + " repeat it with .ci/test --deep ServiceMutationGateTest -Dmuster.mutant=" + mutant.id());
        System.out.println(mutant.id() + " " + mutant.fault() + " -> " + failure);
    }

    private String runUnchanged(String test) throws IOException {
        if (run(test, Map.of()).isEmpty()) {
            return "";
        }
        // An earlier test may have left static state in the shared classes, which a mutant's own copy does not have.
        jvm.close();
        return run(test, Map.of());
    }

    /** Returns the failure of a test, or an empty string. */
    private String run(String test, Map<String, byte[]> mutated) throws IOException {
        return jvm.run(mutated, List.of("test " + test), LIMIT);
    }
}
