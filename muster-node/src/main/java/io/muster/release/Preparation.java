package io.muster.release;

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
 * @param keepsFields see {@link ReleaseEntry.Seal}
 * @param precopy how much of the precopy is in the log
 */
public record Preparation(long index, long target, long patienceMillis, boolean keepsFields, Switch.Base precopy) {
    Preparation after(ReleaseEntry.Chunk chunk) {
        return new Preparation(index, target, patienceMillis, keepsFields, precopy.after(chunk));
    }
}
