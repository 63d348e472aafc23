package io.muster.node.telemetry;

import io.muster.CommandId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The spans of the latest traced writes in the cluster, as W3C {@code traceparent}s. The log does not hold them, so the
 * caller's node sends them beside it. Only the event loop adds them, and any thread may read.
 *
 * <pre>
 *  8  session
 *  8  sequence
 *     traceparent, then a line feed and the tracestate if there is one; UTF-8, to the end
 * </pre>
 */
public final class WriteParents {
    /** The topic of the request that announces a span. It gets no response. */
    public static final String TOPIC = "muster.trace";

    static final int KEPT = 16_384;
    static final int STATE_BYTES_MAX = 512;

    private static final int ID_BYTES = 16;
    private static final int PARENT_BYTES_MAX = 256 + STATE_BYTES_MAX;

    private final Map<CommandId, String> parents = new ConcurrentHashMap<>();
    private final ArrayDeque<CommandId> oldestFirst = new ArrayDeque<>();

    /** Returns the body of an announcement. */
    public static byte[] encode(CommandId id, String parent) {
        byte[] text = parent.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(ID_BYTES + text.length)
                .putLong(id.session())
                .putLong(id.sequence())
                .put(text)
                .array();
    }

    /** Records a peer's announcement, unless it is malformed. */
    public void receive(byte[] body) {
        if (body.length <= ID_BYTES || body.length > ID_BYTES + PARENT_BYTES_MAX) {
            return;
        }
        ByteBuffer in = ByteBuffer.wrap(body);
        long session = in.getLong();
        long sequence = in.getLong();
        if (session > 0 && sequence > 0) {
            put(new CommandId(session, sequence), new String(body, ID_BYTES, in.remaining(), StandardCharsets.UTF_8));
        }
    }

    /** Records the span of a write, and forgets the oldest one if there are too many. */
    public void put(CommandId id, String parent) {
        if (parents.put(id, parent) == null) {
            oldestFirst.addLast(id);
            if (oldestFirst.size() > KEPT) {
                parents.remove(oldestFirst.removeFirst());
            }
        }
    }

    @Nullable
    String of(CommandId id) {
        return parents.get(id);
    }
}
