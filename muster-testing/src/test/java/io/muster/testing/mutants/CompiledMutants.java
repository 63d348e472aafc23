package io.muster.testing.mutants;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Turns each mutant of both lists into a test that compiles it. {@code MutantCompilationTest} loads it by name. */
public final class CompiledMutants implements Callable<Stream<DynamicTest>> {
    /** Called by reflection. */
    public CompiledMutants() {}

    @Override
    public Stream<DynamicTest> call() throws IOException {
        return Stream.concat(MutationGateTest.catalogue().stream(), ServiceMutants.catalogue().stream())
                .map(mutant -> DynamicTest.dynamicTest(mutant.id(), () -> check(mutant)));
    }

    private static void check(Mutant mutant) throws IOException {
        assertFalse(MutantCompiler.compile(mutant).isEmpty(), mutant.id());
        assertDoesNotThrow(mutant::tests);
    }
}
