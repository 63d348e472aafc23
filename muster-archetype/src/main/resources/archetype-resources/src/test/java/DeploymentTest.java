#set($quarkus = $runtime.equalsIgnoreCase("quarkus"))
package ${package};

import static org.junit.jupiter.api.Assertions.assertEquals;

#if($quarkus)
import io.quarkus.test.junit.QuarkusTest;
#else
import io.helidon.microprofile.testing.junit5.HelidonTest;
#end
import io.muster.cdi.Cluster;
import io.muster.cdi.Leadership;
import jakarta.inject.Inject;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Starts the service on one node. Any mistake that Muster finds in a bean fails this test. */
#if($quarkus)
@QuarkusTest
#else
@HelidonTest
#end
class DeploymentTest {
    @Inject
    Cluster cluster;

    @Inject
    Leadership leadership;

    @Test
    void theServiceStarts() {
        assertEquals(cluster.self(), leadership.awaitLeader(Duration.ofSeconds(30)));
    }
}
