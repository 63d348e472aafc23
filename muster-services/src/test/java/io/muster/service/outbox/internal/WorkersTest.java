package io.muster.service.outbox.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.Host;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class WorkersTest {
    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.LOCKS);

    private final Host host = cluster.sim().node("n1").host();
    private final List<String> begun = new ArrayList<>();

    /** Each run takes a second, and finds no rows. */
    private final Workers workers = new Workers(host, batch -> {
        begun.add(batch);
        Waits.doneUninterruptibly(host, new CompletableFuture<>(), Duration.ofSeconds(1));
        return false;
    });

    @Test
    void aBatchThatIsSubmittedDuringItsRunIsRepeatedAfterwardsAndDelaysNoOther() {
        workers.submit("a");
        cluster.sim().runFor(Duration.ofMillis(100));
        workers.submit("a");
        workers.submit("b");
        cluster.sim().runFor(Duration.ofMillis(100));
        assertEquals(List.of("a", "b"), begun);

        cluster.sim().runFor(Duration.ofSeconds(3));

        assertEquals(List.of("a", "b", "a"), begun);
    }

    @Test
    void successorsComeFirstAndLeaveHalfOfTheThreadsToOtherBatches() {
        IntStream.range(0, 32).forEach(n -> workers.submit("first " + n));
        cluster.sim().runFor(Duration.ofMillis(100));
        begun.clear();
        IntStream.range(0, 100).forEach(n -> workers.submit("other " + n));
        IntStream.range(0, 100).forEach(n -> workers.submitSuccessor("successor " + n));

        cluster.sim().runFor(Duration.ofSeconds(1));

        long successors =
                begun.stream().filter(batch -> batch.startsWith("successor")).count();
        assertEquals(List.of(32, 16), List.of(begun.size(), (int) successors));
    }

    @Test
    void aBatchThatNeverCommitsIsNotWatchedForEver() {
        workers.start();
        workers.watch("a");
        cluster.sim().runFor(Duration.ofSeconds(5));
        assertFalse(begun.isEmpty());
        begun.clear();

        cluster.sim().runFor(Duration.ofSeconds(10));

        assertEquals(List.of(), begun);
    }
}
