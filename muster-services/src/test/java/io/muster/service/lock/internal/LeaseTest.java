package io.muster.service.lock.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LeaseTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final ManualClock host = new ManualClock();
    private final NodeLease lease = new NodeLease(host, 1, TTL, 0);

    /** A host that only tells the monotonic time that the test sets. */
    private static final class ManualClock implements Host {
        private Duration now = Duration.ZERO;

        @Override
        public long nanoTime() {
            return now.toNanos();
        }

        @Override
        public InstantSource clock() {
            throw new AssertionError("a lease must not depend on the time of day");
        }

        @Override
        public Thread start(String name, Runnable task) {
            throw new AssertionError("a lease starts no task");
        }

        @Override
        public void sleep(Duration duration) {
            throw new AssertionError("a lease does not wait");
        }

        @Override
        public <T extends @Nullable Object> T await(CompletableFuture<T> future, Duration limit) {
            throw new AssertionError("a lease does not wait");
        }
    }

    @Test
    void aLeaseIsTrustedForNineTenthsOfItsTimeFromTheSendingOfTheRenewal() {
        host.now = Duration.ofSeconds(5);
        lease.renewed(Duration.ofSeconds(2).toNanos());

        host.now = Duration.ofSeconds(11).minusNanos(1);
        assertTrue(lease.valid());
        host.now = Duration.ofSeconds(11);
        assertFalse(lease.valid());
    }

    @Test
    void aLateAcknowledgementDoesNotMakeALapsedLeaseValidAgain() {
        host.now = TTL;
        assertFalse(lease.valid());
        lease.renewed(Duration.ofSeconds(8).toNanos());
        assertFalse(lease.valid());
    }
}
