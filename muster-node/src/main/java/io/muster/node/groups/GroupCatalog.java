package io.muster.node.groups;

import io.muster.ApplyContext;
import io.muster.StateMachine;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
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
 * The replicated list of groups that were created at run time.
 *
 * <p>Ids are never reused, so nothing of a deleted group reaches a later group of the same name.
 *
 * <p>A deleted group keeps its name until too few members run it to form a quorum. Otherwise a slow majority could
 * accept writes that are meant for its successor.
 *
 * <p>The applier changes the catalog; any thread may read it. No entry is older than a {@link #version} read before it.
 */
public final class GroupCatalog implements StateMachine<GroupCatalog.Order, GroupCatalog.Answer> {
    private static final long IDS = 1L << 31;

    /** A command of the catalog. */
    public sealed interface Order {}

    /**
     * Creates a group.
     *
     * @param max the maximum number of groups
     * @param ended the value of {@link GroupCatalog#ended()} at submission, so that a delayed command cannot recreate a
     *     deleted group
     * @param data directory ids from other groups, for members whose id the catalog's configuration lacks; they let a
     *     node tell whether it was an initial member
     */
    public record Create(String name, String kind, int max, long ended, Map<Long, Long> data) implements Order {}

    /**
     * Deletes a group.
     *
     * @param id keeps a delayed command from deleting a later group of the same name; 0 if unknown
     */
    public record Delete(String name, int id) implements Order {}

    /**
     * Reports that a member has permanently stopped a deleted group, with the newest configuration that it saw there.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Left(String name, int id, long node, long term, long index, byte[] members) implements Order {}

    /** The outcome of a command. */
    public enum Verdict {
        /** The catalog is in the requested state. */
        DONE,
        /** There is a group of that name and of another kind. */
        OTHER_KIND,
        /** A deleted group of that name is still stopping. */
        ENDING,
        /** A group was deleted since the command was submitted. The caller must read the catalog again and retry. */
        CHANGED,
        /** There are too many groups. */
        TOO_MANY
    }

    /** The result of a command, with the id and kind of the affected group. The id is 0 if there is none. */
    public record Answer(Verdict verdict, int id, String kind) {}

    /**
     * The catalog's entry for one group.
     *
     * @param id the negative id in log records and frames
     * @param deleted whether the group is deleted and only reserves its name
     * @param members the initial configuration, or the newest one that a member reported on leaving; term and index
     *     identify its entry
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
    // The number of ids assigned so far.
    private long made;
    private final AtomicLong ended = new AtomicLong();
    private final AtomicLong version = new AtomicLong();

    /** Sets the source of the catalog group's applied configuration. Called before the first entry is applied. */
    public void begin(Supplier<Payload> configuration) {
        members = configuration;
    }

    /** Returns all groups by name, including deleted ones that still reserve their name. */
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

    /** Returns a counter that increases whenever the catalog changes. */
    public long version() {
        return version.get();
    }

    @Override
    public Answer apply(Order order, ApplyContext context) {
        return apply(order);
    }

    Answer apply(Order order) {
        Answer answer =
                switch (order) {
                    case Create create -> create(create);
                    case Delete delete -> delete(delete);
                    case Left left -> left(left);
                };
        version.incrementAndGet();
        return answer;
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
            long shown = known.data() == 0 ? data.getOrDefault(each.key(), 0L) : known.data();
            Payload about = known.withData(shown).encode();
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
     * Returns whether a deleted group can no longer commit writes, so that its name may be reused. This is so once the
     * members that still run it cannot form a quorum. A newer configuration cannot have been committed unnoticed,
     * because one of the members that have stopped the group would have reported it.
     *
     * <p>If the group has lost too many members for that, it suffices that all voters of the catalog have stopped it.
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
    }

    /**
     * Loads the catalog from a snapshot. The map is replaced as a whole, so that concurrent readers never see it partly
     * loaded.
     */
    @Override
    public void load(SnapshotIn in) {
        long count = in.value("made", Long.class);
        long gone = in.value("ended", Long.class);
        ConcurrentSkipListMap<String, Listed> read = new ConcurrentSkipListMap<>();
        in.entries("groups", String.class, Listed.class, read);
        made = count;
        ended.set(gone);
        groups = read;
        version.incrementAndGet();
    }
}
