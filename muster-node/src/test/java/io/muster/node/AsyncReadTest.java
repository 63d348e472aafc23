package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class AsyncReadTest extends WithCluster {
    @Test
    void asyncReadRunsOnAnotherThreadAndFailsWithoutAQuorum() {
        cluster = Cluster.started(directory, 3);
        Cluster.Member leader = cluster.leader();
        Cluster.Member follower = cluster.others(leader).getFirst();
        Group group = follower.node().group(Cluster.GROUP);
        for (int i = 1; i <= 20; i++) {
            leader.write("line");
            assertEquals(
                    i,
                    group.readAsync(
                                    Consistency.LINEARIZABLE,
                                    Cluster.TIMEOUT,
                                    () -> follower.local().size())
                            .join());
        }
        assertTrue(group.readAsync(
                        Consistency.LOCAL,
                        Cluster.TIMEOUT,
                        () -> Thread.currentThread().isVirtual())
                .join());

        RuntimeException own = new IllegalStateException("of the query");
        var failing = group.readAsync(Consistency.LINEARIZABLE, Cluster.TIMEOUT, () -> {
            throw own;
        });
        assertSame(own, assertThrows(CompletionException.class, failing::join).getCause());

        follower.gate().cut = true;
        var alone = group.readAsync(Consistency.LINEARIZABLE, Duration.ofMillis(100), () -> 1);
        assertInstanceOf(
                MusterException.class,
                assertThrows(CompletionException.class, alone::join).getCause());
        assertEquals(0, follower.node().metrics().get("muster_queue_length"));
    }
}
