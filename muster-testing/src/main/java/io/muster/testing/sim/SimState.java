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
        /** Creates an empty state machine for a node's replica of the Raft group with the given zero-based index. */
        SimState fresh(SimNode node, int group);
    }
}
