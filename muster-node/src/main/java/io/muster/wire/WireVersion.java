package io.muster.wire;

/** The wire format versions that this build supports. Two nodes use the highest version that both support. */
public final class WireVersion {
    /** The oldest supported wire version. */
    public static final int MIN = 1;
    /** The newest supported wire version. */
    public static final int MAX = 1;
    /** The first 8 bytes that each side of a connection sends: "MUSTER" and the version of this preamble. */
    public static final long MAGIC = 0x4D55_5354_4552_0001L;
    /** The length of {@link #MAGIC} in bytes. */
    public static final int MAGIC_BYTES = Long.BYTES;

    private WireVersion() {}

    /**
     * Returns the highest version that both this node and a peer with the given range support, or 0 if there is none.
     */
    public static int common(int min, int max) {
        int version = Math.min(MAX, max);
        return version >= Math.max(MIN, min) ? version : 0;
    }
}
