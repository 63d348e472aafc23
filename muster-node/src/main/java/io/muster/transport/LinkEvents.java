package io.muster.transport;

import io.muster.wire.FrameKind;
import java.nio.ByteBuffer;

/** Receives a link's frames and is notified when it closes. */
interface LinkEvents {
    /** Reports that the socket is connected, so that the dialling side can send its hello. */
    void onOpen(Link link);

    /** The peer's magic has arrived, so TLS is established or not used. */
    void onMagic(Link link);

    /** A frame of a handshake. */
    void onHello(Link link, FrameKind kind, ByteBuffer frame);

    /** A message or a call, on an established link. */
    void onFrame(Link link, ByteBuffer frame);

    /** Reports, once, that the link has ended. */
    void onEnd(Link link, DisconnectReason reason, String text, boolean established);
}
