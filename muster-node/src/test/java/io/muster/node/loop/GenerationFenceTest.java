package io.muster.node.loop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.muster.raft.Message;
import io.muster.wire.FormatNumber;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class GenerationFenceTest {
    private static final long OLD = 2;
    private static final long NEW = 3;

    private final GenerationFence fence = new GenerationFence(
            "votes",
            Duration.ofSeconds(1),
            () -> fail("a sender needs no status"),
            peer -> peer == OLD ? FormatNumber.PREVIOUS : FormatNumber.CURRENT);

    private boolean sends(long generation, long peer) {
        return fence.maySend(new Message.Heartbeat(1, 1, peer, (generation << 20) + 1, 1, 1, 1));
    }

    @Test
    void onlyASuccessorIsKeptFromThePreviousRelease() {
        assertFalse(sends(1_000_000, OLD));
        assertFalse(sends(1_000_002, OLD));
        assertTrue(sends(1_000_000, NEW));
        assertTrue(sends(0, OLD));
        assertTrue(sends(1_800_000_000, OLD), "a restored cluster cannot be upgraded");
    }
}
