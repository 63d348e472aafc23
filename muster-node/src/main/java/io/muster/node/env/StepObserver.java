package io.muster.node.env;

import io.muster.Consistency;
import io.muster.raft.Effect;
import io.muster.raft.Input;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.Status;
import java.util.List;

/** Observes each step of a node's replicas, for invariant checks in a simulation. Called by the event loop. */
public interface StepObserver {
    /**
     * A replica was made from what storage holds, and will take its first step next.
     *
     * @param config what it is told about itself
     * @param status its first state
     */
    void created(ReplicaConfig config, Status status);

    /**
     * A replica is about to take a step.
     *
     * @param group id of its group
     * @param input what it is given
     */
    void stepping(int group, Input input);

    /**
     * A replica has taken a step.
     *
     * @param group id of its group
     * @param input what it was given
     * @param effects what this step asks for, in order; nothing of it has been carried out. Not to be kept or changed
     * @param status the state after it
     */
    void stepped(int group, Input input, List<Effect> effects, Status status);

    /**
     * Linearizable reads are let in: their callers run their queries from now on.
     *
     * @param group id of their group
     * @param index the read index that was confirmed for them
     * @param applied what the state has applied
     */
    void reading(int group, long index, long applied);

    /**
     * A caller gets an answer for which nobody had to be asked: by a lease, by an earlier answer of the quorum, or
     * because its session has seen no more. Called by the caller.
     *
     * @param group id of the group
     * @param level how fresh the answer has to be
     */
    void known(int group, Consistency level);
}
