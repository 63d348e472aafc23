package io.muster.service.lock;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Tag("deep")
class BusyNodeTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);

    @Test
    void aNodeTakesAndKeepsALockWhileUserCodeOccupiesAllCarriers() throws Exception {
        MusterNode.Builder builder = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(0)
                .property("muster.data.dir", "memory:")
                .property("muster.lease.ttl", "3s");
        int carriers = Runtime.getRuntime().availableProcessors();
        AtomicInteger computing = new AtomicInteger();
        AtomicBoolean done = new AtomicBoolean();
        try (Services services = Services.start(builder, Service.LOCKS)) {
            for (int i = 0; i < carriers; i++) {
                services.node().host().start("job", () -> {
                    computing.incrementAndGet();
                    while (!done.get()) {
                        Thread.onSpinWait();
                    }
                });
            }
            Await.until("all carriers are busy", TIMEOUT, () -> computing.get() == carriers);
            try (Held held = services.locks().lock("export").acquire(TIMEOUT)) {
                services.node().host().sleep(Duration.ofSeconds(5));
                assertTrue(held.valid());
            }
            assertTrue(services.locks().holder("export").isEmpty());
        } finally {
            done.set(true);
        }
    }
}
