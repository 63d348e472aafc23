package io.muster.testing.explore;

import io.muster.raft.Message;

/** A state transition of one node in the exhaustive search. */
sealed interface Move {
    /** Delivers a message to the node. */
    record Deliver(Message message) implements Move {
        @Override
        public String toString() {
            return "<- " + message;
        }
    }

    /** The node times out, wins its pre-vote and requests votes in a new term. */
    record Campaign() implements Move {}

    /** Proposes a value to the node. */
    record Propose(int value) implements Move {}

    /** Makes all pending writes of the node durable and reports that to its replica. */
    record Force() implements Move {}

    /** Crashes and restarts the node, keeping the first {@code kept} of its unsynced writes. */
    record Crash(int kept) implements Move {}

    /** Makes the leader announce a new commit index to its followers. */
    record Beat() implements Move {}
}
