package io.muster.node.write;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.CommandId;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SessionLossTest extends WithCluster {
    @Test
    void writeIsAppliedOnceEvenIfItsCommandIdCameFromAnExpiredSession() {
        cluster = Cluster.of(directory, 3).with("muster.session.timeout", "1s").with("muster.write.timeout", "900ms");
        cluster.startFirst(3);
        Cluster.Member leader = cluster.leader();
        Cluster.Member quiet = cluster.others(leader).get(0);
        assertEquals(1, quiet.write("a"));
        int[] count = {1};
        // Log time advances only with entries, so another node must write for the session to expire.
        Await.until("the session of the quiet node has expired", () -> {
            leader.write("tick");
            count[0]++;
            return sessions(leader) == 1;
        });
        // Uses an id allocated in advance, like an interceptor that keeps it for retries.
        CommandId drawn = quiet.node().group(Cluster.GROUP).newCommand();
        assertEquals(
                count[0] + 1, quiet.write("b", WriteOptions.of(Cluster.TIMEOUT).withCommandId(drawn)));
        assertEquals(count[0] + 2, quiet.write("c"));
        assertEquals(1, leader.read().stream().filter("b"::equals).count());
    }

    private static long sessions(Cluster.Member member) {
        return member.node().metrics().getOrDefault("muster_sessions_active{group=\"default\"}", -1L);
    }
}
