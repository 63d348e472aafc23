package io.muster.node.call;

import io.muster.CommandId;
import io.muster.GroupException;
import org.jspecify.annotations.Nullable;

/**
 * Records the deletion of a group and fails the calls that arrive afterwards.
 *
 * <p>The event loop ends the lifetime one iteration before it removes the group, so no call is lost in between.
 */
public final class GroupLifetime {
    private final String group;
    private volatile boolean over;

    public GroupLifetime(String group) {
        this.group = group;
    }

    /** Marks the group as deleted. Only the event loop calls this. */
    public void end() {
        over = true;
    }

    public boolean over() {
        return over;
    }

    /**
     * Returns the exception with which to fail a call because its group has been deleted, or null if the group still
     * exists.
     */
    public @Nullable GroupException gone(@Nullable CommandId call) {
        return over ? deleted(group, call) : null;
    }

    /**
     * Fails a write if the group has been deleted and the event loop has not yet taken the write from its queue.
     *
     * <p>A write that the event loop has already taken may have been appended to a log. Such a write is left alone,
     * because only the event loop can determine its outcome.
     */
    public void answer(WriteCall call) {
        if (over && call.order == 0) {
            call.fail(deleted(group, call.id));
        }
    }

    /**
     * Fails a read or write that arrived after the group was deleted. A {@code LoopRequest.Run} task is still executed.
     * Only the event loop calls this.
     */
    public void refuse(LoopRequest request) {
        switch (request) {
            case WriteCall call -> call.fail(deleted(group, call.id));
            case ReadCall call -> call.mayRun.settleFailure(deleted(group, null));
            case LoopRequest.Run run -> run.task.run();
        }
    }

    public static GroupException deleted(String group, @Nullable CommandId call) {
        return new GroupException(GroupException.Reason.GONE, group, "it was deleted", call);
    }
}
