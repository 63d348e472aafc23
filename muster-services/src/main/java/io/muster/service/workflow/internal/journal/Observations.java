package io.muster.service.workflow.internal.journal;

import io.muster.service.workflow.HistoryEntry;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the code of one replay has seen of its steps. It tells a retry which steps must run again. */
final class Observations {
    private static final int SEEN_MAX = 500;

    /** For each failed step, the number of steps that the code had made when it first saw the failure. */
    private final SortedMap<Integer, Integer> seenAt = new TreeMap<>();

    /** For each failed step, how many steps the code had cancelled when it first saw the failure. */
    private final Map<Integer, Integer> withdrawalsBefore = new HashMap<>();

    private final NavigableMap<Integer, Withdrawal> withdrawals = new TreeMap<>();
    /** The steps whose success the code has seen. */
    private final BitSet succeeded = new BitSet();

    private int lastFailure = -1;
    private int lastFailureSeenAt;
    private int lastEffect = -1;
    private int firstOfLatestEffects;
    private boolean awaitedSinceEffect = true;

    /** A cancellation by the code, with the numbers of earlier steps and of earlier cancellations. */
    private record Withdrawal(int calls, int number) {}

    /** Notes the start of an activity or a child. Those that start with no wait between them count as one effect. */
    void started(int slot) {
        firstOfLatestEffects = awaitedSinceEffect ? slot : firstOfLatestEffects;
        awaitedSinceEffect = false;
        lastEffect = slot;
    }

    void awaited(int slot, Slot row, int calls) {
        awaitedSinceEffect = true;
        if (row.phase() == Slot.Phase.OK) {
            sawSuccess(slot, row.kind());
            return;
        }
        if (row.phase() != Slot.Phase.CANCELLED) {
            sawFailure(slot, calls);
        }
        // A loop may poll for signals without end, and a retry keeps such a wait unless it is the failed step.
        if (row.kind() != HistoryEntry.Kind.SIGNAL) {
            seenAt.putIfAbsent(slot, calls);
        }
    }

    private void sawSuccess(int slot, HistoryEntry.Kind kind) {
        boolean effect = kind == HistoryEntry.Kind.ACTIVITY || kind == HistoryEntry.Kind.CHILD;
        if (effect && !succeeded.get(slot)) {
            firstOfLatestEffects = Math.min(firstOfLatestEffects, slot);
        } else if (kind == HistoryEntry.Kind.SIGNAL) {
            // The signal, and not an earlier failure, decides what the code does next.
            lastFailure = -1;
        }
        succeeded.set(slot);
    }

    private void sawFailure(int slot, int calls) {
        lastFailure = slot;
        lastFailureSeenAt = calls;
        withdrawalsBefore.putIfAbsent(slot, withdrawals.size());
    }

    /** Notes that a timer has won an {@code any}, which is then a wait that has timed out. */
    void timedOut(int timer, int any) {
        if (!succeeded.get(timer)) {
            sawFailure(timer, any);
        }
    }

    /** Notes that the code has cancelled a step. */
    void withdrew(int slot, int calls) {
        withdrawals.putIfAbsent(slot, new Withdrawal(calls, withdrawals.size()));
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
        int beforeFailure = withdrawalsBefore.getOrDefault(failed, withdrawals.size());
        withdrawals.descendingMap().forEach((slot, withdrawal) -> {
            if (all.size() < SEEN_MAX) {
                // A cancellation takes no slot, so one that preceded the failure is counted with the step before it.
                all.merge(slot, withdrawal.calls() - (withdrawal.number() < beforeFailure ? 1 : 0), Math::min);
            }
        });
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
