package io.muster.raft;

import io.muster.raft.quorum.Electorate;
import io.muster.raft.quorum.VoterSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The immutable membership configuration of a group, ordered by node key. It lists the voters, the learners and, during
 * joint consensus, the outgoing voters (Raft thesis, chapter 4). It is encoded as follows in {@link EntryKind#CONFIG}
 * entries and snapshots:
 *
 * <pre>
 * version u8 (1) | count u16 | count times: key u64 | standing u8 | outgoing u8 | length u16 | about ...
 * </pre>
 */
public final class Membership {
    /** The maximum number of members, including learners. */
    public static final int MEMBERS_MAX = 199;
    /** The maximum size of a member's metadata, in bytes. */
    public static final int ABOUT_MAX = 1024;

    /** Whether a node is a voter, a learner or not a member, once any membership change in progress has completed. */
    public enum Standing {
        /** The node is not a member of the group, or the membership change in progress removes it. */
        GONE(0),
        /** Receives the log but does not vote. */
        LEARNER(1),
        /** Receives the log and votes. */
        VOTER(2);

        private final int code;

        Standing(int code) {
            this.code = code;
        }

        private static Standing of(int code) {
            for (Standing each : values()) {
                if (each.code == code) {
                    return each;
                }
            }
            throw new IllegalArgumentException("configuration has a member with unknown standing " + code);
        }
    }

    /**
     * A node that belongs to a Raft group, and its role there.
     *
     * @param key the number that identifies the node, never 0
     * @param standing the node's role once any membership change in progress has completed
     * @param outgoing whether it is a voter of the old configuration during joint consensus
     * @param about metadata about the node, which the Raft algorithm stores but does not interpret
     */
    public record Member(long key, Standing standing, boolean outgoing, Payload about) {
        /**
         * Validates the member. The key must not be 0, and the metadata must not exceed {@link Membership#ABOUT_MAX}
         * bytes. A removed member ({@code GONE}) may be listed only while it still votes in the old half of a joint
         * configuration.
         */
        public Member {
            if (key == 0 || about.size() > ABOUT_MAX || (standing == Standing.GONE && !outgoing)) {
                throw new IllegalArgumentException("invalid member " + key + " " + standing + " with " + about);
            }
        }
    }

    /**
     * A request to add a node to the group, remove it, or change its role or metadata.
     *
     * @param key node key
     * @param standing the node's new role, or {@link Standing#GONE} to remove the node
     * @param about new member metadata, or null to keep the current metadata
     */
    public record Change(
            long key, Standing standing, @Nullable Payload about) {}

    /** The empty membership, used by a node that has not joined the cluster yet. */
    public static final Membership NONE = new Membership(List.of());

    private final List<Member> members;
    private final Electorate electorate;

    private Membership(Collection<Member> members) {
        this.members = List.copyOf(members);
        this.electorate = Electorate.joint(
                keys(this.members.stream().filter(each -> each.standing == Standing.VOTER)),
                keys(this.members.stream().filter(Member::outgoing)));
    }

    private static VoterSet keys(java.util.stream.Stream<Member> some) {
        long[] keys = some.mapToLong(Member::key).toArray();
        return keys.length == 0 ? VoterSet.NONE : VoterSet.of(keys);
    }

    /** Creates an initial membership. It needs at least one voter, distinct keys and no outgoing members. */
    public static Membership of(Collection<Member> members) {
        TreeMap<Long, Member> sorted = new TreeMap<>();
        for (Member each : members) {
            if (sorted.put(each.key, each) != null) {
                throw new IllegalArgumentException("member " + each.key + " is listed twice");
            }
        }
        return checked(sorted.values());
    }

    /** Creates a membership in which the nodes with the given keys are all voters and have no metadata. */
    public static Membership ofVoters(long... keys) {
        List<Member> members = new ArrayList<>();
        for (long key : keys) {
            members.add(new Member(key, Standing.VOTER, false, Payload.EMPTY));
        }
        return of(members);
    }

    private static Membership checked(Collection<Member> members) {
        Membership made = new Membership(members);
        if (members.size() > MEMBERS_MAX) {
            throw new IllegalArgumentException(members.size() + " members exceed the maximum of " + MEMBERS_MAX);
        }
        if (made.electorate.voters().size() == 0) {
            throw new IllegalArgumentException("no voter would be left");
        }
        return made;
    }

    /** Returns all members, ordered by key. */
    public List<Member> members() {
        return members;
    }

    /**
     * Returns the voters of this configuration. During joint consensus the result holds both the old and the new
     * voters.
     */
    public Electorate electorate() {
        return electorate;
    }

    /** Returns the member with the given node key, or null. */
    public @Nullable Member member(long key) {
        for (Member each : members) {
            if (each.key == key) {
                return each;
            }
        }
        return null;
    }

    /**
     * Returns the configuration to append to the log in order to make the given membership changes. If the voters
     * change, it is a joint configuration and must be followed by the result of {@link #settled}.
     *
     * @throws IllegalArgumentException if a change is under way, if nothing would change, if no voter would be left, or
     *     if a node is removed that is no member
     */
    public Membership with(List<Change> changes) {
        if (electorate.joint()) {
            throw new IllegalArgumentException("another change is in progress");
        }
        TreeMap<Long, Member> next = new TreeMap<>();
        members.forEach(each -> next.put(each.key, each));
        TreeMap<Long, Change> seen = new TreeMap<>();
        for (Change change : changes) {
            if (seen.put(change.key, change) != null) {
                throw new IllegalArgumentException("node " + change.key + " is changed twice");
            }
            Member old = next.remove(change.key);
            if (old == null && change.standing == Standing.GONE) {
                throw new IllegalArgumentException("node " + change.key + " is not a member");
            }
            Payload about = change.about != null ? change.about : old != null ? old.about : Payload.EMPTY;
            if (change.standing != Standing.GONE) {
                next.put(change.key, new Member(change.key, change.standing, false, about));
            }
        }
        Membership wanted = checked(next.values());
        if (wanted.equals(this)) {
            throw new IllegalArgumentException("nothing would change");
        }
        return wanted.electorate.voters().equals(electorate.voters()) ? wanted : jointWith(next);
    }

    private Membership jointWith(Map<Long, Member> next) {
        for (Member old : members) {
            if (old.standing == Standing.VOTER) {
                Member stays = next.get(old.key);
                next.put(
                        old.key,
                        stays == null
                                ? new Member(old.key, Standing.GONE, true, old.about)
                                : new Member(old.key, stays.standing, true, stays.about));
            }
        }
        // The size limit also counts the departing members.
        return checked(next.values());
    }

    /** Returns the configuration that ends joint consensus, or this one if it is not joint. */
    public Membership settled() {
        return !electorate.joint()
                ? this
                : new Membership(members.stream()
                        .filter(each -> each.standing != Standing.GONE)
                        .map(each -> new Member(each.key, each.standing, false, each.about))
                        .toList());
    }

    /** Encodes this membership as the payload of a {@link EntryKind#CONFIG} entry. */
    public Payload encode() {
        int bytes = 3;
        for (Member each : members) {
            bytes += 12 + each.about.size();
        }
        ByteBuffer target = ByteBuffer.allocate(bytes).put((byte) 1).putShort((short) members.size());
        for (Member each : members) {
            target.putLong(each.key)
                    .put((byte) each.standing.code)
                    .put((byte) (each.outgoing ? 1 : 0))
                    .putShort((short) each.about.size());
            each.about.putInto(target);
        }
        return Payload.wrap(target.array());
    }

    /**
     * Decodes the payload of a {@link EntryKind#CONFIG} entry.
     *
     * @throws IllegalArgumentException if the payload is malformed
     */
    public static Membership decode(Payload payload) {
        ByteBuffer source = payload.asBuffer();
        demand(source.remaining() >= 3 && source.get() == 1, "has an unknown version");
        int count = source.getShort();
        demand(count >= 0 && count <= MEMBERS_MAX, "has an invalid count of " + count + " members");
        List<Member> members = new ArrayList<>(count);
        long last = 0;
        for (int i = 0; i < count; i++) {
            demand(source.remaining() >= 12, "is truncated");
            long key = source.getLong();
            demand(i == 0 || key > last, "has members that are not in order");
            last = key;
            Standing standing = Standing.of(source.get());
            boolean outgoing = source.get() != 0;
            int length = source.getShort();
            demand(length >= 0 && length <= Math.min(ABOUT_MAX, source.remaining()), "is truncated");
            byte[] about = new byte[length];
            source.get(about);
            members.add(new Member(key, standing, outgoing, Payload.wrap(about)));
        }
        demand(!source.hasRemaining(), "has trailing bytes");
        return new Membership(members);
    }

    private static void demand(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException("configuration " + otherwise);
        }
    }

    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof Membership that && members.equals(that.members));
    }

    @Override
    public int hashCode() {
        return members.hashCode();
    }

    /** Returns a description that lists the voters and then the learners. */
    @Override
    public String toString() {
        VoterSet learners = keys(members.stream().filter(each -> each.standing == Standing.LEARNER));
        return "voters " + electorate + (learners.size() == 0 ? "" : " learners " + learners);
    }
}
