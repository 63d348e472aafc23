package io.muster.node.divergence;

import io.muster.apply.ReplicatedState;
import io.muster.apply.entry.Applied;
import io.muster.node.standing.ReplicaStanding.Verdict;
import io.muster.raft.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a group's state and its applier to a {@link DivergenceDetector}, which documents them. This class itself
 * compares nothing, and regards every state as sound.
 */
public sealed class Comparison permits DivergenceDetector {
    public static final Comparison NONE = new Comparison();

    public Verdict verdict() {
        return Verdict.SOUND;
    }

    public boolean isQuarantined() {
        return false;
    }

    public long defersTo() {
        return 0;
    }

    public @Nullable String difference() {
        return null;
    }

    public @Nullable DiscardedValues discarded() {
        return null;
    }

    public boolean clears(long index, long receiver) {
        return true;
    }

    public int untilRound(List<Entry> entries) {
        return entries.size();
    }

    public void onApplied(Entry entry, Applied outcome, ReplicatedState applied) {}

    public void onBatchApplied() {}

    public void onRestored(long logMillis) {}

    public void onReplaced(long index) {}
}
