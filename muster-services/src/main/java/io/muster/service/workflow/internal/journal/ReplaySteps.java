package io.muster.service.workflow.internal.journal;

import io.muster.Host;
import io.muster.service.internal.Bytes;
import io.muster.service.workflow.CancelledException;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Ending;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.Steps;
import io.muster.service.workflow.internal.WorkflowType;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a live and a dry replay share: they number the calls, compare each with the journal, and unwind. */
abstract class ReplaySteps implements Steps {
    private final Run run;
    private final Bytes input;
    private int next;
    private int shieldedAt = -1;
    private boolean unwound;
    private Ending.@Nullable Parked parked;

    ReplaySteps(RunKey key, Origin origin) {
        this.run = origin.run(key);
        this.input = origin.spec().input();
    }

    /** Returns the length of the journal. */
    abstract int length();

    /** Returns the row of a slot, or null. */
    abstract @Nullable Slot recorded(int slot);

    /** Returns whether a call that has no row received the cancellation instead. */
    abstract boolean cancelledAt(int slot, HistoryEntry.Kind kind);

    /** Begins an activity that has no outcome. */
    abstract void begin(int slot, ActivityType type, Bytes arguments, @Nullable Slot row);

    /** Adds a step that has no row. */
    abstract void add(JournalCommand.Progress step);

    /** Waits for a slot to end. */
    abstract Slot await(int slot);

    /** Returns whether activities of this replay are running. */
    abstract boolean busy();

    /** Replays the code, and returns how it ended, or null if it was suspended. */
    final @Nullable Ending replay(WorkflowType type, Host host) throws InterruptedException {
        Ending ending;
        try {
            ending = type.run(this, input);
        } catch (Unwind e) {
            return parked;
        } catch (Error e) {
            // On a simulated node that has crashed, this throws again.
            host.sleep(Duration.ZERO);
            ending = new Ending.Parked("the code threw " + Fault.of(e).text(), e, -1);
        }
        if (unwound) {
            return parked;
        }
        if (!(ending instanceof Ending.Parked) && next < length()) {
            return new Ending.Parked(difference(firstUnreached(), "has ended"), null, -1);
        }
        return ending;
    }

    /** Returns the first recorded slot that the code has not asked for. */
    final int firstUnreached() {
        int slot = next;
        while (slot < length() - 1 && recorded(slot) == null) {
            slot++;
        }
        return slot;
    }

    final String difference(int slot, String actual) {
        Slot row = recorded(slot);
        return "slot " + slot + " records " + (row == null ? "a step" : Slot.describe(row.kind(), row.name()))
                + ", but the code " + actual;
    }

    final Unwind suspend() {
        unwound = true;
        return new Unwind();
    }

    final Unwind park(String reason) {
        parked = new Ending.Parked(reason, null, -1);
        return suspend();
    }

    final void check() {
        if (unwound) {
            throw new Unwind();
        }
    }

    final Execution.Mode mode(int slot) {
        return shieldedAt < 0
                ? Execution.Mode.CANCELLABLE
                : slot < shieldedAt ? Execution.Mode.DRAINING : Execution.Mode.SHIELDED;
    }

    /** Takes the next slot, and returns its row or null. */
    private @Nullable Slot claim(HistoryEntry.Kind kind, String name) {
        check();
        int slot = next++;
        Slot row = recorded(slot);
        if (row == null ? cancelledAt(slot, kind) : row.kind() == HistoryEntry.Kind.CANCEL && shieldedAt < 0) {
            throw new CancelledException();
        }
        // Only an activity can be without a row while a later step has one.
        if (row == null && slot < length() && kind != HistoryEntry.Kind.ACTIVITY) {
            throw park("slot " + slot + " belongs to an unfinished activity, but the code calls "
                    + Slot.describe(kind, name));
        }
        if (row != null && (row.kind() != kind || !row.name().equals(name))) {
            throw park(difference(slot, "calls " + Slot.describe(kind, name)));
        }
        return row;
    }

    @Override
    public final Run run() {
        return run;
    }

    @Override
    public final int activity(ActivityType type, Bytes arguments) {
        Slot row = claim(HistoryEntry.Kind.ACTIVITY, type.name());
        if (row == null || !row.done()) {
            begin(next - 1, type, arguments, row);
        }
        return next - 1;
    }

    @Override
    public final int child(WorkflowType type, Bytes childInput) {
        if (claim(HistoryEntry.Kind.CHILD, type.name()) == null) {
            add(new JournalCommand.StartChild(next - 1, type.name(), Origin.Spec.of(type, childInput)));
        }
        return next - 1;
    }

    private int schedule(HistoryEntry.Kind kind, String name, Bytes value, @Nullable Duration limit, boolean awaited) {
        int slot = next;
        if (claim(kind, name) == null) {
            long millis = limit == null ? -1 : limit.plusNanos(999_999).toMillis();
            JournalCommand.Wait then = awaited ? new JournalCommand.Wait(slot, mode(slot), busy()) : null;
            add(new JournalCommand.Schedule(slot, kind, name, value, millis, then));
        }
        return slot;
    }

    @Override
    public final int timer(Duration duration) {
        return schedule(HistoryEntry.Kind.TIMER, "", Bytes.EMPTY, duration, false);
    }

    @Override
    public final Result join(int slot) {
        check();
        return await(slot).result();
    }

    @Override
    public final Result sleep(Duration duration) {
        return join(schedule(HistoryEntry.Kind.TIMER, "", Bytes.EMPTY, duration, true));
    }

    @Override
    public final Result signal(String name, @Nullable Duration limit) {
        return join(schedule(HistoryEntry.Kind.SIGNAL, name, Bytes.EMPTY, limit, true));
    }

    @Override
    public final Result any(List<Integer> slots) {
        return join(schedule(HistoryEntry.Kind.ANY, Payloads.nameOf(slots), Payloads.ofSlots(slots), null, true));
    }

    @Override
    public final void shield() {
        check();
        shieldedAt = next;
    }

    /** Returns the number of calls so far. */
    final int calls() {
        return next;
    }
}
