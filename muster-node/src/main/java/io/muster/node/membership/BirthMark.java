package io.muster.node.membership;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The mark by which a group's configuration becomes the first entry of the catalog, in a cluster that has none.
 *
 * <p>One member's details get the key {@code catalog}, with the catalog's first term and the CRC-32C of its first
 * entry. Any later change of the members thus invalidates the mark.
 *
 * @param members the payload of the catalog's first entry
 */
public record BirthMark(long term, Payload members) {
    private static final String KEY = "catalog";

    /** Returns the valid mark of a configuration, or null. */
    public static @Nullable BirthMark of(Membership group) {
        for (Membership.Member member : group.members()) {
            Unpacker in = new Unpacker(member.about().toArray());
            for (int keys = in.isAtEnd() ? 0 : in.map(); keys > 0; keys--) {
                if (!in.string().equals(KEY)) {
                    in.skip();
                    continue;
                }
                ByteBuffer mark = ByteBuffer.wrap(in.binary());
                Payload first = firstEntry(group.members());
                if (mark.getInt(Long.BYTES) == checksum(first)) {
                    return new BirthMark(mark.getLong(), first);
                }
            }
        }
        return null;
    }

    /** Returns the changes that give a group the details in {@code members}, and the mark. */
    public static List<Membership.Change> changes(List<Membership.Member> members, long term) {
        Packer mark = new Packer();
        mark.string(KEY);
        mark.binary(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(term)
                .putInt(checksum(firstEntry(members)))
                .array());
        byte[] pair = mark.toByteArray();
        List<Membership.Change> changes = new ArrayList<>();
        for (Membership.Member member : members) {
            byte[] about = MemberInfo.of(member).encode().toArray();
            if (changes.isEmpty()) {
                // The first byte of a MessagePack map with few keys holds their number.
                about[0]++;
                about = ByteBuffer.allocate(about.length + pair.length)
                        .put(about)
                        .put(pair)
                        .array();
            }
            changes.add(new Membership.Change(member.key(), member.standing(), Payload.wrap(about)));
        }
        return changes;
    }

    /** Returns the payload of a first entry with some members. A backup id stays in its own group. */
    public static Payload firstEntry(List<Membership.Member> members) {
        return Membership.of(members.stream()
                        .map(each -> new Membership.Member(
                                each.key(),
                                each.standing(),
                                each.outgoing(),
                                MemberInfo.of(each).withBackupId(0).encode()))
                        .toList())
                .encode();
    }

    private static int checksum(Payload first) {
        return RecordFormat.crc(ByteBuffer.wrap(first.toArray()), 0, first.size());
    }
}
