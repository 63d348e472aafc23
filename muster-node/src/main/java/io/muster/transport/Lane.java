package io.muster.transport;

import io.muster.wire.FrameKind;
import io.muster.wire.Hello;

/**
 * The two connections between a pair of members, which keep large or slow transfers from delaying heartbeats. Each
 * preserves message order.
 */
public enum Lane {
    /** The connection for Raft messages. */
    CONTROL(Hello.CONTROL, FrameKind.Family.MESSAGE),
    /** The connection for non-Raft traffic, such as writes forwarded to the leader and snapshot transfers. */
    BULK(Hello.BULK, FrameKind.Family.CALL);

    private final int code;
    private final FrameKind.Family family;

    Lane(int code, FrameKind.Family family) {
        this.code = code;
        this.family = family;
    }

    /** Returns the code that identifies this connection type in the handshake. */
    int code() {
        return code;
    }

    /**
     * Returns the category of frames that this type of connection carries in addition to handshake, ping and goodbye
     * frames.
     */
    FrameKind.Family family() {
        return family;
    }

    /**
     * Returns the connection type that has the given code in a handshake message. The code must not be {@code
     * Hello.PROBE}, which only asks for a node's identity.
     */
    static Lane of(int code) {
        return code == Hello.CONTROL ? CONTROL : BULK;
    }
}
