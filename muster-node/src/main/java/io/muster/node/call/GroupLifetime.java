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

    /** Loop only. */
    public void end() {
        over = true;
    }

    public boolean over() {
        return over;
    }

    /** Why a call cannot be answered any more; null if it can. */
    public @Nullable GroupException gone(@Nullable CommandId call) {
        return over ? deleted(group, call) : null;
    }

    /**
     * Answers a call that was just handed to the loop, if nobody else will: once this is over the loop takes no more,
     * and soon does not know the group. What it has taken before may be in a log, and only the loop can say.
     */
    public void answer(WriteCall call) {
        if (over && call.order == 0) {
            call.fail(deleted(group, call.id));
        }
    }

    /** Answers what has reached the group when this was over. Loop only. */
    public void refuse(Request request) {
        switch (request) {
            case WriteCall call -> call.fail(deleted(group, call.id));
            case ReadCall call -> call.mayRun.settleFailure(deleted(group, null));
            case Request.Run run -> run.task.run();
        }
    }

    public static GroupException deleted(String group, @Nullable CommandId call) {
        return new GroupException(GroupException.Reason.GONE, group, "it was deleted", call);
    }
}
