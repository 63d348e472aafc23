package io.muster.spi;

import io.muster.Subscriber;

/**
 * A subscriber that sees each notice on the applier first, so that most notices need no thread. It is meant for
 * Muster's services: both methods run on a node's own threads, and must neither block nor call user code.
 */
public interface ScreeningSubscriber extends Subscriber {
    /** What to do with a notification that the state machine has published, as decided by {@code screen}. */
    enum Verdict {
        /**
         * The {@code screen} method has fully handled the object that a command published, so the object is not passed
         * on to {@code Subscriber.notice}.
         */
        DONE,
        /** The object that the command published is passed on to {@link Subscriber#notice}. */
        DELIVER,
        /**
         * Makes the leader send its new commit index to the followers at once. They then apply the command sooner,
         * which helps a caller on another node that waits for a notification from that command.
         */
        ANNOUNCE
    }

    /**
     * Inspects an object that a command has published, and returns what to do with it, such as deliver it to this
     * subscriber. Called on the thread that applies commands, without holding the lock on the group's state.
     *
     * @param notice the published object
     */
    Verdict screen(Object notice);

    /**
     * {@return whether this subscriber is waiting for an object that a command will publish} If no subscriber is, a
     * follower may delay applying committed entries until its next timer tick.
     */
    default boolean isWaiting() {
        return false;
    }
}
