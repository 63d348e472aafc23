package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ExpiryTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.COLLECTIONS);

    private final ReplicatedMap<String, Long> map =
            cluster.on("n1").collections().map("codes", String.class, Long.class);

    @BeforeEach
    void outlastTheDeadlinesWithoutAQuorum() {
        List.of("a", "b", "c").forEach(key -> map.put(key, 100L, TTL));
        map.put("kept", 1L);
        cluster.sim().converge();
        cluster.sim().crash("n2");
        cluster.sim().crash("n3");
        cluster.sim().runFor(TTL.multipliedBy(2));
    }

    @Test
    void localReadsOmitExpiredEntriesWithoutALeader() {
        ReplicatedMap<String, Long> local = map.at(Consistency.LOCAL);

        assertNull(local.get("a"));
        assertEquals(1, local.size());
        assertEquals(List.of("kept"), List.copyOf(local.keySet()));
        assertFalse(local.containsValue(100L));
    }

    @Test
    void callsThatWaitForTheQuorumSeeNoExpiredEntry() {
        var present = cluster.fork("n1", () -> map.containsKey("a"));
        var size = cluster.fork(
                "n1", () -> map.values().stream().filter(value -> value == 100).count());
        var claimed = cluster.fork("n1", () -> map.putIfAbsent("b", 7L) == null);
        var merged = cluster.fork("n1", () -> map.merge("c", 1L, Long::sum));

        cluster.sim().restart("n2");

        assertFalse(cluster.sim().await(present));
        assertEquals(0, cluster.sim().await(size));
        assertTrue(cluster.sim().await(claimed));
        assertEquals(1, cluster.sim().await(merged));
        cluster.sim().runFor(TTL);
        assertEquals(Map.of("b", 7L, "c", 1L, "kept", 1L), Map.copyOf(map));
    }
}
