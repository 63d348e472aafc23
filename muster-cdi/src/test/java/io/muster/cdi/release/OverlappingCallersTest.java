package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.lite.SavingCallers.Accepted;
import io.muster.lite.SavingCallers.Carts;
import io.muster.lite.SavingCallers.Checkout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The callers that the deployment accepts lose nothing when their requests overlap on three nodes. */
@Tag("slow")
class OverlappingCallersTest {
    private static final int CALLERS = 6;
    private static final int ROUNDS = 10;

    private final AtomicIntegerArray deletions = new AtomicIntegerArray(ROUNDS);

    @Test
    void noAcknowledgedChangeIsLost(@TempDir Path directory) throws Exception {
        try (BeanCluster cluster = new BeanCluster(directory, 3);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            cluster.useSmallSegments();
            cluster.startAll(Carts.class, Checkout.class, Accepted.class);
            Carts carts = cluster.on(1, Carts.class);
            for (int round = 0; round < ROUNDS; round++) {
                cluster.on(1, Accepted.class).savesOrFinds("old " + round, true);
            }

            List<Callable<Boolean>> callers = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                int caller = i;
                callers.add(() -> call(cluster, caller));
            }
            for (Future<Boolean> each : threads.invokeAll(callers)) {
                assertTrue(each.get());
            }

            for (String owner : List.of("locked", "written", "versioned")) {
                assertEquals(
                        CALLERS * ROUNDS,
                        Set.copyOf(carts.find(owner).orElseThrow().items()).size(),
                        owner);
            }
            for (int round = 0; round < ROUNDS; round++) {
                assertEquals(1, deletions.get(round));
            }
            Set<String> mailed = new HashSet<>();
            List.of(1, 2, 3)
                    .forEach(node ->
                            mailed.addAll(cluster.on(node, Accepted.class).mails()));
            assertEquals(CALLERS * ROUNDS, mailed.size());
            assertEquals(List.of(), carts.pending());
        }
    }

    private boolean call(BeanCluster cluster, int caller) throws Exception {
        int node = 1 + caller % 3;
        Accepted desk = cluster.on(node, Accepted.class);
        boolean found = true;
        for (int round = 0; round < ROUNDS; round++) {
            String item = caller + "/" + round;
            found &= desk.savesAndFinds(item)
                    && desk.savesOrFinds(item, false).owner().equals(item);
            deletions.addAndGet(round, desk.deletes("old " + round) ? 1 : 0);
            desk.addsUnderAClusterLock("locked", item);
            cluster.on(node, Checkout.class).add("written", item);
            while (!desk.addsToAVersion("versioned", item)) {
                Thread.onSpinWait();
            }
            cluster.on(node, Carts.class).order("order " + item);
            desk.mailsPending();
        }
        return found;
    }
}
