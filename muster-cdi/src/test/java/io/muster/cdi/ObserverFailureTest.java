package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterEvent;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class ObserverFailureTest {
    @ApplicationScoped
    public static class Failing {
        void sync(@Observes ClusterEvent.LeadershipAcquired event) {
            throw new AssertionError("sync");
        }

        void first(@ObservesAsync ClusterEvent.LeadershipAcquired event) {
            throw new IllegalStateException("first");
        }

        void second(@ObservesAsync ClusterEvent.LeadershipAcquired event) {
            throw new AssertionError("second");
        }
    }

    private static String rootMessage(Throwable failure) {
        return failure.getCause() == null ? String.valueOf(failure.getMessage()) : rootMessage(failure.getCause());
    }

    @Test
    void everyFailureOfAnObserverIsLogged() throws InterruptedException {
        BlockingQueue<String> logged = new LinkedBlockingQueue<>();
        Logger logger = Logger.getLogger("io.muster.cdi");
        logger.setFilter(line -> line.getThrown() == null || !logged.add(rootMessage(line.getThrown())));
        try (Container container = Container.of(Failing.class)) {
            Set<String> messages = new TreeSet<>();
            for (int i = 0; i < 3; i++) {
                messages.add(String.valueOf(logged.poll(Timeouts.scale(10), TimeUnit.SECONDS)));
            }
            assertEquals(Set.of("sync", "first", "second"), messages);
            assertTrue(container.get(Leadership.class).isLeader());
        } finally {
            logger.setFilter(null);
        }
    }
}
