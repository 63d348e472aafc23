package io.muster.node.groups;

import io.muster.ApplyContext;
import io.muster.StateMachine;
import io.muster.apply.handler.ForwardingHandler;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The state machine of the catalog: the {@link ClusterRecord}, and the list of groups that were created at run time.
 *
 * <p>Their ids are never reused, so nothing of a deleted group reaches a later one of the same name.
 *
 * <p>A deleted group keeps its name until too few members run it to form a quorum. Otherwise a slow majority could
 * accept writes that are meant for its successor.
 *
 * <p>The applier changes the catalog; any thread may read it. Entries read after a call of {@link #version} are at
 * least as new as that version.
 */
public final class GroupCatalog implements StateMachine<GroupCatalog.Order, GroupCatalog.Answer> {
    private static final long IDS = 1L << 31;

    /** A replicated command that changes the catalog. */
    public sealed interface Order {}

    /**
     * The command that records the static groups which exist already. Many groups take several commands.
     *
     * @param size the size of the cluster in the last of these commands, and otherwise 0
     */
    public record Adopt(List<StaticGroup> groups, int size) implements Order {}

    /**
     * The command that begins static groups, with the catalog's members.
     *
     * @param directories by node key, the directory ids that the catalog's configuration lacks
     */
    public record Begin(List<StaticGroup> groups, Map<Long, Long> directories) implements Order {}

    /**
     * The command that records whether a silent member, which is about to be removed, returns as a learner.
     *
     * @param learnerDirectory the id of its directory if it does, and otherwise 0
     */
    public record KeepRole(long node, long learnerDirectory) implements Order {}

    /** The command that retires static groups. */
    public record Retire(List<StaticGroup> groups) implements Order {}

    /**
     * The command that sets the size of the cluster.
     *
     * @param removed by node key, the directory that may not join again, or 0 if any may
     */
    public record Resize(int size, Map<Long, Long> removed) implements Order {}

    /**
     * A replicated command that creates a Raft group at run time.
     *
     * @param max the limit on the number of created groups; the command is refused if the limit is reached
     * @param ended the count of group deletions that the sender saw. The command is refused if the count has changed,
     *     so a delayed command cannot recreate a deleted group
     * @param data the id of each member's data directory, by node key. It is used where the Raft configuration of the
     *     group that replicates this list records no id. A node is an initial member of the new group only if it still
     *     has that directory
     */
    public record Create(String name, String kind, int max, long ended, Map<Long, Long> data) implements Order {}

    /**
     * A replicated command that deletes a group which was created at run time.
     *
     * @param id the id of the group, or 0 if unknown. The id must match, so a delayed command cannot delete a newer
     *     group of the same name
     */
    public record Delete(String name, int id) implements Order {}

    /**
     * The command by which a node reports that it has permanently stopped its replica of a deleted group. {@code term},
     * {@code index} and {@code members} describe the newest configuration entry that the replica had.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Left(String name, int id, long node, long term, long index, byte[] members) implements Order {}

    /** The outcome of a command that creates or deletes a group. */
    public enum Verdict {
        /** The command has succeeded, or the list of groups was already as the command requested. */
        DONE,
        /**
         * The group was not created, because a group with the same name and a different kind of state machine exists.
         */
        OTHER_KIND,
        /** The group was not created, because a deleted group of the same name is still shutting down. */
        ENDING,
        /**
         * The group was not created, because some group was deleted after the create command was submitted. The caller
         * must read the list of groups again and retry.
         */
        CHANGED,
        /** The group was not created, because the maximum number of groups has been reached. */
        TOO_MANY
    }

    /**
     * The result of a command that creates or deletes a group, with the group's id and its kind of state machine. The
     * id is 0 if no such group exists.
     */
    public record Answer(Verdict verdict, int id, String kind) {}

    /**
     * The description of one group that was created at run time.
     *
     * @param id the number that identifies the group in log records and network frames; always negative
     * @param deleted whether the group is deleted and only reserves its name
     * @param members the encoded Raft configuration of the group. This is the initial configuration until a node
     *     reports a newer one when stopping the deleted group. {@code term} and {@code index} identify the
     *     configuration's log entry
     * @param left the keys of the members that have stopped the group
     */
    @SuppressWarnings("ArrayRecordComponent")
    // never compared
    public record Listed(int id, String kind, boolean deleted, long term, long index, byte[] members, List<Long> left) {
        public Listed {
            left = List.copyOf(left);
        }

        private Listed gone() {
            return new Listed(id, kind, true, term, index, members, left);
        }

        private Listed without(Left member) {
            TreeSet<Long> all = new TreeSet<>(left);
            all.add(member.node);
            // Terms are compared first: an uncommitted configuration of an older term may have a higher index.
            boolean newer = member.term > term || (member.term == term && member.index > index);
            return new Listed(
                    id,
                    kind,
                    true,
                    newer ? member.term : term,
                    newer ? member.index : index,
                    newer ? member.members : members,
                    List.copyOf(all));
        }
    }

    private Supplier<Payload> members = () -> Payload.EMPTY;
    private volatile ConcurrentSkipListMap<String, Listed> groups = new ConcurrentSkipListMap<>();
    private volatile ClusterRecord cluster = ClusterRecord.NONE;
    // The number of ids assigned so far.
    private long made;
    private final AtomicLong ended = new AtomicLong();
    private final AtomicLong version = new AtomicLong();

    /**
     * Sets the supplier of the members with which each new group starts. They are the current members of the Raft group
     * that replicates this list of groups. Must be called before the first entry is applied.
     */
    public void begin(Supplier<Payload> configuration) {
        members = configuration;
    }

    /**
     * Returns the groups created at run time, by name. A deleted group is included until it has shut down, because its
     * name cannot be reused before then.
     */
    public SortedMap<String, Listed> groups() {
        return Collections.unmodifiableSortedMap(groups);
    }

    /**
     * Returns a counter of group deletions. A {@link Create} command carries the value that its sender saw, and is
     * refused if the counter has changed since.
     */
    public long ended() {
        return ended.get();
    }

    /** Returns a counter that increases with every change to the catalog. */
    public long version() {
        return version.get();
    }

    public ClusterRecord cluster() {
        return cluster;
    }

    /** Returns the handler of this catalog. It is Muster's own, so it has no build and no releases. */
    public CommandHandler handler() {
        return new ForwardingHandler(TypedStateMachine.of(this)) {
            @Override
            public HandlerTraits traits() {
                return HandlerTraits.NONE;
            }
        };
    }

    @Override
    public Answer apply(Order order, ApplyContext context) {
        return apply(order, context.term());
    }

    Answer apply(Order order, long term) {
        Answer answer = switch (order) {
            case Create create -> create(create);
            case Delete delete -> delete(delete);
            case Left left -> left(left);
            case Adopt adopt -> become(cluster.adopt(adopt, term));
            case Begin begin -> begin(begin);
            case KeepRole keep -> become(cluster.keepRole(keep));
            case Retire retire -> become(cluster.with(retire.groups));
            case Resize resize -> become(cluster.resize(resize));
        };
        version.incrementAndGet();
        return answer;
    }

    private Answer begin(Begin order) {
        byte[] first = named(members.get(), order.directories);
        return become(cluster.with(order.groups.stream()
                .map(group -> new StaticGroup(group.id(), group.name(), group.term(), group.state(), first))
                .toList()));
    }

    private Answer become(ClusterRecord next) {
        cluster = next;
        return new Answer(Verdict.DONE, 0, "");
    }

    private Answer create(Create order) {
        Listed known = groups.get(order.name);
        if (known != null) {
            Verdict verdict =
                    known.deleted ? Verdict.ENDING : known.kind.equals(order.kind) ? Verdict.DONE : Verdict.OTHER_KIND;
            return new Answer(verdict, known.id, known.kind);
        }
        if (order.ended != ended.get()) {
            return new Answer(Verdict.CHANGED, 0, order.kind);
        }
        if (groups.size() >= order.max || made == IDS) {
            return new Answer(Verdict.TOO_MANY, 0, order.kind);
        }
        int id = (int) (Integer.MIN_VALUE + made++);
        groups.put(order.name, new Listed(id, order.kind, false, 1, 1, named(members.get(), order.data), List.of()));
        return new Answer(Verdict.DONE, id, order.kind);
    }

    private static byte[] named(Payload members, Map<Long, Long> data) {
        if (data.isEmpty()) {
            return members.toArray();
        }
        List<Membership.Member> all = new ArrayList<>();
        for (Membership.Member each : Membership.decode(members).members()) {
            MemberInfo known = MemberInfo.of(each);
            long shown = known.directoryId() == 0 ? data.getOrDefault(each.key(), 0L) : known.directoryId();
            // A version without backup ids omits them here, and all replicas must store the same bytes.
            Payload about = known.withDirectoryId(shown).withBackupId(0).encode();
            all.add(new Membership.Member(each.key(), each.standing(), each.outgoing(), about));
        }
        return Membership.of(all).encode().toArray();
    }

    private Answer delete(Delete order) {
        Listed known = groups.get(order.name);
        if (known != null && known.id == order.id) {
            groups.put(order.name, known.gone());
        } else if (known == null) {
            // Invalidates the create commands that are in flight.
            ended.incrementAndGet();
        }
        return new Answer(Verdict.DONE, known == null ? 0 : known.id, "");
    }

    private Answer left(Left order) {
        Listed known = groups.get(order.name);
        if (known != null && known.id == order.id && known.deleted) {
            Listed now = known.without(order);
            if (isOver(now)) {
                groups.remove(order.name);
                ended.incrementAndGet();
            } else {
                groups.put(order.name, now);
            }
        }
        return new Answer(Verdict.DONE, order.id, "");
    }

    /**
     * Returns whether a deleted group has finished shutting down, so that its name may be reused.
     *
     * <p>Each member reports when it has stopped its replica, and includes its newest configuration. The shutdown is
     * finished when the members that have not reported are too few to form a quorum. No committed configuration can be
     * overlooked, because every quorum then includes a member that has reported.
     *
     * <p>Members that have failed permanently never report. The shutdown therefore also counts as finished once every
     * voter of the Raft group that replicates this list has reported.
     */
    private boolean isOver(Listed group) {
        return Membership.decode(Payload.wrap(group.members)).electorate().blockedBy(group.left::contains)
                || group.left.containsAll(
                        Membership.decode(members.get()).electorate().keys());
    }

    @Override
    public void save(SnapshotOut out) {
        out.value("made", Long.class, made);
        out.value("ended", Long.class, ended.get());
        out.entries("groups", String.class, Listed.class, groups);
        cluster.save(out);
    }

    /**
     * Replaces the list of groups created at run time with the list in a snapshot. The list is swapped in one step, so
     * that concurrent readers never see it partly loaded.
     */
    @Override
    public void load(SnapshotIn in) {
        long count = in.value("made", Long.class);
        long gone = in.value("ended", Long.class);
        ConcurrentSkipListMap<String, Listed> read = new ConcurrentSkipListMap<>();
        in.entries("groups", String.class, Listed.class, read);
        cluster = ClusterRecord.load(in);
        made = count;
        ended.set(gone);
        groups = read;
        version.incrementAndGet();
    }
}
