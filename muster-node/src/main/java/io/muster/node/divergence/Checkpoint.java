package io.muster.node.divergence;

import io.muster.raft.Payload;
import org.jspecify.annotations.Nullable;

/**
 * The hashes of one replica at one log index.
 *
 * @param index the last entry that the hashes cover
 * @param from the index after which the hash of results starts; hashes with different starts are not comparable
 * @param results rolling hash of the results after {@code from}
 * @param state digest of the state, null if the replica skipped it to save time
 * @param trail two bytes of the rolling hash for each entry after {@code from}; null unless a difference was seen
 * @param portable like {@code results}, but ignoring empty fields of results; null if the replica does not know its
 *     build
 */
record Checkpoint(
        long index,
        long from,
        long results,
        @Nullable Long state,
        @Nullable Payload trail,
        @Nullable Long portable) {

    /**
     * Returns the part of a peer's checkpoint that is comparable with this replica's.
     *
     * @param sameClasses whether both have the same state classes; an added field changes the digest
     */
    Checkpoint comparable(boolean sameClasses) {
        return new Checkpoint(index, from, results, sameClasses ? state : null, trail, sameClasses ? null : portable);
    }

    boolean resultsDiffer(Checkpoint other) {
        return from == other.from
                && ((portable == null || other.portable == null)
                        ? results != other.results
                        : !portable.equals(other.portable));
    }

    boolean stateDiffers(Checkpoint other) {
        return state != null && other.state != null && !state.equals(other.state);
    }

    boolean stateAgrees(Checkpoint other) {
        return state != null && state.equals(other.state);
    }

    Checkpoint withTrail(Payload hashes) {
        return new Checkpoint(index, from, results, state, hashes, portable);
    }

    /**
     * Returns true if the state machine cannot hash its state, which it indicates with a hash of 0. Returns false if
     * hashing succeeded or was merely skipped at this log index.
     */
    boolean lacksDigest() {
        return state != null && state == 0;
    }
}
