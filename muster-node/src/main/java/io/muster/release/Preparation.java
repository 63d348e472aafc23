package io.muster.release;

import io.muster.codec.type.FieldKeeping;

/**
 * The transfer of a {@code Precopy} into the log, which precedes the switch of a large state. It
 * lasts until that switch ends.
 *
 * <p>No snapshot is taken meanwhile. Every node that reaches the switch has therefore read the whole copy, and
 * snapshots need not record a preparation.
 *
 * @param index the index of the entry that began it
 * @param target the release that is to become active
 * @param patienceMillis how long replicas wait for the next step
 * @param keeping see {@link ReleaseEntry.Seal}
 * @param precopy how much of the precopy is in the log
 */
public record Preparation(long index, long target, long patienceMillis, FieldKeeping keeping, Switch.Base precopy) {
    Preparation after(ReleaseEntry.Chunk chunk) {
        return new Preparation(index, target, patienceMillis, keeping, precopy.after(chunk));
    }
}
