package io.muster.transport;

import io.muster.wire.FrameLimits;

/**
 * The limits on frame sizes, buffered bytes and the number of connections.
 *
 * @param frameBytes longest frame, prefix included; default 64 MiB ({@code muster.limits.frame-size})
 * @param entryBytes largest payload of an entry; default 8 MiB
 * @param outboxBytes bytes that may wait for one lane of one peer, one larger frame excepted; default 16 MiB
 * @param connections connections in all; default 1000
 * @param greeting accepted connections before the end of their handshake; default 64
 * @param greetingPerAddress the same from one address; default 16
 * @param clients connected clients, which do not count as {@code connections}
 */
public record LinkBounds(
        int frameBytes,
        int entryBytes,
        int outboxBytes,
        int connections,
        int greeting,
        int greetingPerAddress,
        int clients) {
    /** The default limits on frame sizes, buffered bytes and the number of connections. */
    public static final LinkBounds DEFAULT =
            new LinkBounds(FrameLimits.FRAME_BYTES_MAX, 8 << 20, 16 << 20, 1000, 64, 16);

    /**
     * Checks that the limits are positive, that the send buffer can hold a frame's headers, and that a frame can hold
     * the largest entry.
     */
    public LinkBounds {
        if (outboxBytes < FrameLimits.OVERHEAD_BYTES || connections < 1 || greeting < 1 || greetingPerAddress < 1) {
            throw new IllegalArgumentException("link bounds must be positive, and an outbox must hold "
                    + FrameLimits.OVERHEAD_BYTES + " bytes: outbox=" + outboxBytes + " connections=" + connections
                    + " greeting="
                    + greeting + " greetingPerAddress=" + greetingPerAddress);
        }
        var _ = new FrameLimits(frameBytes, entryBytes, 0);
    }

    /** Creates limits that admit the default number of clients. */
    public LinkBounds(
            int frameBytes, int entryBytes, int outboxBytes, int connections, int greeting, int greetingPerAddress) {
        this(frameBytes, entryBytes, outboxBytes, connections, greeting, greetingPerAddress, 1000);
    }

    /**
     * Returns the size limits for received frames. The result assumes that this node's Raft term is 0; {@link
     * FrameLimits#withOwnTerm} sets the real term, against which the terms of peers are checked.
     */
    FrameLimits frames() {
        return new FrameLimits(frameBytes, entryBytes, 0);
    }
}
