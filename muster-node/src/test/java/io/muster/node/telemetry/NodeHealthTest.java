package io.muster.node.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyHaltedException;
import io.muster.StorageException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

final class NodeHealthTest {
    @Test
    void errorOfAHaltedNodeNamesTheFailedLogIndexOnlyOnce() {
        NodeHealth health = new NodeHealth();
        health.fail(NodeHealth.Part.APPLIER, new ApplyHaltedException(7, "Error: planted", null));
        assertEquals(
                "MUSTER-0402 this node stopped applying at index 7: Error: planted",
                health.refusal(null).getMessage());
        assertEquals(7, health.refusal(null).index());
    }

    @Test
    void errorOfAHaltedNodeNamesNoLogIndexIfNoneIsKnown() {
        NodeHealth health = new NodeHealth();
        health.fail(NodeHealth.Part.APPLIER, new IllegalStateException("planted"));
        assertTrue(health.refusal(null).getMessage().startsWith("MUSTER-0402 this node stopped applying: MUSTER-9002"));
    }

    @Test
    void aMissingFileIsReportedAsAStorageFailureWithAdviceForTheOperator() {
        NodeHealth health = new NodeHealth();
        health.fail(NodeHealth.Part.LOG, new UncheckedIOException("snap/1.snap", new NoSuchFileException("1.tmp")));
        String reason = health.failure();
        assertTrue(reason.startsWith(StorageException.Reason.FAILED.code()), reason);
        assertTrue(reason.contains("was deleted or moved while the node was running: snap/1.snap. Stop"), reason);
    }
}
