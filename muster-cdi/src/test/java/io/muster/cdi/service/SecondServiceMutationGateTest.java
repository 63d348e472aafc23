package io.muster.cdi.service;

import java.io.IOException;
import org.junit.jupiter.api.Tag;

/**
 * Runs the second half of the mutants of the services. A class of its own gets a JVM of its own, and so a second core.
 * Two threads in one JVM would share loggers and system properties, which some of the tests observe.
 */
@Tag("deep")
class SecondServiceMutationGateTest extends ServiceMutationGateTest {
    SecondServiceMutationGateTest() throws IOException {}

    @Override
    int half() {
        return 1;
    }
}
