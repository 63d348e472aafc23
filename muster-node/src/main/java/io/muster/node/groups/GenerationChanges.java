package io.muster.node.groups;

import io.muster.ServiceException;
import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.log.NoSpaceException;
import io.muster.node.peer.LocalIdentity;
import io.muster.node.peer.MemberInfo;
import io.muster.node.storage.Generation;
import io.muster.node.storage.InitialEntries;
import io.muster.node.storage.LogTask;
import io.muster.node.storage.NodeStorage;
import io.muster.node.storage.ReplicaFloors;
import io.muster.node.storage.SupersededLogs;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.raft.Status;
import io.muster.raft.Write;
import io.muster.wire.HandshakeInfo;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Moves the replica of a static group, or of the catalog, into the current {@link Generation} of its group.
 *
 * <p>A replica with the state of a retired group halts the node, because the application has seen that state. The next
 * start sets it aside. Any other replica is replaced while the node runs.
 */
@ConfinedTo("loop")
public final class GenerationChanges {
    private final NodeAccess node;
    private final NodeStorage storage;
    private final ReplicaFloors floors;
    private final Consumer<Throwable> halt;

    /** The changes under way by group id. Each takes the time, and returns whether it has ended. */
    private final Map<Integer, LongPredicate> changes = new TreeMap<>();

    public GenerationChanges(NodeAccess node, NodeStorage storage, ReplicaFloors floors, Consumer<Throwable> halt) {
        this.floors = floors;
        this.node = node;
        this.storage = storage;
        this.halt = halt;
    }

    /**
     * Returns the terms of the catalog and of the static groups beyond their first generation, by id, if they have had
     * a leader. A member that starts asks for them, and so need not halt. The latest come first if there are too many.
     */
    public static Map<Integer, Long> established(GroupTable table) {
        return table.staticGroups().values().stream()
                .filter(group -> Generation.isEstablished(group.status().last())
                        && (group.isCatalog()
                                || Generation.compare(group.status().term(), 0) > 0))
                .sorted(Comparator.comparingLong(group ->
                        group.isCatalog() ? Long.MIN_VALUE : -group.status().term()))
                .limit(HandshakeInfo.ESTABLISHED_MAX)
                .collect(Collectors.toMap(
                        group -> group.driver().id(), group -> group.status().term()));
    }

    /** Continues the changes that are under way, and returns whether there were any. Called on every tick. */
    public boolean tick(long now) {
        boolean busy = !changes.isEmpty();
        changes.values().removeIf(change -> change.test(now));
        return busy;
    }

    /** Gives way to a later generation whose leader has reached a replica. */
    public void check(LocalGroup group, long now) {
        long term = group.driver().generations().takeLater();
        if (term != 0) {
            enter(group, Generation.firstTerm(term), Payload.EMPTY, now);
        }
    }

    /**
     * Begins to move a replica into the generation with a first term, unless it is there or beyond.
     *
     * @param members the payload of that generation's first entry, or empty. A node writes the entry itself only if the
     *     entry names its directory, and it has not heard from a leader
     */
    public void enter(LocalGroup group, long term, Payload members, long now) {
        int id = group.driver().id();
        Status own = group.driver().status();
        boolean earlier = Generation.compare(own.term(), term) < 0;
        if (changes.containsKey(id) || !(earlier || (own.last() == 0 && own.term() == term))) {
            return;
        }
        if (Generation.isEstablished(own.last())) {
            changes.put(id, supersede(group, term));
        } else if (namesThisDirectory(id, members)) {
            Entry first = new Entry(1, term, EntryKind.CONFIG, members);
            changes.put(id, replace(group, InitialEntries.firstWrites(id, first), now)::tick);
        } else if (earlier && own.term() > 0) {
            changes.put(id, replace(group, onlyTerm(id, term), now)::tick);
        }
    }

    private boolean namesThisDirectory(int group, Payload members) {
        Membership.Member self = members.size() == 0
                ? null
                : Membership.decode(members).member(node.ports().self());
        long directory = self == null ? 0 : MemberInfo.of(self).directoryId();
        return directory != 0 && node.ports().peerAdmission().bootstraps(group, directory);
    }

    /** Returns the rest of the change, which must follow the replica's last writes to the log. */
    private LongPredicate supersede(LocalGroup group, long term) {
        group.driver().freeze();
        String text = "the other members have retired group '" + group.handle().name()
                + "', of which this node still has the state. Restart this node: it sets its old log aside";
        Runnable then = () -> halt.accept(
                new ServiceException(NodeCodes.GROUP_SUPERSEDED, ServiceException.Reason.UNAVAILABLE, text));
        int id = group.driver().id();
        return _ ->
                node.loop().log().offer(new LogTask.Change(() -> SupersededLogs.mark(storage.log(), id, term), then));
    }

    /**
     * Begins to readmit a replica that is beyond the generation of its group. In the previous release, a single node
     * could retire a group. Such a node has lost its entries and votes.
     */
    public void rejoin(LocalGroup group, long term, long now) {
        int id = group.driver().id();
        Status own = group.driver().status();
        if (changes.containsKey(id)
                || Generation.compare(own.term(), term) <= 0
                || Generation.isEstablished(own.last())
                || own.quorumContact() >= 0) {
            return;
        }
        LocalIdentity identity = node.ports().peerAdmission().identity();
        identity.onLogDeleted("this node has deleted group '" + group.handle().name()
                + "', which a majority has not retired. It gets the group again, and does not vote until then");
        ReplicaDrop drop = replace(group, onlyTerm(id, term), now);
        // The node must not enter the group's term before it is certain to remember that it has lost its votes.
        changes.put(id, time -> identity.isDurable() && drop.tick(time));
    }

    private static List<Write> onlyTerm(int group, long term) {
        return List.of(new Write.SaveHardState(group, 0, new HardState(term, 0, 0)));
    }

    private ReplicaDrop replace(LocalGroup group, List<Write> writes, long now) {
        int id = group.driver().id();
        ReplicaDrop.LogChange change = () -> {
            try {
                floors.forget(id);
            } catch (NoSpaceException e) {
                return null;
            }
            storage.log().forget(id);
            storage.log().write(writes);
            return ReplicaFloors.NONE;
        };
        return new ReplicaDrop(group, node, storage, change, now);
    }
}
