package io.muster.node.state;

import io.muster.ClusterStatus.Phase;
import io.muster.NotReadyException;
import io.muster.apply.entry.Applied;
import io.muster.node.standing.ReplicaStanding;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import java.io.InputStream;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group on a witness: only the applied index and the membership.
 *
 * <p>Its snapshots have no body and serve only to truncate the log.
 */
public final class WitnessState extends GroupStateMachine {
    private static final Applied[] NOTHING = {};

    private EntryId last = EntryId.ZERO;
    private Payload members = Payload.EMPTY;
    private volatile long passed;
    private volatile long term;

    public WitnessState(String group) {
        super(group, CommandHandler.NONE);
    }

    @Override
    ReplicaStanding.Kind kind() {
        return ReplicaStanding.Kind.WITNESS;
    }

    @Override
    public boolean isWitness() {
        return true;
    }

    /**
     * Updates the applied index and the membership from committed entries, without executing their commands. Returns no
     * results, because a witness proposes no commands.
     */
    @Override
    public Applied[] apply(List<Entry> entries, Runnable onProgress) {
        for (Entry entry : entries) {
            members = entry.kind() == EntryKind.CONFIG ? entry.payload() : members;
        }
        if (!entries.isEmpty()) {
            // The list is empty if a newer snapshot covers all entries.
            reached(entries.getLast().id());
        }
        return NOTHING;
    }

    private void reached(EntryId entry) {
        last = entry;
        term = entry.term();
        passed = entry.index();
    }

    @Override
    void empty() {
        members = Payload.EMPTY;
        reached(EntryId.ZERO);
    }

    @Override
    SnapshotMark mark() {
        return new SnapshotMark(last, members);
    }

    @Override
    StateWriter freeze() {
        return _ -> {};
    }

    @Override
    void restore(SnapshotMark mark, InputStream in) {
        members = mark.members();
        reached(mark.last());
    }

    @Override
    public <T extends @Nullable Object> T read(Supplier<T> query, long nanos, boolean local) {
        throw new NotReadyException(
                Phase.RUNNING, "this node is a witness and holds no state; read on another node", null);
    }

    @Override
    public long applied() {
        return passed;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public Digest digest() {
        return new Digest(passed, 0);
    }
}
