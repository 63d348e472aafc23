package io.muster.service.topic.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.TransientTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransientTopicTest {
    private static TransientTopic<Integer> topic(ServiceCluster cluster, String node) {
        return cluster.on(node).topics().transientTopic("prices", Integer.class);
    }

    @Test
    void aSlowSubscriberIsCutOffWhileTheOthersGetEverythingInOrder() {
        try (ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.TOPICS)) {
            cluster.sim().runFor(Duration.ofSeconds(2));
            List<Integer> local = new ArrayList<>();
            List<Integer> remote = new ArrayList<>();
            Subscription here = topic(cluster, "n1").subscribe(local::add);
            Subscription fast = topic(cluster, "n2").subscribe(remote::add);
            Subscription slow = topic(cluster, "n2")
                    .subscribe(price -> cluster.sim().node("n2").host().sleep(Duration.ofSeconds(1)));
            Subscription wrong = cluster.on("n2")
                    .topics()
                    .transientTopic("prices", String.class)
                    .subscribe(text -> {});
            long lastIndex =
                    cluster.sim().node("n1").group(TopicState.GROUP).status().lastIndex();
            cluster.sim().pause("n3", Duration.ofSeconds(30));
            for (int i = 0; i < 6000; i++) {
                topic(cluster, "n1").publish(i);
                if (i % 2000 == 1999) {
                    cluster.sim().runFor(Duration.ofMillis(600));
                }
            }
            assertEquals(IntStream.range(0, 6000).boxed().toList(), remote);
            assertEquals(remote, local);
            assertEquals(
                    CloseReason.TOO_SLOW, slow.closed().toCompletableFuture().getNow(null));
            assertEquals(
                    CloseReason.WRONG_TYPE, wrong.closed().toCompletableFuture().getNow(null));
            assertFalse(fast.closed().toCompletableFuture().isDone());
            assertTrue(
                    cluster.sim().node("n1").group(TopicState.GROUP).status().lastIndex() <= lastIndex + 1,
                    "at most a new leader's entry");
            here.close();
            assertEquals(CloseReason.CLOSED, here.closed().toCompletableFuture().getNow(null));
        }
    }

    @Test
    void messagesForADeadNodeAreCountedAndItReceivesAgainAfterItsRestart() {
        List<Integer> seen = new ArrayList<>();
        try (ServiceCluster cluster = new ServiceCluster(
                1,
                Map.of(),
                services -> {
                    if (services.node().id().equals("n3")) {
                        var _ = services.topics()
                                .transientTopic("prices", Integer.class)
                                .subscribe(seen::add);
                    }
                },
                Service.TOPICS)) {
            cluster.sim().runFor(Duration.ofSeconds(2));
            cluster.sim().crash("n3");
            topic(cluster, "n1").publish(1);
            cluster.sim().runFor(Duration.ofSeconds(6));
            assertEquals(1, cluster.sim().node("n1").metrics().get("muster_topic_messages_dropped_total"));
            cluster.sim().restart("n3");
            cluster.sim().runFor(Duration.ofSeconds(3));
            topic(cluster, "n1").publish(2);
            cluster.sim().runFor(Duration.ofSeconds(1));
            assertEquals(List.of(2), seen);
        }
    }
}
