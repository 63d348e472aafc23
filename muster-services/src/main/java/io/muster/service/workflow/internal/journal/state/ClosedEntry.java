package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.WorkflowState;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * What the heap holds of a closed execution.
 *
 * @param lane what it shares with the executions that leave in the same order
 * @param size the size of its body
 * @param slimSize that size without the journal; 0 if the execution has closed below command level 4
 * @param body its row and its journal, or null if they are the blob
 * @param listed false for the form of command level 1
 */
record ClosedEntry(
        RunKey key,
        WorkflowState state,
        long expires,
        Lane lane,
        long digest,
        int size,
        int slimSize,
        @Nullable Bytes body,
        long blob,
        SearchIndex.Item item,
        boolean listed) {
    static final Comparator<ClosedEntry> BY_EXPIRY =
            Comparator.comparingLong(ClosedEntry::expires).thenComparing(ClosedEntry::key);

    /** The heap bytes of an entry with its key and its two tree nodes, without the characters of the key. */
    private static final int INDEX_BYTES = 220;

    /** The heap bytes of its item in the search index. Command level 1 does not count them. */
    private static final int LISTING_BYTES = 80;

    /**
     * The executions with equal terms. They expire in the order in which they have closed.
     *
     * @param journal whether their bodies have steps or details to drop
     * @param rank that of the terms, or an assumed one
     * @param terms null for executions that have closed below command level 4
     */
    record Lane(boolean journal, Terms.Rank rank, @Nullable Terms terms) {
        static final Comparator<Lane> ORDER = Comparator.comparing(Lane::journal)
                .thenComparing(Lane::rank)
                .thenComparing(
                        Lane::terms,
                        Comparator.nullsFirst(
                                Comparator.comparingLong(Terms::retention).thenComparingLong(Terms::keyWindow)));
    }

    /** Returns the log time of the end, or 0 if only the body tells it. */
    long closed() {
        Terms terms = lane.terms();
        return terms == null ? 0 : expires - terms.retention();
    }

    /** Returns the counted bytes besides the body. */
    long indexBytes() {
        return INDEX_BYTES + key.key().length() + (listed ? LISTING_BYTES + SearchIndex.weight(item.attributes()) : 0);
    }
}
