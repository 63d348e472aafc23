package io.muster.node.env;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyHaltedException;
import org.junit.jupiter.api.Test;

final class NodeHealthTest {
    @Test
    void aRefusalNamesTheHaltedEntryOnce() {
        NodeHealth health = new NodeHealth();
        health.fail(NodeHealth.Part.APPLIER, new ApplyHaltedException(7, "Error: planted", null));
        assertEquals(
                "MUSTER-0402 this node stopped applying at index 7: Error: planted",
                health.refusal(null).getMessage());
        assertEquals(7, health.refusal(null).index());
    }

    @Test
    void aRefusalNamesNoIndexIfNoneIsKnown() {
        NodeHealth health = new NodeHealth();
        health.fail(NodeHealth.Part.APPLIER, new IllegalStateException("planted"));
        assertTrue(health.refusal(null).getMessage().startsWith("MUSTER-0402 this node stopped applying: MUSTER-9002"));
    }
}
