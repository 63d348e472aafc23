package io.muster.node.remote;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.ReadTimeoutException;
import io.muster.ServiceException;
import io.muster.codes.NodeCodes;
import io.muster.node.groups.GroupAccess;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.NodeAccess;
import io.muster.node.state.StateCopies;
import io.muster.read.ReadOptions;
import io.muster.read.StaleReadException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A group of the application on a client. Its reads fail with the same exceptions as on a follower. */
public final class ClientGroup extends GroupAccess implements RemoteGroup {

    public ClientGroup(LocalGroup local, NodeAccess access) {
        super(local, access);
    }

    @Override
    public boolean servesState() {
        return false;
    }

    @Override
    public List<String> replicas() {
        return readers();
    }

    @Override
    public <T extends @Nullable Object> T readCopy(
            byte[] copy, long index, long millis, long nanos, Supplier<T> query) {
        return new StateCopies(state(), () -> true).read(copy, index, millis, nanos, query);
    }

    @Override
    public MusterException unanswered(ReadOptions options, long seen, String reason) {
        node().metrics().readFailed();
        ClusterStatus status = local().handle().status();
        if (status.phase() == ClusterStatus.Phase.HALTED || status.phase() == ClusterStatus.Phase.STOPPED) {
            return access().health().refusal(null);
        }
        if (options.level() == Consistency.SESSION || options.level() == Consistency.BOUNDED) {
            return new StaleReadException(options.level() + ": " + reason, null, Math.max(0, seen));
        }
        return status.leaderId() == null || status.inMinority()
                ? new NoQuorumException(reason, node().config().timing().electionTimeout(), null)
                : new ReadTimeoutException(reason);
    }

    @Override
    public MusterException cannotRun(String why) {
        return new ServiceException(
                NodeCodes.READ_ON_CLIENT,
                ServiceException.Reason.MISUSE,
                "this node is a client, and the members cannot run this read. It would need a copy of the state, but "
                        + why
                        + ". Call it on a member, deploy the members first if the read is new, or replace a"
                        + " lambda with a query of a QueryHandler");
    }
}
