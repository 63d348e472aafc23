package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import org.jspecify.annotations.Nullable;

/** The commands of the workflow part of a shard. Times are in milliseconds. */
sealed interface JournalCommand {
    /** Starts an execution, unless its key is taken. */
    record Start(RunKey key, Origin.Spec spec, long inputHash, Origin.@Nullable Parent parent)
            implements JournalCommand {}

    record Signal(RunKey key, String name, Bytes value) implements JournalCommand {}

    record Cancel(RunKey key) implements JournalCommand {}

    record Terminate(RunKey key, String reason) implements JournalCommand {}

    record Resume(RunKey key) implements JournalCommand {}

    /** Drops the journals of closed executions, in the order of their expiry, until some bytes are free. */
    record Trim(long bytes) implements JournalCommand {}

    /** Sets how many bytes of closed executions do not count against the shard's limit. */
    record Allow(long bytes) implements JournalCommand {}

    /** Reports the end of a child to its parent's shard. */
    record ChildEnded(
            long serial, int slot, Bytes result, @Nullable Fault fault) implements JournalCommand {}

    /** A command of the leader that replays a run. It carries the status text if that has changed. */
    record Advance(long serial, @Nullable String status, Progress progress) implements JournalCommand {}

    /** What a run has done. */
    sealed interface Progress {}

    /** The outcome of an attempt at an activity; {@code retryAfter} is -1 if no attempt follows. */
    record Attempted(
            int slot,
            String name,
            int attempt,
            Bytes result,
            @Nullable Fault fault,
            long retryAfter) implements Progress {}

    /** Adds a timer, a wait for a signal or for any step, or a cancellation; {@code limit} is -1 for none. */
    record Schedule(
            int slot,
            HistoryEntry.Kind kind,
            String name,
            Bytes value,
            long limit,
            @Nullable Wait then) implements Progress {}

    record StartChild(int slot, String type, Origin.Spec spec) implements Progress {}

    /** The code waits for a slot; {@code busy} tells that activities run meanwhile. */
    record Wait(int slot, Execution.Mode mode, boolean busy) implements Progress {}

    /** Tells what stalls the run; with an empty text it only carries the status. */
    record Note(String stall) implements Progress {}

    record Park(String reason, int retry) implements Progress {}

    record End(WorkflowState state, Bytes result, String failure) implements Progress {}

    record Continue(Origin.Spec spec) implements Progress {}
}
