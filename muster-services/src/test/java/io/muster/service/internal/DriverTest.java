package io.muster.service.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import java.time.Duration;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DriverTest {
    @Test
    void neitherAnErrorNorAnInterruptOfAStepEndsTheDriver() {
        try (ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.LOCKS)) {
            AtomicInteger steps = new AtomicInteger();
            new Driver(cluster.sim().node("n1").host(), "test").start(() -> {
                switch (steps.incrementAndGet()) {
                    case 1 -> throw new ServiceConfigurationError("planted");
                    case 2 -> Thread.currentThread().interrupt();
                    default -> {}
                }
                return Driver.IDLE;
            });
            cluster.sim().runFor(Duration.ofSeconds(5));
            assertTrue(steps.get() > 3, steps + " steps");
        }
    }
}
