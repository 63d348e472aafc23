package io.muster;

import java.util.Arrays;

/**
 * The log index and encoded result of an applied command. This is not a record because records compare arrays by
 * identity.
 */
public final class CommandResult {
    private final long index;
    private final byte[] bytes;

    /**
     * Creates a result.
     *
     * @param index the index of the applied entry; for a retry, that of the first application
     * @param bytes the encoded result; it is not copied, so the caller must not modify it afterwards
     */
    public CommandResult(long index, byte[] bytes) {
        this.index = index;
        this.bytes = bytes;
    }

    /** {@return the log index of the entry that produced this result} */
    public long index() {
        return index;
    }

    /** {@return a copy of the encoded result that the state machine returned for the command} */
    public byte[] bytes() {
        return bytes.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CommandResult that && index == that.index && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(index) + Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "result of index " + index + ", " + bytes.length + " bytes";
    }
}
