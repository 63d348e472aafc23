package io.muster.service.collection;

/**
 * A source of positive 64-bit ids. Each is larger than all that any node drew before the call began. Ids are derived
 * from log time, so they have gaps, and keep growing after a restore from a backup.
 */
public interface IdSequence extends ReplicatedObject<IdSequence> {
    /** Draws one id with one write. */
    long next();

    /**
     * Draws a block of consecutive ids with one write.
     *
     * @param count 1 to 1,000,000
     * @return the first id of the block
     */
    long next(int count);
}
