package io.muster.node.state;

import io.muster.ClusterStatus.Phase;
import io.muster.GroupException;
import io.muster.NotReadyException;
import io.muster.ReadTimeoutException;
import io.muster.internal.Interruptions;
import io.muster.node.threads.NodeEnvironment;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Acquires the shared lock of a state for a query. A query also waits while the state is rebuilt after a failed write.
 */
public final class ReadAccess {

    private ReadAccess() {}

    /** Acquires the shared lock once no failed write needs to be undone, or throws after {@code nanos} nanoseconds. */
    static void acquire(GroupStateMachine state, NodeEnvironment environment, long nanos) {
        try {
            lock(state, nanos);
            if (state.isDirty()) {
                awaitRebuild(state, environment, environment.nanoTime() + nanos);
            }
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("a read");
        }
    }

    private static void lock(GroupStateMachine state, long nanos) throws InterruptedException {
        if (!state.lock().lockRead(state.notices().environment().isSimulated() ? 0 : nanos)) {
            String why = nanos > 0
                    ? "a command is being applied and does not end"
                    : "its time ran out before the query could begin";
            throw new ReadTimeoutException(why + "; index " + state.applied() + " is the last one that is applied");
        }
    }

    private static void awaitRebuild(GroupStateMachine state, NodeEnvironment environment, long deadline)
            throws InterruptedException {
        ApplyGate gate = Objects.requireNonNull(state.gate());
        for (CompletableFuture<Boolean> cleaned = gate.cleaned(); cleaned != null; cleaned = gate.cleaned()) {
            state.lock().unlockRead();
            try {
                // Does not wait in a simulation, which runs some queries on its only thread.
                cleaned.get(environment.isSimulated() ? 0 : deadline - environment.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) {
                throw new NotReadyException(Phase.RECOVERING, "the state is being rebuilt after a failed write", null);
            }
            lock(state, deadline - environment.nanoTime());
        }
    }

    /** Creates the exception for a call that needs a local replica of a group that only other nodes hold. */
    public static GroupException notHere(String group) {
        return new GroupException(
                GroupException.Reason.NOT_HERE, group, "this node holds no replica: call a node that does", null);
    }
}
