package io.muster.spi;

import io.muster.Subscriber;

/**
 * A subscriber that sees each notice on the applier first, so that most notices need no thread. It is meant for
 * Muster's services: both methods run on a node's own threads, and must neither block nor call user code.
 */
public interface ScreeningSubscriber extends Subscriber {
    /** The action to take for a notice, which is an object that a command has published during apply. */
    enum Verdict {
        /** The notice has been handled and is not delivered. */
        DONE,
        /** The notice is passed to {@link Subscriber#notice}. */
        DELIVER,
        /**
         * The leader sends the new commit index at once, because a caller on another node may be waiting for the
         * notice.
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
