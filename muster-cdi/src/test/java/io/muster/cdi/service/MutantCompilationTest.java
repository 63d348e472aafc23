package io.muster.cdi.service;

import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Compiles each mutant of both lists, and runs none. It lists the mutants that a refactoring has broken. */
@Tag("deep")
class MutantCompilationTest {
    @AutoClose
    private final MutantHarness harness = new MutantHarness();

    @TestFactory
    Stream<DynamicTest> everyMutantMatchesItsSourceAndCompiles() throws Exception {
        return harness.testsOf("CompiledMutants");
    }
}
