package io.muster.testing.combined;

import java.nio.ByteBuffer;

/**
 * The state of a {@link Ledger}, which is also the result of each call and the content of each event.
 *
 * @param length the number of writes applied
 * @param hash names these writes, their order and the builds that applied them
 * @param drift 0, or the number of the last change that was made outside a write
 */
record Position(int length, long hash, int drift) {
    static final Position START = new Position(0, 0, 0);
    static final int BYTES = 16;

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putInt(length)
                .putLong(hash)
                .putInt(drift)
                .array();
    }

    static Position decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new Position(in.getInt(), in.getLong(), in.getInt());
    }

    @Override
    public String toString() {
        return "#" + length + (drift == 0 ? "" : " with drift " + drift);
    }
}
