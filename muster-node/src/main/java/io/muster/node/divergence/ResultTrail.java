package io.muster.node.divergence;

import io.muster.raft.Payload;
import java.nio.ByteBuffer;
import java.nio.ShortBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Records the results of the entries between two checkpoints, to name the first entry at which replicas differ. */
final class ResultTrail {
    /**
     * The maximum number of log entries between two checkpoints, which are the indexes at which replicas compare
     * hashes.
     */
    static final int ENTRIES_MAX = 1 << 14;

    private static final long MIXER = 0x9E3779B97F4A7C15L;

    private final long from;
    private long hash;
    private long portableHash;
    private int size;
    private short[] hashes = new short[4];
    private short[] portableHashes = new short[4];
    private String[] methods = new String[4];

    ResultTrail(long from) {
        this.from = from;
    }

    void add(long resultHash, long portable, String method) {
        if (size == hashes.length) {
            hashes = Arrays.copyOf(hashes, 4 * size);
            portableHashes = Arrays.copyOf(portableHashes, 4 * size);
            methods = Arrays.copyOf(methods, 4 * size);
        }
        hash = (Long.rotateLeft(hash, 23) ^ resultHash) * MIXER;
        hashes[size] = (short) (hash >>> 48);
        portableHash = (Long.rotateLeft(portableHash, 23) ^ portable) * MIXER;
        portableHashes[size] = (short) (portableHash >>> 48);
        methods[size++] = method;
    }

    Checkpoint checkpoint(@Nullable Long state) {
        return new Checkpoint(from + size, from, hash, state, null, portableHash);
    }

    /**
     * Encodes the recorded hash of each entry's result, up to log index {@code index}. A peer uses these hashes to find
     * the first entry at which its results differ.
     */
    Payload encode(long index, boolean portable) {
        ByteBuffer bytes = ByteBuffer.allocate(Short.BYTES * (int) (index - from));
        bytes.asShortBuffer().put(portable ? portableHashes : hashes, 0, (int) (index - from));
        return Payload.wrap(bytes.array());
    }

    /**
     * Compares a peer's per-entry result hashes with this replica's, and returns the log index of the first entry whose
     * hashes differ. Returns {@code index} if all compared hashes are equal.
     */
    long firstDifference(Payload theirs, long index, boolean portable) {
        short[] own = portable ? portableHashes : hashes;
        ShortBuffer other = ByteBuffer.wrap(theirs.toArray()).asShortBuffer();
        for (int i = 0; i < Math.min(size, other.limit()); i++) {
            if (own[i] != other.get(i)) {
                return from + i + 1;
            }
        }
        return index;
    }

    /**
     * Returns the name of the application method that the entry at a log index ran. The name is empty if the entry ran
     * none or lies outside the recorded range.
     */
    String method(long index) {
        return index > from && index <= from + size ? methods[(int) (index - from - 1)] : "";
    }
}
