package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.Outcome;
import io.muster.RequestException;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class RequestScenarioTest {
    @Test
    void aRequestToAnotherFollowerSucceedsUntilAPartitionMakesItsOutcomeUnknown() {
        SimCluster cluster = SimCluster.start(1, SimOptions.THREE_NODES);
        SimNode leader = cluster.leader();
        SimNode from = cluster.otherThan(leader);
        SimNode to = cluster.otherThan(leader, from);
        cluster.run(1_000);
        to.call(node -> node.requests().serve("echo", CompletableFuture::completedFuture));
        byte[] body = {4, 2};
        Supplier<CompletableFuture<byte[]>> send =
                () -> from.call(node -> node.requests().send(to.name(), "echo", body, Duration.ofSeconds(1)));

        CompletableFuture<byte[]> answered = send.get();
        cluster.await("the response", 500, answered::isDone);
        assertArrayEquals(body, answered.join());

        cluster.isolate(to);
        CompletableFuture<byte[]> lost = send.get();
        cluster.await("the failure", 1_500, lost::isDone);
        assertEquals(
                Outcome.UNKNOWN,
                assertInstanceOf(RequestException.class, lost.exceptionNow()).outcome());
    }
}
