package io.muster.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.raft.Payload;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The content of a {@link FrameKind#TICKETS} frame: the node id, then the name and the bytes of each ticket. Each
 * of these fields has a big-endian u16 length. Text is UTF-8.
 */
public record Tickets(String nodeId, Map<String, Payload> byName) {
    /** The maximum size of a TICKETS frame, chosen to fit in a connection's receive buffer. */
    public static final int FRAME_BYTES_MAX = 64 << 10;

    static final int BODY_BYTES_MAX = FRAME_BYTES_MAX - FrameKind.HEADER_BYTES_MAX;
    private static final int COUNT_MAX = 32;

    /** Copies the authentication tickets and checks that they fit in one frame. */
    public Tickets {
        byName = Collections.unmodifiableMap(new TreeMap<>(byName));
        Hello.checkName("node id", nodeId, false);
        if (byName.size() > COUNT_MAX || bytes(fields(nodeId, byName)) > BODY_BYTES_MAX) {
            throw new IllegalArgumentException("a node may have " + COUNT_MAX + " tickets, with 60 KiB together");
        }
    }

    private static List<Payload> fields(String nodeId, Map<String, Payload> byName) {
        List<Payload> fields = new ArrayList<>();
        fields.add(Payload.wrap(nodeId.getBytes(UTF_8)));
        byName.forEach((name, ticket) -> Collections.addAll(fields, Payload.wrap(name.getBytes(UTF_8)), ticket));
        return fields;
    }

    private static long bytes(List<Payload> fields) {
        return fields.stream()
                .mapToLong(field -> (long) Short.BYTES + field.size())
                .sum();
    }

    /** Encodes these tickets as a frame, in a buffer that is flipped for reading. */
    public ByteBuffer encode() {
        List<Payload> fields = fields(nodeId, byName);
        ByteBuffer body = ByteBuffer.allocate((int) bytes(fields));
        fields.forEach(field -> field.putInto(body.putShort((short) field.size())));
        ByteBuffer frame = ByteBuffer.allocate(FrameKind.TICKETS.headerBytes() + body.capacity());
        int checksum = FrameCodec.placeBody(FrameKind.TICKETS, Payload.wrap(body.array()), frame);
        FixedPack.begin(frame, FrameKind.TICKETS, 0, 0, frame.capacity());
        FrameCodec.endWithBody(frame, 0, checksum, body.capacity());
        return frame.flip();
    }

    /**
     * Decodes the authentication tickets in a frame and consumes it. Throws {@link FrameException} if the frame is
     * invalid.
     */
    public static Tickets decode(ByteBuffer frame) {
        FrameKind kind = FrameCodec.checkWhole(frame, FrameLimits.DEFAULT, FrameKind.Family.HANDSHAKE);
        FrameCodec.checkValue(kind == FrameKind.TICKETS, kind + " where tickets are expected");
        FrameCodec.skipToFields(frame);
        ByteBuffer body = FrameCodec.body(frame).asBuffer();
        try {
            String nodeId = new String(field(body), UTF_8);
            Map<String, Payload> byName = new TreeMap<>();
            while (body.hasRemaining()) {
                byName.put(new String(field(body), UTF_8), Payload.wrap(field(body)));
            }
            return new Tickets(nodeId, byName);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new FrameException(FrameException.Reason.BAD_VALUE, "malformed tickets: " + e);
        }
    }

    private static byte[] field(ByteBuffer body) {
        byte[] bytes = new byte[Short.toUnsignedInt(body.getShort())];
        body.get(bytes);
        return bytes;
    }

    @Override
    public String toString() {
        return "the tickets of '" + nodeId + "'";
    }
}
