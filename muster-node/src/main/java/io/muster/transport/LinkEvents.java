package io.muster.transport;

import io.muster.wire.FrameKind;
import java.nio.ByteBuffer;

/** Receives a link's frames and is notified when it closes. */
interface LinkEvents {
    /** Called when the socket is connected, so that the side that opened it can send its handshake message. */
    void onOpen(Link link);

    /** Called when the peer's magic bytes have arrived. If TLS is used, its handshake is complete by then. */
    void onMagic(Link link);

    /** Called for each received handshake frame. */
    void onHello(Link link, FrameKind kind, ByteBuffer frame);

    /** Called for each frame with a Raft or non-Raft message that arrives on an established connection. */
    void onFrame(Link link, ByteBuffer frame);

    /** Called once when a connection ends. {@code established} is true if it had completed its handshake. */
    void onEnd(Link link, DisconnectReason reason, String text, boolean established);
}
