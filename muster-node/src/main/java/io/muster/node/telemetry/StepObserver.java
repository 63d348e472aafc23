package io.muster.node.telemetry;

import io.muster.Consistency;
import io.muster.raft.Effect;
import io.muster.raft.Input;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.Status;
import java.util.List;

/** Observes each step of a node's replicas, for invariant checks in a simulation. Called by the event loop. */
public interface StepObserver {
    /** Called when a Raft replica has been created from its stored state, before it processes its first input. */
    void created(ReplicaConfig config, Status status);

    /** Called before a group's Raft replica processes an input. */
    void stepping(int group, Input input);

    /**
     * Called after a group's Raft replica has processed an input, and before the resulting effects are executed. The
     * list of effects must not be retained or modified.
     */
    void stepped(int group, Input input, List<Effect> effects, Status status);

    /**
     * Called just before linearizable reads are allowed to run. {@code index} is their confirmed read index, and {@code
     * applied} is this node's applied index.
     */
    void reading(int group, long index, long applied);

    /**
     * Called on the reading thread when a read can run immediately, without a request to the event loop. This is the
     * case if the local state is known to be recent enough: from a leader lease, from an earlier quorum confirmation,
     * or from the log index that the client's session requires.
     */
    void known(int group, Consistency level);
}
