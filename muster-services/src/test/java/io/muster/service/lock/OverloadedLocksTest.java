package io.muster.service.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests for locks wait in front of the log, behind slow disks. */
@Tag("slow")
class OverloadedLocksTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.LOCKS);

    private Held held;
    private List<CompletableFuture<Held>> requests;

    private Held acquire(String name) throws Exception {
        return cluster.on("n1").locks().lock(name).acquire(WAIT);
    }

    @BeforeEach
    void overload() throws Exception {
        held = acquire("held");
        cluster.sim().world().nodes().forEach(node -> node.slowness().disk(100_000));
        requests = IntStream.range(0, 300)
                .mapToObj(i -> cluster.fork("n1", () -> acquire("other " + i)))
                .toList();
        cluster.sim().runFor(Duration.ofMillis(20));
    }

    private long claims(String prefix) {
        return cluster.on("n1").locks().list("", 1_000).stream()
                .filter(lock -> lock.name().startsWith(prefix))
                .count();
    }

    @Test
    void anUnlockPassesTheWaitingRequests() {
        held.close();
        cluster.sim().runUntil("the unlock", WAIT, () -> claims("held") == 0);
        assertTrue(claims("other") < requests.size());
    }

    @Test
    void aWithdrawalThatPassesItsOwnRequestLeavesNoClaim() {
        AtomicReference<Thread> caller = new AtomicReference<>();
        CompletableFuture<Held> request = cluster.fork("n1", () -> {
            caller.set(Thread.currentThread());
            return acquire("withdrawn");
        });
        cluster.sim().runFor(Duration.ofMillis(20));
        caller.get().interrupt();
        requests.forEach(cluster.sim()::await);
        cluster.sim().runFor(Duration.ofMillis(500));

        assertTrue(request.isCompletedExceptionally());
        assertEquals(0, claims("withdrawn"));
    }

    @Test
    void aLongWaitOutlastsTheRefusalOfItsRequest() throws Exception {
        Map<String, String> keys = Map.of("muster.limits.queue", "8");
        try (ServiceCluster small = new ServiceCluster(2, keys, services -> {}, Service.LOCKS)) {
            small.on("n1").locks().lock("first").acquire(WAIT).close();
            IntStream.range(0, 40)
                    .mapToObj(i -> small.fork(
                            "n1", () -> small.on("n1").locks().lock("l" + i).acquire(WAIT)))
                    .toList()
                    .forEach(request -> assertTrue(small.sim().await(request).valid()));
            assertTrue(small.sim().node("n1").metrics().get("muster_overload_refused_total") > 0);
        }
    }
}
