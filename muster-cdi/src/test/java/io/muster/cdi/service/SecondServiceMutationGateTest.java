package io.muster.cdi.service;

import org.junit.jupiter.api.Tag;

/**
 * Runs the second half of the mutants of the services. A class of its own runs beside the first, on a second core.
 */
@Tag("deep")
class SecondServiceMutationGateTest extends ServiceMutationGateTest {
    @Override
    int half() {
        return 1;
    }
}
