package io.muster.service.workflow.internal.journal.replay;

import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.internal.journal.state.Extras;
import io.muster.service.workflow.internal.journal.state.Slot;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the code of one replay has seen of its steps. It tells a retry which steps must run again. */
final class Observations {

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
    private int firstCancelled = -1;
    private int cancelledAt = -1;

    /** The code's cancellation of a step, after it had made {@code calls} steps and {@code number} cancellations. */
    private record Withdrawal(int calls, int number) {}

    /** Notes the start of an activity or a child.  */
    void started(int slot) {

        lastEffect = slot;
    }

    void awaited(int slot, Slot row, int calls) {
        if (row.phase() == Slot.Phase.OK) {
            sawSuccess(slot, row.kind());
            return;
        }
        if (row.phase() != Slot.Phase.CANCELLED) {
            sawFailure(slot, calls);
        } else if (!row.result().withdrawn()) {
            cancelled(slot, calls);
        }
        // Signal waits are left out of seenAt, because a loop may poll without end. A retry keeps such a wait unless it
        // is the failed step.
        if (row.kind() != HistoryEntry.Kind.SIGNAL) {
            seenAt.putIfAbsent(slot, calls);
        }
    }

    private void sawSuccess(int slot, HistoryEntry.Kind kind) {
        if (kind == HistoryEntry.Kind.SIGNAL) {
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

    /** Notes that the cancellation of the execution has ended a step. */
    void cancelled(int slot, int calls) {
        if (cancelledAt < 0) {
            firstCancelled = slot;
            cancelledAt = calls;
        }
    }

    /** Returns where a cancelled child continues if its parent is retried: where it first saw a cancellation. */
    Extras.@Nullable RetryPoint pointOfCancellation(int calls) {
        return point(firstCancelled, cancelledAt < 0 ? calls : cancelledAt);
    }

    /** Notes the winner of an {@code any}. If that is a timer, the {@code any} is a wait that has timed out. */
    void won(int slot, @Nullable Slot row, int any) {
        boolean timer = row != null && row.kind() == HistoryEntry.Kind.TIMER && row.phase() == Slot.Phase.OK;
        if (timer && !succeeded.get(slot)) {
            sawFailure(slot, any);
        }
    }

    /** Notes that the code has cancelled a step. */
    void withdrew(int slot, int calls) {
        withdrawals.putIfAbsent(slot, new Withdrawal(calls, withdrawals.size()));
    }

    /**
     * Returns the data from which a retry decides which steps to run again, after the workflow code has thrown.
     *
     * @param causeSlot the step that caused the exception, or -1; then the latest failed step counts as the cause,
     *     unless the code has started an activity or child since
     * @param calls the number of steps that the code has made
     */
    Extras.RetryPoint retryPoint(int causeSlot, int calls) {
        int failed = causeSlot >= 0 ? causeSlot : lastEffect < lastFailureSeenAt ? lastFailure : -1;
        int seen = failed < 0 ? calls : seenAt.getOrDefault(failed, lastFailureSeenAt);
        return point(failed, seen);
    }

    private Extras.RetryPoint point(int failed, int seen) {
        SortedMap<Integer, Integer> all = new TreeMap<>(seenAt);
        int beforeFailure = withdrawalsBefore.getOrDefault(failed, withdrawals.size());
        withdrawals.descendingMap().forEach((slot, withdrawal) -> {
            // A cancellation is no step, so one that preceded the failure is counted with the step before it.
            all.merge(slot, withdrawal.calls() - (withdrawal.number() < beforeFailure ? 1 : 0), Math::min);
        });
        if (failed >= 0) {
            all.put(failed, seen);
        }
        return Extras.RetryPoint.of(failed, seen, all);
    }
}
