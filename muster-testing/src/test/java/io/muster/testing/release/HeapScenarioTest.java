package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.inspect.History;
import io.muster.inspect.Rewindable;
import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A switch or a rewind whose copy does not fit the heap is refused, and the remedy in its message works. */
@Tag("slow")
class HeapScenarioTest {
    /** With the 30 % that a simulated runtime takes, a copy of this state does not fit a heap of 16 MiB. */
    private static final int STATE_BYTES = 10 << 20;

    private static final Map<String, String> LARGE = Map.of("muster.limits.heap", "64MiB");

    @AutoClose
    private JournalCluster cluster;

    private void start(int nodes, int stateBytes, String release) {
        cluster = new JournalCluster(
                7,
                nodes,
                stateBytes,
                Map.of("muster.limits.heap", "16MiB", "muster.release", release, "muster.history.retention", "1h"));
        cluster.awaitReady();
        write();
        cluster.running()
                .forEach(id -> cluster.administration(id).snapshot(JournalCluster.GROUP, Duration.ofSeconds(30)));
        write();
        cluster.sim.runFor(Duration.ofSeconds(2));
    }

    private void write() {
        cluster.sim.await(cluster.write("n1"));
    }

    private void assertRefused(String id) {
        cluster.sim.runFor(Duration.ofSeconds(30));
        assertFalse(cluster.isReady(id), cluster::describe);
        assertTrue(cluster.warning(id).matches("MUSTER-0611 .* no room .* Raise the heap .*"), cluster::describe);
        assertEquals(null, cluster.status(id).progress());
    }

    @Test
    void aRolloutStopsAtItsFirstNodeUntilEveryMemberHasRoom() {
        start(3, STATE_BYTES, "auto");
        cluster.deploy("n3", Build.B);
        assertRefused("n3");
        write();

        // The old nodes would have to hold the copy too.
        cluster.configure("n3", LARGE);
        cluster.deploy("n3", Build.B);
        assertRefused("n3");

        cluster.running().forEach(id -> cluster.configure(id, LARGE));
        cluster.rollOut(Build.A);
        cluster.rollOut(Build.B);
        write();
        assertTrue(cluster.isActive("n1", Build.B));
        assertEquals(4, cluster.verify(cluster.running()).size());
    }

    @Test
    void aSingleNodeNeedsRoomForTwoCopies() {
        start(1, STATE_BYTES / 2, "auto");
        cluster.deploy("n1", Build.B);
        assertRefused("n1");

        cluster.rollOut(Build.A);
        write();
        cluster.configure("n1", LARGE);
        cluster.rollOut(Build.B);
        write();
        assertEquals(4, cluster.verify(List.of("n1")).size());
    }

    @Test
    void theFirstReleaseWaitsForRoom() {
        start(3, STATE_BYTES, "off");
        cluster.running().forEach(id -> cluster.configure(id, Map.of("muster.release", "auto")));
        cluster.rollOut(Build.A);
        cluster.sim.runFor(Duration.ofSeconds(30));
        assertTrue(cluster.warning("n1").contains("no room for two copies"), cluster::describe);
        write();

        cluster.running()
                .forEach(id -> cluster.configure(id, Map.of("muster.release", "auto", "muster.limits.heap", "64MiB")));
        cluster.rollOut(Build.A);
        cluster.await("the first release", () -> cluster.isActive("n1", Build.A));
    }

    @Test
    void oneMemberWithALargerHeapCanRewind() {
        start(3, STATE_BYTES, "auto");
        String refusal =
                assertThrows(ServiceException.class, () -> rewind("n3")).getMessage();
        assertTrue(refusal.contains("no room for a second copy"), refusal);

        cluster.configure("n3", LARGE);
        cluster.deploy("n3", Build.A);
        cluster.awaitReady();
        cluster.sim.runFor(Duration.ofSeconds(5));
        assertEquals(2, rewind("n3"));
    }

    private int rewind(String id) {
        Rewindable code = new Rewindable() {
            @Override
            public void withCopy(Consumer<CommandHandler> use) {
                use.accept(new Journal(Build.A, STATE_BYTES));
            }
        };
        return cluster.replicas(id)
                .history()
                .rewind(
                        JournalCluster.GROUP,
                        code,
                        History.LATEST,
                        null,
                        Duration.ofSeconds(30),
                        past -> ((Journal) past.handler()).lines().size());
    }
}
