package io.muster.node.env;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class CoarseParkingTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final List<Thread> sweepers = new CopyOnWriteArrayList<>();
    private final CoarseParking parking =
            new CoarseParking(2_000_000, task -> sweepers.add(Thread.startVirtualThread(task)));

    @Test
    void aParkEndsByItselfAndTheSweeperEndsAfterIt() throws InterruptedException {
        for (int i = 1; i <= 2; i++) {
            assertTrue(Thread.startVirtualThread(() -> parking.park(this, 30_000_000))
                    .join(PATIENCE));
            assertTrue(sweepers.size() >= i);
            assertTrue(sweepers.getLast().join(PATIENCE));
        }
    }

    @Test
    void anUnparkEndsAnUnboundedPark() throws InterruptedException {
        Thread waiter = Thread.startVirtualThread(() -> parking.park(this, Long.MAX_VALUE));
        LockSupport.unpark(waiter);
        assertTrue(waiter.join(PATIENCE));
    }
}
