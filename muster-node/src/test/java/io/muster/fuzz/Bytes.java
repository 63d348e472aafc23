package io.muster.fuzz;

import java.util.Arrays;

/** Reads a fuzzer's input sequentially. Missing bytes are zeros, so every input is usable. */
public final class Bytes {
    private final byte[] input;
    private int at;

    public Bytes(byte[] input) {
        this.input = input;
    }

    public boolean hasMore() {
        return at < input.length;
    }

    /** Returns the next unsigned byte. */
    public int u8() {
        return hasMore() ? input[at++] & 0xFF : 0;
    }

    /** Returns the next unsigned 16-bit number. */
    public int u16() {
        return u8() << 8 | u8();
    }

    /** Returns a copy of the next bytes, which is shorter at the end of the input. */
    public byte[] take(int most) {
        int from = at;
        at = Math.min(input.length, at + most);
        return Arrays.copyOfRange(input, from, at);
    }

    /** Returns a copy of the remaining bytes. */
    public byte[] rest() {
        return take(input.length - at);
    }
}
