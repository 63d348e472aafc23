package io.muster.service.workflow.internal.journal.worker;

import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.workflow.internal.journal.state.Slot;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The attempts that one replay has started, by position. Only the run's thread uses this class. */
final class RunningAttempts {
    private final Map<Integer, ActivityRun> running = new TreeMap<>();

    /** By position, why an attempt was refused. The run is parked once it depends on such an attempt. */
    private final TreeMap<Integer, String> refusals = new TreeMap<>();

    private int heldAt = -1;
    private @Nullable Slot held;

    void put(int slot, ActivityRun attempt) {
        running.put(slot, attempt);
    }

    void remove(int slot) {
        running.remove(slot);
    }

    boolean contains(int slot) {
        return running.containsKey(slot);
    }

    boolean isEmpty() {
        return running.isEmpty();
    }

    boolean waitForPermit() {
        return running.values().stream().anyMatch(ActivityRun::waitsForPermit);
    }

    void abort() {
        running.values().forEach(ActivityRun::abort);
    }

    boolean refused(int slot) {
        return refusals.containsKey(slot);
    }

    /** Returns why a run that waits for a step must be parked, or null. */
    @Nullable
    String refusalFor(int slot) {
        String own = refusals.get(slot);
        return own == null && !refusals.isEmpty() && running.isEmpty()
                ? refusals.firstEntry().getValue()
                : own;
    }

    /** Returns the row of the latest pure step whose result is held back, if it is at this position; otherwise null. */
    @Nullable
    Slot held(int slot) {
        return slot == heldAt ? held : null;
    }

    void forgetRefusals() {
        refusals.clear();
    }

    /** Forgets finished attempts, enforces timeouts, and returns the time until the next timeout is due. */
    Duration supervise() throws InterruptedException {
        Duration next = Driver.IDLE;
        for (var each = running.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Integer, ActivityRun> entry = each.next();
            ActivityRun activity = entry.getValue();
            next = Waits.min(next, activity.enforceTimeout());
            if (activity.finished()) {
                Optional.ofNullable(activity.refusal()).ifPresent(why -> refusals.put(entry.getKey(), why));
                if (activity.held() != null) {
                    heldAt = entry.getKey();
                    held = activity.held();
                }
                each.remove();
            }
        }
        return next;
    }
}
