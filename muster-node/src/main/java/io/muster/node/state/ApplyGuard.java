package io.muster.node.state;

import io.muster.apply.WriteFailedException;
import io.muster.node.standing.ReplicaStanding;
import io.muster.raft.Entry;
import io.muster.raft.Payload;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The calls of the applier to an {@link ApplyGate}, which documents them. This class itself admits every entry and
 * never stops a group, so that a failed write halts the node.
 */
sealed class ApplyGuard permits ApplyGate {
    static final ApplyGuard NONE = new ApplyGuard();

    /** Returns whether a failed write stops only its group, whose state is then loaded again. */
    boolean stopsGroup() {
        return false;
    }

    /** Returns whether an entry must be decoded before it runs, so that the group can stop with an intact state. */
    boolean checksFirst(Entry entry) {
        return false;
    }

    int admitted(List<Entry> entries) {
        return entries.size();
    }

    boolean isDirty() {
        return false;
    }

    ReplicaStanding.@Nullable Kind standing() {
        return null;
    }

    void beginBatch(List<Entry> entries) {}

    void beginEntry(Entry entry) {}

    void endEntry() {}

    void endBatch(int count, boolean runsActiveRelease) {}

    void onHeld(Entry entry, Payload members) {}

    void onRejected(Entry entry, Payload members, WriteFailedException failure) {}

    void onFailed(Entry entry, long applied, Payload members, WriteFailedException failure) {}

    void onClean(long index, boolean runsActiveRelease) {}

    void resume() {}

    void onDeleted() {}
}
