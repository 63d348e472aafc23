package io.muster.node.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterEvent;
import io.muster.node.threads.ContainerContext;
import io.muster.node.threads.NodeEnvironment;
import io.muster.testing.scale.Timeouts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DroppedEventsTest {
    @Test
    void aSlowListenerLearnsHowManyEventsItMissed() throws Exception {
        EventHub hub = new EventHub(NodeEnvironment.REAL, ContainerContext.NONE);
        hub.describe("n1", List.of("default", "muster-quiet"));
        List<ClusterEvent> heard = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        CountDownLatch all = new CountDownLatch(1026);
        hub.listen(event -> {
            heard.add(event);
            blocked.complete(true);
            released.join();
            all.countDown();
        });
        for (int term = 0; term < 1100; term++) {
            hub.publish(new ClusterEvent.MemberJoined("muster-quiet", term, "n2"));
            blocked.get(Timeouts.scale(30), TimeUnit.SECONDS);
        }
        released.complete(true);
        assertTrue(all.await(Timeouts.scale(30), TimeUnit.SECONDS));
        assertEquals(new ClusterEvent.EventsDropped("muster-quiet", 76, "n1", 75), heard.get(1));
        assertEquals(new ClusterEvent.MemberJoined("muster-quiet", 76, "n2"), heard.get(2));
    }
}
