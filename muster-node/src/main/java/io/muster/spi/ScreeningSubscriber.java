package io.muster.spi;

import io.muster.Subscriber;

/**
 * A subscriber that sees each notice on the applier first, so that most notices need no thread. It is meant for
 * Muster's services: both methods run on a node's own threads, and must neither block nor call user code.
 */
public interface ScreeningSubscriber extends Subscriber {
    /** What becomes of a notice. */
    enum Verdict {
        /** Nothing further. */
        DONE,
        /** It is passed to {@link Subscriber#notice}. */
        DELIVER,
        /** A caller on another node may wait for it, so a leader announces its commit at once. */
        ANNOUNCE
    }

    /**
     * {@return what becomes of a notice} The group's lock is not held.
     *
     * @param notice the published object
     */
    Verdict screen(Object notice);

    /** {@return whether something waits for a notice; otherwise a follower may apply entries up to a tick later} */
    default boolean isWaiting() {
        return false;
    }
}
