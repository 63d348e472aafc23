package io.muster.testing.sim;

import io.muster.spi.CommandHandler;

/** The state machine of one node incarnation. It starts empty and is rebuilt from the log. */
public interface SimState extends CommandHandler {
    /** Returns the serial of the write that set a key, or 0 if the key is absent. */
    long value(int key);

    /** Returns the index of the last applied command, or 0. */
    long position();

    /** Creates the state machine of an incarnation. */
    @FunctionalInterface
    interface Factory {
        /**
         * Makes an empty state.
         *
         * @param node whose state it will be
         * @param group number of the group, from 0
         * @return the state before the first entry
         */
        SimState fresh(SimNode node, int group);
    }
}
