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

    /** What is asked of it. */
    public sealed interface Order {}

    /**
     * Lets there be a group.
     *
     * @param name its name
     * @param kind its kind
     * @param max how many there may be then
     * @param ended how many had ended when it was asked for: an order that comes late, after somebody has deleted that
     *     group, must not bring it back
     * @param data by which data members are known elsewhere whom the own configuration does not name yet: whoever came
     *     to the cluster later could not tell whether the group was there before it
     */
    public record Create(String name, String kind, int max, long ended, Map<Long, Long> data) implements Order {}

    /**
     * Lets a group end.
     *
     * @param name its name
     * @param id which one is meant: an order that comes late must not hit its successor; 0 if none is known
     */
    public record Delete(String name, int id) implements Order {}

    /**
     * A member has let go of a deleted group for good.
     *
     * @param name of the group
     * @param id of the group
     * @param node key of the member
     * @param term of the newest configuration that it has seen there
     * @param index of that configuration
     * @param members that configuration
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Left(String name, int id, long node, long term, long index, byte[] members) implements Order {}

    /** What became of an order. */
    public enum Verdict {
        /** It is so. */
        DONE,
        /** There is a group of that name and of another kind. */
        OTHER_KIND,
        /** The group that had the name before has not ended yet. */
        ENDING,
        /** Another group has ended meanwhile, perhaps this one: look again. */
        CHANGED,
        /** There are too many groups. */
        TOO_MANY
    }

    /**
     * The answer to an order.
     *
     * @param verdict what became of it
     * @param id of the group that is meant, 0 for none
     * @param kind of that group
     */
    public record Answer(Verdict verdict, int id, String kind) {}

    /**
     * One group.
     *
     * @param id in records and frames, below 0
     * @param kind who makes its state machine
     * @param deleted whether it only keeps its name
     * @param term of the newest configuration that those who have left have seen
     * @param index of that configuration
     * @param members that configuration; before that the one that it begins with
     * @param left who has let go of it
     */
    @SuppressWarnings("ArrayRecordComponent")
    public // never compared
    record Listed(int id, String kind, boolean deleted, long term, long index, byte[] members, List<Long> left) {
        /** Copies the list. */
        public Listed {
            left = List.copyOf(left);
        }

        private Listed gone() {
            return new Listed(id, kind, true, term, index, members, left);
        }

        private Listed without(Left member) {
            TreeSet<Long> all = new TreeSet<>(left);
            all.add(member.node);
            // one that a later leader has not taken over may have a higher index, and was never decided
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
    // how many ids were given
    private long made;
    private final AtomicLong ended = new AtomicLong();
    private final AtomicLong version = new AtomicLong();

    /**
     * Told before the first entry.
     *
     * @param configuration of the group that this is the state of, as of the entry that is being applied
     */
    public void begin(Supplier<Payload> configuration) {
        members = configuration;
    }

    /** All groups by name, those included that only keep it. */
    public SortedMap<String, Listed> groups() {
        return Collections.unmodifiableSortedMap(groups);
    }

    /** How many groups have ended for good. */
    public long ended() {
        return ended.get();
    }

    /** A number that changes with every change. */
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
            // whoever has asked for it before this must not get it now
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
     * Whether nobody can decide anything in a group any more, since the others are no majority. A configuration that
     * none of those who have left had heard of would have needed one of them. A group that had lost its majority for
     * ever ends when all who vote here have left it.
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

    /** Another map takes the place of the old one, so that nobody finds it half empty. */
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
