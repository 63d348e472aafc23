package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeapCheckTest {
    private static String warning(long heapMebibytes, Map<String, String> keys) {
        return HeapCheck.warning(MusterConfig.read(keys::get, keys.keySet()).orThrow(), 12, heapMebibytes << 20)
                .orElse("");
    }

    @Test
    void theWarningNamesTheKeysIfFullShardsAndKeysExceedTheHeap() {
        assertEquals("", warning(717, Map.of()));
        String text = warning(717, Map.of("muster.shard.max-bytes", "32MiB"));
        assertTrue(text.contains("muster.limits.heap"), text);

        assertTrue(
                text.matches("MUSTER-0995.*muster.shard.max-bytes.* 564 MiB.*muster.idempotency.max-bytes. 179 MiB.*"),
                text);
        assertEquals("", warning(1434, Map.of()));
        assertEquals("", warning(717, Map.of("muster.shard.max-bytes", "16MiB")));
        assertTrue(warning(1434, Map.of("muster.shard.max-bytes", "32MiB", "muster.idempotency.max-bytes", "1GiB"))
                .contains("1024 MiB"));
    }

    @Test
    void withPlacementOnlyTheShareOfTheNodeCounts() {
        String text = warning(
                256,
                Map.of(
                        "muster.shard.max-bytes",
                        "32MiB",
                        "muster.placement.enabled",
                        "true",
                        "muster.node.id",
                        "n1",
                        "muster.node.advertise",
                        "n1:7100",
                        "muster.discovery.dns",
                        "nodes",
                        "muster.bootstrap.expect",
                        "5"));

        assertTrue(text.contains(" 8 full shards"), text);
    }
}
