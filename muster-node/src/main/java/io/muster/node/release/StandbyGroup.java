package io.muster.node.release;

import io.muster.ClusterStatus.Phase;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.Requests;
import io.muster.codes.NodeCodes;
import io.muster.node.remote.RemoteGroup;
import io.muster.read.ReadOptions;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The {@code RemoteGroup} through which a member routes a group's reads while it is on standby. */
record StandbyGroup(ReleasedGroup group, ReleaseHealth health) implements RemoteGroup {

    @Override
    public int id() {
        return group.id();
    }

    @Override
    public Host host() {
        return group.host();
    }

    @Override
    public Requests requests() {
        return group.requests();
    }

    @Override
    public boolean servesState() {
        return group.view().runsActiveRelease();
    }

    @Override
    public List<String> replicas() {
        return group.readers();
    }

    @Override
    public <T extends @Nullable Object> T readCopy(
            byte[] copy, long index, long millis, long nanos, Supplier<T> query) {
        return group.tasks().readCopy(copy, index, millis, nanos, query);
    }

    @Override
    public MusterException unanswered(ReadOptions options, long seen, String reason) {
        return new NotReadyException(
                Phase.RUNNING,
                Objects.requireNonNullElse(health.waitsFor(group.view()), NodeCodes.STANDBY + " " + reason),
                null);
    }

    @Override
    public MusterException cannotRun(String why) {
        return new NotReadyException(
                Phase.RUNNING,
                NodeCodes.STANDBY
                        + " this node is on standby, and the active release cannot run this read. It would need a"
                        + " copy of the state, but " + why + ". Call it when this node's release is active",
                null);
    }
}
