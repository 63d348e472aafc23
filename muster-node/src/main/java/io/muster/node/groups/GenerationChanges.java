package io.muster.node.groups;

import io.muster.ServiceException;
import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.log.LogStore;
import io.muster.node.loop.GenerationFence;
import io.muster.node.peer.LocalIdentity;
import io.muster.node.storage.Generation;
import io.muster.node.storage.LogTask;
import io.muster.node.storage.NodeStorage;
import io.muster.node.storage.ReplicaFloors;
import io.muster.node.storage.SupersededLogs;
import io.muster.raft.HardState;
import io.muster.raft.Status;
import io.muster.raft.Write;
import io.muster.wire.HandshakeInfo;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Moves a replica into the generation that has prevailed in its {@link GenerationFence}.
 *
 * <p>A replica of a retired group halts the node, because the application has seen its state. The next start sets it
 * aside. A replica that only this node has retired has no state. It rejoins as one that has lost its data.
 */
@ConfinedTo("loop")
public final class GenerationChanges {
    private final NodeAccess node;
    private final NodeStorage storage;
    private final Consumer<Throwable> halt;

    /** The changes under way by group id. Each takes the time, and returns whether it has ended. */
    private final Map<Integer, LongPredicate> changes = new HashMap<>();

    public GenerationChanges(NodeAccess node, NodeStorage storage, Consumer<Throwable> halt) {
        this.node = node;
        this.storage = storage;
        this.halt = halt;
    }

    /**
     * Returns the terms of the static groups that have had a leader beyond their first generation, by id. A member that
     * starts asks for them, and so need not halt. The latest come first if there are too many.
     */
    public static Map<Integer, Long> established(GroupTable table) {
        return table.staticGroups().values().stream()
                .filter(group -> Generation.isEstablished(group.status().last())
                        && Generation.compare(group.status().term(), 0) > 0)
                .sorted(Comparator.comparingLong(group -> -group.status().term()))
                .limit(HandshakeInfo.ESTABLISHED_MAX)
                .collect(Collectors.toMap(
                        group -> group.driver().id(), group -> group.status().term()));
    }

    /** Begins or continues the change of a group, if it needs one. Called every few ticks. */
    public void check(LocalGroup group, long now) {
        int id = group.driver().id();
        long term = group.driver().generations().takePrevailing();
        LongPredicate change = changes.get(id);
        if (change != null) {
            if (change.test(now)) {
                changes.remove(id);
            }
            return;
        }
        Status own = group.driver().status();
        if (term > own.term()) {
            changes.put(id, supersede(group, term));
        } else if (term != 0 && !Generation.isEstablished(own.last())) {
            changes.put(id, rejoin(group, term, now));
        }
    }

    /** Returns the rest of the change, which must follow the replica's last writes to the log. */
    private LongPredicate supersede(LocalGroup group, long term) {
        group.driver().freeze();
        String text = "the other members have retired group '" + group.handle().name()
                + "' and begun it again. Restart this node: it sets its old log aside, and takes their state";
        Runnable then = () -> halt.accept(
                new ServiceException(NodeCodes.GROUP_SUPERSEDED, ServiceException.Reason.UNAVAILABLE, text));
        int id = group.driver().id();
        return _ ->
                node.loop().log().offer(new LogTask.Change(() -> SupersededLogs.mark(storage.log(), id, term), then));
    }

    private LongPredicate rejoin(LocalGroup group, long term, long began) {
        int id = group.driver().id();
        LocalIdentity identity = node.ports().peerAdmission().identity();
        identity.onLogDeleted("this node has deleted group '" + group.handle().name()
                + "', which a majority has not retired. It gets the group again, and does not vote until then");
        ReplicaDrop drop = new ReplicaDrop(
                group,
                node,
                storage,
                () -> {
                    LogStore log = storage.log();
                    log.forget(id);
                    log.write(List.of(new Write.SaveHardState(id, 0, new HardState(term, 0, 0))));
                    return ReplicaFloors.NONE;
                },
                began);
        // The node must not enter the group's term before it is certain to remember that it has lost its votes.
        return now -> identity.isDurable() && drop.tick(now);
    }
}
