package io.muster.node.divergence;

import io.muster.apply.entry.Envelope;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import java.nio.ByteBuffer;

/**
 * The log entry at which all replicas take a checkpoint. It asks for a session that cannot open, so it changes no
 * application state, also on a node that does not know it.
 */
public final class Marker {
    private static final ByteBuffer CONTENT = ByteBuffer.wrap(envelope()).position(Long.BYTES);

    private Marker() {}

    /** Returns the payload to propose. The leader writes its time into the first eight bytes. */
    public static byte[] envelope() {
        return Envelope.open(1, 1, Long.MAX_VALUE);
    }

    static boolean is(Entry entry) {
        return entry.kind() == EntryKind.SESSION
                && entry.payload().size() == CONTENT.capacity()
                && entry.payload().asBuffer().position(Long.BYTES).equals(CONTENT);
    }
}
