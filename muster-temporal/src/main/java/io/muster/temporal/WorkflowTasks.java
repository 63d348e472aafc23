package io.muster.temporal;

import io.temporal.workflow.Workflow;
import io.temporal.workflow.unsafe.WorkflowUnsafe;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Blocks and unwinds the thread of one run, and keeps each of its workflow tasks within Temporal's limits. */
final class WorkflowTasks {
    /** Temporal terminates an execution whose task exceeds 4 MiB. The rest is room for the end of the run. */
    private static final int TASK_BYTES_MAX = 1_500_000;

    private static final int COMMAND_BYTES = 500;

    /** Temporal terminates an execution at 51,200 events or 50 MiB. The rest is room for compensations. */
    private static final long EVENTS_MAX = 25_000;

    private static final long HISTORY_BYTES_MAX = 24L << 20;

    private @Nullable Error unwound;
    private boolean full;
    private long task;
    private long taskBytes;
    private int commands;

    /** Throws the error that has unwound the code, even if the code has swallowed it. */
    void check() {
        if (unwound != null) {
            throw unwound;
        }
    }

    Error halt(String prefix, String text) {
        check();
        unwound = new Halt(prefix, text);
        return unwound;
    }

    /** Parks a run whose history is full. Compensations may use twice the room. */
    void checkRoom(boolean compensating) {
        long factor = compensating ? 2 : 1;
        long events = Workflow.getInfo().getHistoryLength();
        long bytes = Workflow.getInfo().getHistorySize();
        if (events >= factor * EVENTS_MAX || bytes >= factor * HISTORY_BYTES_MAX) {
            full = true;
            throw halt(
                    Halt.PARKED,
                    "the history is full, with " + events + " events and " + bytes
                            + " bytes; call continueAsNew before " + EVENTS_MAX + " events or " + HISTORY_BYTES_MAX
                            + " bytes");
        }
    }

    /** Returns whether the run can still compensate, which a stall, a mismatch and an eviction rule out. */
    boolean canCompensate() {
        return unwound == null || full;
    }

    /** Takes calls again after the history was found full. */
    void reopen() {
        unwound = null;
        full = false;
    }

    void block(Supplier<Boolean> condition) {
        var _ = yielding(() -> {
            Workflow.await(condition);
            return true;
        });
    }

    private <T> T yielding(Supplier<T> call) {
        check();
        try {
            return call.get();
        } catch (Error evicted) {
            unwound = evicted;
            throw evicted;
        }
    }

    /**
     * Decides whether to take a path that issues other commands than the first release did. The history gets a marker
     * if so, and a replay follows the history whatever the code now wants. The ids are stored.
     */
    boolean decide(String id, boolean wanted) {
        return (wanted || WorkflowUnsafe.isReplaying())
                && yielding(() -> Workflow.getVersion(id, Workflow.DEFAULT_VERSION, 1)) == 1;
    }

    /** Makes room for a command with a payload. If the current task is full, a short timer ends it. */
    void reserve(int payloadBytes) {
        long current = Workflow.getInfo().getHistoryLength();
        int bytes = payloadBytes + COMMAND_BYTES;
        taskBytes = current == task ? taskBytes + bytes : bytes;
        task = current;
        commands++;
        // The first command of a task always fits, which spares most replays the question.
        if (taskBytes > bytes && decide("split-" + commands, taskBytes > TASK_BYTES_MAX)) {
            block(Workflow.newTimer(Duration.ofMillis(1))::isCompleted);
            task = Workflow.getInfo().getHistoryLength();
            taskBytes = bytes;
        }
    }
}
