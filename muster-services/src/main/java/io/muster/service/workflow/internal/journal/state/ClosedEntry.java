package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.WorkflowState;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The index entry of a closed execution, which is always on the heap.
 *
 * @param lane its group of executions that expire in order
 * @param size the size of its body
 * @param slimSize that size without the journal; 0 if the execution has closed below command level 4
 * @param body its row and its journal, or null if they are in the store under {@code blob}
 * @param listed false if it is stored in the form of command level 1, without data for searches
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
    // One lambda, because the compiler cannot inline a chain of comparators.
    static final Comparator<ClosedEntry> BY_EXPIRY =
            (a, b) -> a.expires != b.expires ? Long.compare(a.expires, b.expires) : a.key.compareTo(b.key);

    /** The heap bytes of an entry with its key and its two tree nodes, without the characters of the key. */
    private static final int INDEX_BYTES = 220;

    /** The heap bytes of its item in the search index. Command level 1 does not count them. */
    private static final int LISTING_BYTES = 80;

    /**
     * A group of executions with equal {@code Terms}. They expire in the order in which they have closed.
     *
     * @param journal whether their bodies have steps or details to drop
     * @param rank the eviction rank from {@code terms}, or an assumed one if that is null
     * @param terms null for executions that have closed below command level 4
     */
    record Lane(boolean journal, Terms.Rank rank, @Nullable Terms terms) {
        private static final Comparator<@Nullable Terms> BY_TERMS =
                Comparator.nullsFirst(Comparator.comparingLong(Terms::retention)
                        .thenComparingLong(Terms::keyWindow)
                        .thenComparing(Terms::rejected)
                        .thenComparing(Terms::child));

        // A shard has few lanes, so most comparisons end early or find equal terms.
        static final Comparator<Lane> ORDER = (a, b) -> {
            int order = a.journal != b.journal ? Boolean.compare(a.journal, b.journal) : a.rank.compareTo(b.rank);
            return order != 0 || Objects.equals(a.terms, b.terms) ? order : BY_TERMS.compare(a.terms, b.terms);
        };

        /** Returns whether the application has set the retention. */
        boolean isRetained() {
            return terms != null && terms.retention() != Terms.DEFAULT_MILLIS && isHistory();
        }

        /** Returns whether no retry needs these executions. */
        boolean isHistory() {
            return rank == Terms.Rank.UNKEYED || rank == Terms.Rank.KEYED;
        }

        boolean isSpare() {
            return isHistory() && !isRetained();
        }
    }

    /** Returns whether the execution has failed, other than by a rejection. */
    boolean isFailure() {
        Terms terms = lane.terms();
        return state == WorkflowState.FAILED && (terms == null || !terms.rejected());
    }

    /** Returns the log time at which the execution closed, or 0 if only its body has that time. */
    long closed() {
        Terms terms = lane.terms();
        return terms == null ? 0 : expires - terms.retention();
    }

    /** Returns the latest log time at which the execution is removed, also if its retention is extended. */
    long lastExpiry() {
        Terms terms = lane.terms();
        if (terms == null) {
            // Only the body tells whether the retention is the default.
            return state == WorkflowState.COMPLETED ? expires : expires + Terms.FAILURE_MILLIS - Terms.DEFAULT_MILLIS;
        }
        return closed() + Objects.requireNonNullElse(terms.prolonged(), terms).retention();
    }

    /** Returns the bytes that count against the shard's limit, without the body. */
    long indexBytes() {
        return INDEX_BYTES + key.key().length() + (listed ? LISTING_BYTES + SearchIndex.weight(item.attributes()) : 0);
    }
}
