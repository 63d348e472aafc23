package io.muster.node.call;

import io.muster.duty.Mailbox;

/** A request from a caller to the event loop. */
public abstract sealed class Request extends Mailbox.Item permits WriteCall, ReadCall, Request.Run {
    public final int group;

    Request(int group) {
        this.group = group;
    }

    /** A task to run on the event loop. */
    public static final class Run extends Request {
        public final Runnable task;

        public Run(Runnable task) {
            super(0);
            this.task = task;
        }
    }
}
