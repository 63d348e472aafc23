package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.node.membership.IdentityFence;
import io.muster.node.telemetry.StepObserver;
import io.muster.raft.Effects;
import io.muster.raft.Input;
import io.muster.raft.Replica;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.Status;
import org.jspecify.annotations.Nullable;

/**
 * Passes inputs to one replica, preceded by the current tick and any change of this node's identity.
 *
 * <p>A {@link StepObserver} sees each step.
 */
@ConfinedTo("loop")
final class ReplicaSteps {
    private final int group;
    private final Replica replica;
    private final IdentityFence fence;
    private final Effects effects;
    private final @Nullable StepObserver observer;
    // The cached status, which each step clears.
    private @Nullable Status status;
    // The latest tick that was passed to the replica.
    private long given;
    private boolean begun;
    private boolean frozen;

    ReplicaSteps(
            GroupContext groupContext, ReplicaConfig config, Replica replica, IdentityFence fence, Effects effects) {
        this.group = groupContext.id();
        this.replica = replica;
        this.fence = fence;
        this.effects = effects;
        this.observer = groupContext.environment().observer();
        if (observer != null) {
            observer.created(config, replica.status());
        }
    }

    /**
     * Advances the Raft replica's clock to {@code tick} and passes it one input, such as a received message or a
     * proposal.
     */
    void take(Input input, long tick) {
        if (begun && input instanceof Input.StoodStill) {
            // The pause is reported first. Otherwise a quiescent leader would count the elapsed time as quorum contact.
            give(input);
            tick(tick);
        } else {
            tick(tick);
            give(input);
        }
    }

    /**
     * Advances the Raft replica's clock, which drives its election and heartbeat timers, to {@code tick}. Does nothing
     * if the clock is already there.
     */
    void tick(long tick) {
        if (given != tick) {
            given = tick;
            give(new Input.Tick(tick));
        }
    }

    /**
     * Tells the simulator's {@link StepObserver}, if there is one, that linearizable reads with the read index {@code
     * index} are about to run.
     */
    void reading(long index, long applied) {
        if (observer != null) {
            observer.reading(group, index, applied);
        }
    }

    /** Stops passing inputs to the Raft replica. Later inputs are discarded. */
    void freeze() {
        frozen = true;
    }

    boolean frozen() {
        return frozen;
    }

    private void give(Input input) {
        if (frozen) {
            return;
        }
        // Reports no identity change before the first step. That step must be a tick, which reconciles the log with the
        // snapshot.
        Input identityChange = begun ? fence.takeDisowned() : null;
        begun = true;
        if (identityChange != null) {
            step(identityChange);
        }
        step(input);
    }

    private void step(Input input) {
        if (observer == null) {
            replica.step(input, effects);
            status = null;
            return;
        }
        observer.stepping(group, input);
        int before = effects.waiting();
        replica.step(input, effects);
        Status after = replica.status();
        status = after;
        observer.stepped(group, input, effects.since(before), after);
    }

    /** Returns the latest tick that was passed to the replica. */
    long given() {
        return given;
    }

    /**
     * Returns the Raft replica's current status, such as its role, term and commit index. The status is cached until
     * the replica receives its next input.
     */
    Status status() {
        Status known = status;
        if (known == null) {
            known = replica.status();
            status = known;
        }
        return known;
    }
}
