package io.muster.raft.quorum;

import java.util.Arrays;
import java.util.List;

/** The voters of a group: distinct node keys in ascending order, and the size of their majority. Immutable. */
public final class VoterSet {
    /**
     * The empty voter set, used by a node that has not joined the cluster yet. No votes can form a majority of this
     * set.
     */
    public static final VoterSet NONE = new VoterSet(new long[0]);

    private final long[] keys;

    private VoterSet(long[] keys) {
        this.keys = keys;
    }

    /**
     * Creates a set of voters from node keys in any order.
     *
     * @throws IllegalArgumentException if there is no key, or a key is 0 or repeated
     */
    public static VoterSet of(long... keys) {
        long[] sorted = keys.clone();
        Arrays.sort(sorted);
        if (sorted.length == 0) {
            throw new IllegalArgumentException("a group needs at least one voter");
        }
        for (int i = 0; i < sorted.length; i++) {
            if (sorted[i] == 0 || (i > 0 && sorted[i] == sorted[i - 1])) {
                throw new IllegalArgumentException("voter key " + sorted[i] + " is 0 or is listed twice");
            }
        }
        return new VoterSet(sorted);
    }

    /** Returns the number of voters. */
    public int size() {
        return keys.length;
    }

    /** Returns how many voters make a majority. */
    public int majority() {
        return keys.length / 2 + 1;
    }

    /** Returns whether the node is a voter. */
    public boolean contains(long key) {
        // A linear scan is fastest for so few keys.
        for (long each : keys) {
            if (each == key) {
                return true;
            }
        }
        return false;
    }

    /** Returns the node key of the voter at a zero-based position. */
    public long key(int position) {
        return keys[position];
    }

    /** Returns the node keys of all voters in ascending order. */
    public List<Long> keys() {
        return Arrays.stream(keys).boxed().toList();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof VoterSet that && Arrays.equals(keys, that.keys);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(keys);
    }

    @Override
    public String toString() {
        return Arrays.toString(keys);
    }
}
