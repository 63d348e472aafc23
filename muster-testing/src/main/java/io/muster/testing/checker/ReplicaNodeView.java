package io.muster.testing.checker;

import io.muster.raft.Input;
import io.muster.raft.Membership;
import io.muster.raft.Role;
import io.muster.raft.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A skeletal {@link NodeView} that holds the journal and the latest step of a replica. By default the node is named
 * after its key, and is always running in its first incarnation.
 */
public abstract class ReplicaNodeView implements NodeView {
    /** The status of a replica that has not started. */
    protected static final Status NOT_STARTED = new Status(
            Role.FOLLOWER,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            -1,
            Membership.NONE,
            0,
            Membership.NONE,
            0,
            0,
            Status.Backlog.NONE,
            List.of());

    /** The writes that the replica has issued, and which of them are durable. */
    protected final Journal journal;

    /** The replica's status after it handled its latest input. */
    protected Status status = NOT_STARTED;

    /** The replica's status before it handled its latest input. */
    protected Status before = NOT_STARTED;

    /** The input that the replica is handling or handled last, or null if it has not received one yet. */
    protected @Nullable Input given;

    /**
     * Creates the view of a replica that has written nothing yet. {@code committed} is the log that its group has
     * committed.
     */
    protected ReplicaNodeView(CommittedLog committed) {
        journal = new Journal(committed);
    }

    /**
     * Sets the replica's recorded status, both before and after its latest input, to {@code initial}. The view then
     * shows no change, as for a replica that has just started.
     */
    protected final void reset(Status initial) {
        status = initial;
        before = initial;
    }

    @Override
    public long key() {
        return config().self();
    }

    @Override
    public String name() {
        return "n" + key();
    }

    @Override
    public boolean running() {
        return true;
    }

    @Override
    public int incarnation() {
        return 1;
    }

    @Override
    public final Status status() {
        return status;
    }

    @Override
    public final Status before() {
        return before;
    }

    @Override
    public final @Nullable Input given() {
        return given;
    }

    @Override
    public final Journal journal() {
        return journal;
    }
}
