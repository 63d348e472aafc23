package io.muster.cdi.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.Cluster;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.testing.Sim;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.junit.jupiter.api.Test;

class ServiceReadinessTest {
    private static final String MISMATCH = "MUSTER-0889 this node cannot replay a workflow";

    private static final class Unverified extends ServiceRuntime {
        @Override
        public Optional<String> unready() {
            return Optional.of(MISMATCH);
        }
    }

    @Test
    void aNodeWhoseGroupIsReadyIsDownWhileAServiceIsNot() {
        try (Sim sim = Sim.open(1, 1)) {
            sim.advance(Duration.ofSeconds(5));
            Cluster cluster = sim.bean("n1", Cluster.class);
            assertEquals(
                    HealthCheckResponse.Status.UP,
                    new ReadinessCheck(cluster, new ServiceRuntime()).call().getStatus());

            HealthCheckResponse response = new ReadinessCheck(cluster, new Unverified()).call();
            assertEquals(HealthCheckResponse.Status.DOWN, response.getStatus());
            assertEquals(MISMATCH, response.getData().orElseThrow().get("reason"));
        }
    }
}
