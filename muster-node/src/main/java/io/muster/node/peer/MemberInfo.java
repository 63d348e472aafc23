package io.muster.node.peer;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The details that a configuration entry stores about a member, in addition to its node key and whether it votes.
 *
 * <p>The encoding is a MessagePack map of {@code id}, {@code at}, {@code data}, {@code rises}, {@code witness} and
 * {@code backups}. Unknown or false values are omitted, and unknown keys are skipped.
 *
 * @param id id of the node
 * @param address {@code host:port} that others dial, empty if not known
 * @param directoryId the id of the member's data directory; if 0, the first id that the member presented is accepted
 * @param awaitsPromotion whether it is to be promoted to voter once it has caught up
 * @param witness whether it keeps the log without the state
 * @param backupId the random id by which the cluster recognizes its own backups, or 0. All members of one group carry
 *     it, so it outlasts their replacement, but no empty start, restore or forced recovery
 */
public record MemberInfo(
        String id, String address, long directoryId, boolean awaitsPromotion, boolean witness, long backupId) {
    /**
     * A cache of recently decoded {@code MemberInfo} values, indexed by the hash of their encoded form. Each handshake
     * reads the member lists of all groups. Without the cache, a node with thousands of groups would decode the same
     * few members thousands of times.
     */
    private static final AtomicReferenceArray<@Nullable Decoded> RECENT = new AtomicReferenceArray<>(64);

    /** Creates the details of a member without a backup id. */
    public MemberInfo(String id, String address, long directoryId, boolean awaitsPromotion, boolean witness) {
        this(id, address, directoryId, awaitsPromotion, witness, 0);
    }

    /** Describes a member of which only the id is known, such as an initial voter. */
    public static MemberInfo of(String id) {
        return new MemberInfo(id, "", 0, false, false);
    }

    /**
     * Decodes the node id, address and other details that a Raft configuration stores for a member. If none are stored,
     * the id is the member's key in hexadecimal, prefixed with {@code #}.
     */
    public static MemberInfo of(Membership.Member member) {
        return member.about().size() == 0 ? of("#" + Long.toHexString(member.key())) : decoded(member.about());
    }

    private static MemberInfo decoded(Payload about) {
        int slot = about.hashCode() & (RECENT.length() - 1);
        Decoded known = RECENT.get(slot);
        if (known == null || !known.about.equals(about)) {
            known = new Decoded(about, decode(about.toArray()));
            RECENT.set(slot, known);
        }
        return known.info;
    }

    private record Decoded(Payload about, MemberInfo info) {}

    /**
     * Returns the sorted node ids of a group's members, for display. A role other than voter is appended in
     * parentheses.
     */
    public static List<String> names(Membership group) {
        return group.members().stream()
                .map(member -> {
                    io.muster.Member.Role role = roleOf(member);
                    return of(member).id
                            + (role == io.muster.Member.Role.VOTER
                                    ? ""
                                    : " (" + role.name().toLowerCase(Locale.ROOT) + ")");
                })
                .sorted()
                .toList();
    }

    /** Converts a member of a Raft configuration to its role in the public API: voter, witness, learner or leaving. */
    public static io.muster.Member.Role roleOf(Membership.Member member) {
        return switch (member.standing()) {
            case VOTER -> of(member).witness ? io.muster.Member.Role.WITNESS : io.muster.Member.Role.VOTER;
            case LEARNER -> io.muster.Member.Role.LEARNER;
            case GONE -> io.muster.Member.Role.LEAVING;
        };
    }

    public MemberInfo at(String newAddress) {
        return new MemberInfo(id, newAddress, directoryId, awaitsPromotion, witness, backupId);
    }

    public MemberInfo withDirectoryId(long newData) {
        return new MemberInfo(id, address, newData, awaitsPromotion, witness, backupId);
    }

    public MemberInfo withPromotion(boolean wanted) {
        return new MemberInfo(id, address, directoryId, wanted, witness, backupId);
    }

    public MemberInfo witness(boolean is) {
        return new MemberInfo(id, address, directoryId, awaitsPromotion, is, backupId);
    }

    public MemberInfo withBackupId(long drawn) {
        return new MemberInfo(id, address, directoryId, awaitsPromotion, witness, drawn);
    }

    /** Returns the backup id that the members of a group carry, or 0. */
    public static long backupIdOf(Membership group) {
        return group.members().stream()
                .mapToLong(member -> of(member).backupId)
                .filter(each -> each != 0)
                .findFirst()
                .orElse(0);
    }

    public Payload encode() {
        Packer packer = new Packer(64);
        packer.map(1
                + (address.isEmpty() ? 0 : 1)
                + (directoryId == 0 ? 0 : 1)
                + (awaitsPromotion ? 1 : 0)
                + (witness ? 1 : 0)
                + (backupId == 0 ? 0 : 1));
        packer.string("id");
        packer.string(id);
        if (!address.isEmpty()) {
            packer.string("at");
            packer.string(address);
        }
        if (directoryId != 0) {
            packer.string("data");
            packer.integer(directoryId);
        }
        if (awaitsPromotion) {
            packer.string("rises");
            packer.bool(true);
        }
        if (witness) {
            packer.string("witness");
            packer.bool(true);
        }
        if (backupId != 0) {
            packer.string("backups");
            packer.integer(backupId);
        }
        packer.end();
        return Payload.wrap(packer.toByteArray());
    }

    /**
     * Decodes a member's details from bytes written by {@link #encode}. Unknown fields, which a newer version may have
     * added, are skipped.
     *
     * @throws MalformedValueException if the bytes are malformed
     */
    public static MemberInfo decode(byte[] bytes) {
        Unpacker in = new Unpacker(bytes);
        MemberInfo found = of("?");
        int keys = in.map();
        for (int i = 0; i < keys; i++) {
            switch (in.string()) {
                case "id" ->
                    found = new MemberInfo(
                            in.string(),
                            found.address,
                            found.directoryId,
                            found.awaitsPromotion,
                            found.witness,
                            found.backupId);
                case "at" -> found = found.at(in.string());
                case "data" -> found = found.withDirectoryId(in.integer());
                case "rises" -> found = found.withPromotion(in.bool());
                case "witness" -> found = found.witness(in.bool());
                case "backups" -> found = found.withBackupId(in.integer());
                default -> in.skip();
            }
        }
        in.end();
        return found;
    }
}
