package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusterLatchTest extends CollectionFixture {
    private ClusterLatch latch(String node) {
        return on(node).latch("loaded");
    }

    private boolean await(String node) throws Exception {
        latch(node).await(MINUTE);
        return true;
    }

    @Test
    void aLatchOpensAtZeroAndStaysOpen() throws Exception {
        var early = cluster.fork("n3", () -> await("n3"));
        assertTrue(latch("n1").trySetCount(2));
        assertEquals(1, latch("n2").countDown());
        assertTrue(assertThrows(TimeoutException.class, () -> latch("n1").await(SECOND))
                .getMessage()
                .endsWith("its count is 1"));
        assertFalse(early.isDone());
        assertEquals(0, latch("n2").countDown());
        latch("n1").await(Duration.ZERO);
        sim.runFor(MOMENT);
        assertTrue(early.getNow(false));
        assertFalse(latch("n1").trySetCount(2));
        assertEquals(0, latch("n1").countDown());
    }

    @Test
    void aPartyCountsOnce() {
        latch("n1").trySetCount(2);
        assertEquals(1, latch("n1").countDown("east"));
        restartFromSnapshots();
        assertEquals(1, latch("n2").countDown("east"));
        assertEquals(0, latch("n2").countDown("west"));
    }

    @Test
    void aWaiterPassesALatchThatWasDeletedRightAfterItOpened() {
        latch("n1").trySetCount(1);
        String leader = sim.leader("muster-data");
        String slow = cluster.other(leader);
        var waiting = cluster.fork(slow, () -> await(slow));
        sim.runFor(MOMENT);
        sim.pause(slow, MOMENT);
        latch(leader).countDown();
        on(leader).delete("loaded");
        sim.runFor(SECOND);
        assertTrue(waiting.getNow(false));
        assertThrows(TimeoutException.class, () -> latch(slow).await(SECOND));
    }

    @Test
    void aLatchWithoutACountIsClosed() {
        assertEquals(
                "MUSTER-0835",
                assertThrows(ServiceException.class, latch("n1")::countDown).code());
        assertThrows(IllegalArgumentException.class, () -> latch("n1").trySetCount(-1));
        assertThrows(IllegalArgumentException.class, () -> latch("n1").countDown(""));
        assertEquals(OptionalInt.empty(), latch("n2").count());
        assertInstanceOf(InterruptedException.class, interrupt("n1", () -> await("n1")));
    }
}
