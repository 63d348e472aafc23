package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the answers that the previous release takes as proof that this build supports its levels. */
class PreviousReleaseTest {
    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(
            1,
            Map.of("muster.shards", "1"),
            services -> {},
            Service.LOCKS,
            Service.COLLECTIONS,
            Service.TOPICS,
            Service.WORKFLOWS);

    private byte[] ask(String topic, String body) {
        cluster.sim().runFor(Duration.ofSeconds(5));
        return cluster.sim()
                .await(cluster.on("n1")
                        .node()
                        .requests()
                        .send("n2", topic, body.getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(1)));
    }

    @Test
    void eachServiceNamesItsLevel() {
        Map.of("locks", 9, "collections", 9, "topics", 9, "shard", 9)
                .forEach((kind, level) ->
                        assertArrayEquals(new byte[] {level.byteValue()}, ask("muster.level." + kind, ""), kind));
    }

    @Test
    void aMemberRemembersThatAnAbsentOneHasAllCommands() {
        cluster.sim().runFor(Duration.ofSeconds(5));
        cluster.sim().ids().forEach(cluster.sim()::crash);
        List.of("n1", "n2").forEach(cluster.sim()::restart);

        ByteBuffer answer = ByteBuffer.wrap(ask("muster.peer-record", "n3"));
        assertNotEquals(0, answer.getLong(), "its directory");
        assertEquals(1, answer.getLong(), "its starts");
        int shared = answer.getInt();
        assertNotEquals(0, shared);
        assertEquals(shared, answer.getInt());
    }
}
