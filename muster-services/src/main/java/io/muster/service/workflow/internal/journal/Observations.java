package io.muster.service.workflow.internal.journal;

import io.muster.service.workflow.HistoryEntry;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the code of one replay has seen of its steps. It tells a retry which steps must run again. */
final class Observations {
    private static final int SEEN_MAX = 500;

    /** For each failed step, the number of steps that the code had made when it first saw the failure. */
    private final SortedMap<Integer, Integer> seenAt = new TreeMap<>();

    private int lastFailure = -1;
    private int lastFailureSeenAt;
    private int lastEffect = -1;
    private int firstOfLatestEffects;
    private boolean awaitedSinceEffect = true;

    /** Notes the start of an activity or a child. Those that start with no wait between them count as one effect. */
    void started(int slot) {
        firstOfLatestEffects = awaitedSinceEffect ? slot : firstOfLatestEffects;
        awaitedSinceEffect = false;
        lastEffect = slot;
    }

    void awaited(int slot, Slot row, int calls) {
        awaitedSinceEffect = true;
        if (row.phase() == Slot.Phase.OK) {
            return;
        }
        if (row.phase() != Slot.Phase.CANCELLED) {
            lastFailure = slot;
            lastFailureSeenAt = calls;
        }
        // A loop may poll for signals without end, and a retry keeps such a wait unless it is the failed step.
        if (row.kind() != HistoryEntry.Kind.SIGNAL) {
            seenAt.putIfAbsent(slot, calls);
        }
    }

    /** Returns the first slot that a compensation undoes which the code registers now. */
    int undoneByNextCompensation() {
        return firstOfLatestEffects;
    }

    /**
     * Returns what a retry must know after the code has thrown, or null if that is too much to store. Without a step
     * among the causes, the latest failure is the cause unless the code has since begun another effect.
     */
    Extras.@Nullable RetryPoint retryPoint(int causeSlot, int calls) {
        if (seenAt.size() > SEEN_MAX) {
            return null;
        }
        int failed = causeSlot >= 0 ? causeSlot : lastEffect < lastFailureSeenAt ? lastFailure : -1;
        int seen = failed < 0 ? calls : seenAt.getOrDefault(failed, lastFailureSeenAt);
        SortedMap<Integer, Integer> all = new TreeMap<>(seenAt);
        if (failed >= 0) {
            all.put(failed, seen);
        }
        return new Extras.RetryPoint(
                failed,
                seen,
                all.entrySet().stream()
                        .map(each -> new Extras.Seen(each.getKey(), each.getValue()))
                        .toList());
    }
}
