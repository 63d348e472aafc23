package io.muster.node.membership;

import io.muster.MemberChange;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Payload;
import io.muster.wire.NodeKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A request to a group's leader for a membership change, a leadership transfer or a backup id.
 *
 * <p>It states the desired result, so it is idempotent. The encoding is a MessagePack map, {@code {members: [[id, kind,
 * address], ..], floor: n}}, {@code {leader: key}} or {@code {backups: id}}. The floor is optional, and unknown keys
 * are skipped.
 *
 * @param changes the membership changes; empty for a leadership transfer
 * @param leader the key of the transfer target, or 0 for the most suitable voter
 * @param backupId the {@link MemberInfo#backupId} that the group gets unless it has one, or 0
 * @param floor the number of voters that must remain if a voter is removed, or 0
 */
public record AdminRequest(List<MemberChange> changes, long leader, long backupId, int floor) {
    /** The text in the refusal of a request that would go below its floor. */
    public static final String NO_SURPLUS = "the cluster has no voter to spare";

    private static final int CHANGES_MAX = Membership.MEMBERS_MAX;

    public AdminRequest {
        changes = List.copyOf(changes);
    }

    public static AdminRequest members(List<MemberChange> changes) {
        if (changes.isEmpty()) {
            throw new IllegalArgumentException("no change was asked for");
        }
        return new AdminRequest(changes, 0, 0, 0);
    }

    public static AdminRequest leader(long key) {
        return new AdminRequest(List.of(), key, 0, 0);
    }

    public static AdminRequest backups(long id) {
        return new AdminRequest(List.of(), 0, id, 0);
    }

    /** Returns a copy that removes a voter only if {@code voters} remain, two of which have a state. */
    public AdminRequest keeping(int voters) {
        return new AdminRequest(changes, leader, backupId, voters);
    }

    /**
     * Compares this request with the group's configuration, and returns the membership changes that are still needed to
     * fulfill the request. A change that is already in progress counts as done.
     *
     * @param completed fills in a member's details with what this node has learned from handshakes. This is needed
     *     because the initial configuration contains only node ids
     * @throws IllegalArgumentException if it cannot be done, with the reason
     */
    List<Membership.Change> against(
            Membership group, BiFunction<Long, MemberInfo, MemberInfo> completed, LongPredicate mayLead) {
        List<Membership.Change> open = new ArrayList<>();
        for (MemberChange change : changes) {
            long key = NodeKey.of(change.id());
            Membership.Member member = group.member(key);
            MemberInfo known = member == null ? MemberInfo.of(change.id()) : MemberInfo.of(member);
            if (!known.id().equals(change.id())) {
                throw new IllegalArgumentException("node id '" + change.id() + "' has the same key as member '"
                        + known.id() + "'; give it another id");
            }
            Standing present = member == null ? Standing.GONE : member.standing();
            Standing next = next(change, present);
            MemberInfo profile = profile(change, present, known);
            if (next != present || !profile.equals(known)) {
                open.add(new Membership.Change(key, next, next == Standing.GONE ? null : profile.encode()));
            }
        }
        Map<Long, MemberInfo> voters = voters(group, open, completed);
        if (floor > 0
                && voters.size() < group.electorate().voters().size()
                && (voters.size() < floor
                        || voters.values().stream()
                                        .filter(voter -> !voter.witness())
                                        .count()
                                < 2)) {
            throw new IllegalArgumentException(NO_SURPLUS + ": " + ids(voters.values()) + " would remain");
        }
        if (!open.isEmpty() && !voters.isEmpty()) {
            requireVoterWithState(voters.values());
            if (voters.keySet().stream().noneMatch(mayLead::test)) {
                throw new IllegalArgumentException("no node could lead any more: " + ids(voters.values())
                        + " never lead because of their muster.leadership.preference");
            }
        }
        return open;
    }

    /** Returns, by node key, the members that would be voters after the membership changes in {@code open}. */
    private static Map<Long, MemberInfo> voters(
            Membership group, List<Membership.Change> open, BiFunction<Long, MemberInfo, MemberInfo> completed) {
        Map<Long, MemberInfo> voters = new TreeMap<>();
        for (Membership.Member member : group.members()) {
            if (member.standing() == Standing.VOTER && open.stream().noneMatch(each -> each.key() == member.key())) {
                voters.put(member.key(), completed.apply(member.key(), MemberInfo.of(member)));
            }
        }
        for (Membership.Change change : open) {
            if (change.standing() == Standing.VOTER && change.about() != null) {
                MemberInfo profile = MemberInfo.decode(change.about().toArray());
                voters.put(change.key(), completed.apply(change.key(), profile));
            }
        }
        return voters;
    }

    private static List<String> ids(Collection<MemberInfo> voters) {
        return voters.stream().map(MemberInfo::id).sorted().toList();
    }

    /**
     * Throws if the given voters might all be witnesses. A witness votes but has no state machine, so a group with only
     * witnesses as voters would commit entries that no voter applies.
     */
    private static void requireVoterWithState(Collection<MemberInfo> voters) {
        if (voters.stream().allMatch(MemberInfo::witness)) {
            throw new IllegalArgumentException("no voter with a state would be left");
        }
        // A voter without an address may be a witness, because the flag is learned together with the address.
        if (voters.stream().allMatch(voter -> voter.witness() || voter.address().isEmpty())) {
            throw new IllegalArgumentException("it is not known yet whether a voter with a state would be left: "
                    + ids(voters)
                    + " have not connected to this leader since it started. Retry shortly");
        }
    }

    private static Standing next(MemberChange change, Standing present) {
        if (present == Standing.GONE
                && (change.kind() == MemberChange.Kind.PROMOTE || change.kind() == MemberChange.Kind.DEMOTE)) {
            throw new IllegalArgumentException("node '" + change.id() + "' is not a member: add it first");
        }
        return switch (change.kind()) {
            case ADD, ADD_LEARNER -> present == Standing.GONE ? Standing.LEARNER : present;
            case PROMOTE -> Standing.VOTER;
            case DEMOTE -> Standing.LEARNER;
            case REMOVE -> Standing.GONE;
        };
    }

    private static MemberInfo profile(MemberChange change, Standing present, MemberInfo known) {
        MemberInfo found = change.address().isEmpty() ? known : known.at(change.address());
        return switch (change.kind()) {
            // Adding an existing member does not change its role.
            case ADD, ADD_LEARNER ->
                present == Standing.GONE ? found.withPromotion(change.kind() == MemberChange.Kind.ADD) : found;
            case PROMOTE, DEMOTE -> found.withPromotion(false);
            case REMOVE -> known;
        };
    }

    Payload encode() {
        Packer packer = new Packer(64);
        packer.map(floor == 0 ? 1 : 2);
        if (floor != 0) {
            packer.string("floor");
            packer.integer(floor);
        }
        if (backupId != 0) {
            packer.string("backups");
            packer.integer(backupId);
        } else if (changes.isEmpty()) {
            packer.string("leader");
            packer.integer(leader);
        } else {
            packer.string("members");
            packer.array(changes.size());
            for (MemberChange change : changes) {
                packer.array(3);
                packer.string(change.id());
                packer.string(change.kind().name());
                packer.string(change.address());
                packer.end();
            }
            packer.end();
        }
        packer.end();
        return Payload.wrap(packer.toByteArray());
    }

    /**
     * Decodes a request for a membership change or leadership transfer. Returns null if the bytes are malformed or hold
     * a kind of request that this Muster version does not know.
     */
    static @Nullable AdminRequest decode(byte[] bytes) {
        try {
            Unpacker in = new Unpacker(bytes);
            AdminRequest found = null;
            int floor = 0;
            for (int keys = in.map(); keys > 0; keys--) {
                switch (in.string()) {
                    case "leader" -> found = leader(in.integer());
                    case "members" -> found = members(changes(in));
                    case "backups" -> found = backups(in.integer());
                    case "floor" -> floor = in.integer(0, Membership.MEMBERS_MAX);
                    default -> in.skip();
                }
            }
            in.end();
            in.finish();
            return found == null ? null : found.keeping(floor);
        } catch (MalformedValueException | IllegalArgumentException e) {
            return null;
        }
    }

    private static List<MemberChange> changes(Unpacker in) {
        int count = in.array();
        List<MemberChange> changes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (in.array() != 3 || count > CHANGES_MAX) {
                throw new IllegalArgumentException("malformed list of changes");
            }
            changes.add(new MemberChange(in.string(), MemberChange.Kind.valueOf(in.string()), in.string()));
            in.end();
        }
        in.end();
        return changes;
    }
}
