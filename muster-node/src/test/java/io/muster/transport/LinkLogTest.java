package io.muster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.node.fixture.LogLines;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkLogTest {
    @Test
    void aStartReportsALostConnectionButNoAbandonedAttempt() {
        try (LogLines lines = new LogLines("io.muster.transport")) {
            LinkLog log = new LinkLog("n1");
            log.ended("probed-peer", false, DisconnectReason.STOPPING, "stopping", 0);
            log.ended("probed-peer", false, DisconnectReason.RESET, "reset", 0);
            log.ended("lost-peer", true, DisconnectReason.RESET, "reset", 0);
            assertEquals(List.of(), lines.with("probed-peer"));
            assertEquals(1, lines.with("lost-peer").size());
        }
    }

    @Test
    void aSlowHandshakeIsReportedOnlyAfterTheStartAndARefusalAtOnce() {
        try (LogLines lines = new LogLines("io.muster.transport")) {
            LinkLog log = new LinkLog("n1");
            log.ended("slow-peer", DisconnectReason.HANDSHAKE_TIMEOUT, "timed out", 0);
            log.ended("foreign-peer", DisconnectReason.WRONG_CLUSTER, "refused", 0);
            assertEquals(List.of(), lines.with("slow-peer"));
            assertEquals(1, lines.with("foreign-peer").size());

            log.ended(
                    "slow-peer",
                    DisconnectReason.HANDSHAKE_TIMEOUT,
                    "timed out",
                    Duration.ofSeconds(30).toNanos());
            assertEquals(1, lines.with("slow-peer").size());
        }
    }
}
