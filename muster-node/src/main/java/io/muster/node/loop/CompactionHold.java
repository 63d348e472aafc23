package io.muster.node.loop;

import io.muster.raft.SnapshotMark;

/** Keeps entries in the log that a reader still needs. */
@FunctionalInterface
public interface CompactionHold {
    /** Returns how many entries up to a snapshot the log keeps, if the compaction itself would keep {@code retain}. */
    long retain(SnapshotMark mark, long retain);
}
