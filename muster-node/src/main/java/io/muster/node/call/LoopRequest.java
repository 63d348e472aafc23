package io.muster.node.call;

import io.muster.duty.Mailbox;

/** A request from a caller to the event loop. */
public abstract sealed class LoopRequest extends Mailbox.Item permits WriteCall, ReadCall, LoopRequest.Run {
    public final int group;

    LoopRequest(int group) {
        this.group = group;
    }

    /** A task to run on the event loop. */
    public static final class Run extends LoopRequest {
        public final Runnable task;

        public Run(Runnable task) {
            super(0);
            this.task = task;
        }
    }
}
