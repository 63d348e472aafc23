package io.muster.node.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ClusterEvent;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.LogLines;
import io.muster.node.threads.ContainerContext;
import io.muster.node.threads.NodeEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class EventHubTest {
    private final EventHub hub = new EventHub(NodeEnvironment.REAL, ContainerContext.NONE);
    private final List<Long> heard = new CopyOnWriteArrayList<>();

    private void publish(long from, long to) {
        LongStream.rangeClosed(from, to).forEach(term -> hub.publish(new ClusterEvent.NodeReady("g", term, "n1")));
    }

    private void await(long from, long to) {
        List<Long> expected = LongStream.rangeClosed(from, to).boxed().toList();
        Await.until("all events", () -> heard.size() >= expected.size());
        assertEquals(expected, List.copyOf(heard));
    }

    @Test
    void theFirstListenerReceivesEventsPublishedBeforeItWasRegistered() {
        publish(1, 3);
        hub.listen(event -> heard.add(event.term()));
        publish(4, 5);
        await(1, 5);
    }

    @Test
    void listenerErrorAffectsNeitherOtherListenersNorLaterEvents() {
        hub.listen(event -> {
            throw new StackOverflowError("planted");
        });
        hub.listen(event -> heard.add(event.term()));
        publish(1, 1);
        await(1, 1);
        publish(2, 3);
        await(1, 3);
    }

    @Test
    void oldestEventsAreDroppedIfTheQueueFillsUpBeforeAListenerIsAdded() {
        publish(1, 3_000);
        hub.listen(event -> heard.add(event.term()));
        await(3_000 - 1_023, 3_000);
    }

    @Test
    void eventLoggingIsRateLimited() {
        try (LogLines lines = new LogLines()) {
            EventHub fresh = new EventHub(new FrozenClock(), ContainerContext.NONE);
            for (int group = 0; group < 10_000; group++) {
                fresh.publish(new ClusterEvent.NodeReady("g" + group, 1, "planted"));
            }
            assertEquals(100, lines.with("planted").size());
        }
    }

    /** An environment whose clock stands still. */
    private static final class FrozenClock implements NodeEnvironment {
        @Override
        public long nanoTime() {
            return 0;
        }
    }

    @Test
    void allEventsOfConcurrentPublishersArriveInTheOrderInWhichEachPublishedThem() throws InterruptedException {
        hub.listen(event -> heard.add(event.term()));
        List<Thread> publishers = new ArrayList<>();
        for (int p = 0; p < 4; p++) {
            int first = p * 1_000;
            publishers.add(Thread.ofVirtual().start(() -> publish(first, first + 199)));
        }
        for (Thread publisher : publishers) {
            publisher.join();
        }
        Await.until("all events", () -> heard.size() == 800);
        for (int p = 0; p < 4; p++) {
            int first = p * 1_000;
            assertEquals(
                    LongStream.rangeClosed(first, first + 199).boxed().toList(),
                    List.copyOf(heard).stream()
                            .filter(term -> term / 1_000 == first / 1_000)
                            .toList());
        }
    }

    @Test
    void readinessEventsOfAllBuiltInServicesAreSummarizedInOneLogLine() {
        List<String> groups = List.of("first", "muster-locks", "muster-shard-0", "muster-shard-1");
        hub.describe("n1", groups);
        try (LogLines lines = new LogLines()) {
            for (String group : groups) {
                hub.publish(new ClusterEvent.LeaderElected(group, 1, "summed"));
                hub.publish(new ClusterEvent.NodeReady(group, 1, "summed"));
            }
            groups.forEach(group -> hub.publish(new ClusterEvent.NodeNotReady(group, 1, "summed", "why")));
            assertEquals(3, lines.with("node=summed").size());
            assertEquals(
                    List.of(
                            "all 3 groups of the services are ready",
                            "the groups of the services are not all ready; the first is muster-locks: why"),
                    lines.with("groups of the services"));
        }
    }
}
