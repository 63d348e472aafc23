package io.muster.node.write;

import io.muster.node.call.WriteCall;
import io.muster.node.peer.NodePorts;
import io.muster.node.telemetry.WriteParents;
import io.muster.wire.DirectCall;

/** Tells all nodes the span of a traced write just before the write is sent, so that their spans join its trace. */
final class TraceAnnouncer {
    /**
     * The correlation id of an announcement. No request has it in practice, so the refusal of a node that does not
     * serve the topic is ignored.
     */
    private static final long TOKEN = Long.MIN_VALUE;

    private static final int TIMEOUT_MILLIS = 1000;

    private TraceAnnouncer() {}

    /** Announces a write if it is traced. Runs on the event loop for each attempt, since the id can change. */
    static void announce(NodePorts node, WriteCall call) {
        String parent = call.traceParent;
        if (parent == null) {
            return;
        }
        node.metrics().telemetry().parents().put(call.id, parent);
        DirectCall.Request notice =
                DirectCall.Request.of(TOKEN, TIMEOUT_MILLIS, WriteParents.TOPIC, WriteParents.encode(call.id, parent));
        for (long peer : node.peerAdmission().peerRegistry().met()) {
            if (node.connected(peer)) {
                // If the connection is full, the notice is dropped and the peer's spans form a separate trace.
                var _ = node.send(peer, notice);
            }
        }
    }
}
