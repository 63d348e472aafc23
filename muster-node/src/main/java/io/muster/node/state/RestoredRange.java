package io.muster.node.state;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Entry;
import java.util.List;

/**
 * The queued log entries that a restored snapshot already includes, because it was newer than the one requested. The
 * applier must skip them.
 */
@ConfinedTo("apply")
final class RestoredRange {

    private long last;

    /** Records the index of a snapshot that was just restored, or 0 for the initial state. */
    void endAt(long index) {
        last = index;
    }

    boolean covers(long index) {
        return index <= last;
    }

    /** Returns how many entries at the start of the list must be skipped. */
    int covered(List<Entry> entries) {
        return Math.clamp(last + 1 - entries.getFirst().index(), 0, entries.size());
    }
}
