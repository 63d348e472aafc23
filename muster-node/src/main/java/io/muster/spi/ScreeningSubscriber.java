package io.muster.spi;

import io.muster.Subscriber;

/**
 * A subscriber that sees each notice on the applier first, so that most notices need no thread. It is meant for
 * Muster's services: both methods run on a node's own threads, and must neither block nor call user code.
 */
public interface ScreeningSubscriber extends Subscriber {
    /** The action to take for a notice, which is an object that a command has published during apply. */
    enum Verdict {
        /**
         * Screening has fully handled the notice that a command published, so it is not delivered to the subscriber.
         */
        DONE,
        /** The object that the command published is passed on to {@link Subscriber#notice}. */
        DELIVER,
        /**
         * Makes the leader send its new commit index to the followers at once, because a caller on another node may be
         * waiting for the notice that the command published.
         */
        ANNOUNCE
    }

    /**
     * {@return the action to take for an object that a command has published} Called without the group's lock.
     *
     * @param notice the published object
     */
    Verdict screen(Object notice);

    /**
     * {@return whether a caller is waiting for a notice from this group} If none is, a follower may delay applying
     * committed entries until its next timer tick.
     */
    default boolean isWaiting() {
        return false;
    }
}
