package io.muster;

/**
 * Receives the notices that commands {@linkplain ApplyContext#publish publish} on this replica.
 *
 * <p>Calls arrive in log order, one at a time, off the applier and without the group's lock. A subscriber may read and
 * write the group. While it runs, only its own later notices wait. Exceptions from it are logged.
 */
public interface Subscriber {
    /**
     * Receives an object that a command published while it was applied. The local state already reflects that command,
     * and possibly later ones.
     *
     * @param index the log index of the command that published it
     * @param notice the published object, which all subscribers share
     */
    void notice(long index, Object notice);

    /**
     * Reports that notices published by commands up to a log index may have been missed, so the subscriber should read
     * the state instead. All notices of later entries are then delivered, until the next reset.
     *
     * <p>This is always the first call to a subscriber. It is called again after a snapshot is loaded, and whenever the
     * subscriber falls 10,000 notices behind.
     *
     * @param index a log index that the local state includes
     */
    void reset(long index);
}
