package io.muster.apply;

import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.VoidEntry;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import org.jspecify.annotations.Nullable;

/**
 * A committed {@link VoidEntry} and its place in the log.
 *
 * @param at the id of the log entry, which follows all writes that it voids
 */
public record VoidDecision(EntryId at, VoidEntry content) {

    /** Returns the decision that a log entry holds, or null if it is an entry of another kind. */
    public static @Nullable VoidDecision of(Entry entry) {
        return entry.kind() == EntryKind.SESSION && Envelope.isVoid(entry.payload())
                ? new VoidDecision(entry.id(), Envelope.decodeVoid(entry.payload()))
                : null;
    }

    /**
     * Returns whether this decision voids an entry. The term is checked too, because after a restore a different entry
     * may have a listed index.
     */
    boolean voids(Entry entry) {
        return entry.term() <= at.term() && content.indexes().contains(entry.index());
    }
}
