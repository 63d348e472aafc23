package io.muster.testing.sim;

import io.muster.spi.CommandHandler;

/** The state machine of one node incarnation. It starts empty and is rebuilt from the log. */
public interface SimState extends CommandHandler {
    /**
     * Returns the value stored under a key, or 0 if the key is absent. The value is the unique number of the test write
     * that last set the key.
     */
    long value(int key);

    /** Returns the index of the last applied command, or 0. */
    long position();

    /** Creates a new, empty state machine each time a simulated node starts. */
    @FunctionalInterface
    interface Factory {
        /** Creates the empty state machine of a node for a group, numbered from 0. */
        SimState fresh(SimNode node, int group);
    }
}
