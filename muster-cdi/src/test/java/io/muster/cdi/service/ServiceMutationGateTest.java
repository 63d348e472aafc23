package io.muster.cdi.service;

import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Requires each mutant of the services and of CDI to fail the test that it names. {@code -Dmuster.mutant=MS1,MS2}
 * selects mutants.
 */
@Tag("deep")
class ServiceMutationGateTest {
    @AutoClose
    private final MutantHarness harness = new MutantHarness();

    /** Returns which half of the mutants this class runs. {@link SecondServiceMutationGateTest} runs the other. */
    int half() {
        return 0;
    }

    @TestFactory
    Stream<DynamicTest> everyMutantFailsItsTest() throws Exception {
        return harness.testsOf("ServiceMutants", half());
    }
}
