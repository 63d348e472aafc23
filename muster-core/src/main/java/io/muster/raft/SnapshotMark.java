package io.muster.raft;

/**
 * Identifies a snapshot by its last entry and the membership at that entry.
 *
 * @param last last entry that the snapshot includes
 * @param members payload of the newest {@link EntryKind#CONFIG} entry up to {@code last}, so that the voters are still
 *     known after the log is compacted (S19)
 */
public record SnapshotMark(EntryId last, Payload members) {
    /** Checks that the snapshot covers at least one entry. */
    public SnapshotMark {
        if (last.index() < 1) {
            throw new IllegalArgumentException("a snapshot must cover at least one entry");
        }
    }
}
