package io.muster.mvstore;

import io.muster.log.LogDamagedException;
import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.record.RecordFormat;
import io.muster.snapshot.SnapshotContent;
import java.nio.ByteBuffer;

/**
 * The metadata of a snapshot in {@link MvSnapshots}: a {@linkplain RecordFormat record} whose header names the last
 * entry, with this payload:
 *
 * <pre>
 * 0  4  1 if complete, 0 while it is being received from another node
 * 4  4  checksum of the content
 * 8  8  bytes of the content
 * 16    the members
 * </pre>
 */
record MvHead(int group, SnapshotMark mark, SnapshotContent content, boolean whole) {
    private static final int TYPE = RecordFormat.LOCAL_TYPES;
    private static final int FIXED = 16;

    byte[] encode() {
        Payload members = mark.members();
        ByteBuffer rest = ByteBuffer.allocate(FIXED + members.size());
        rest.putInt(whole ? 1 : 0).putInt(content.checksum()).putLong(content.bytes());
        members.putInto(rest);
        ByteBuffer head = ByteBuffer.allocate(RecordFormat.HEADER + rest.capacity());
        RecordFormat.putLocal(TYPE, group, mark.last().term(), mark.last().index(), rest.flip(), head);
        return head.array();
    }

    /**
     * Reads one.
     *
     * @throws LogDamagedException if it is not as it was written
     */
    static MvHead decode(String name, byte[] bytes) {
        ByteBuffer head = ByteBuffer.wrap(bytes);
        if (RecordFormat.validLength(head) != bytes.length || bytes.length < RecordFormat.HEADER + FIXED) {
            throw new LogDamagedException(MvSnapshots.NAME, 0, 0, "the head of " + name + " is damaged");
        }
        EntryId last = new EntryId(RecordFormat.index(head, 0), RecordFormat.term(head, 0));
        int at = RecordFormat.HEADER;
        byte[] members = new byte[bytes.length - at - FIXED];
        head.get(at + FIXED, members);
        return new MvHead(
                RecordFormat.group(head, 0),
                new SnapshotMark(last, Payload.wrap(members)),
                new SnapshotContent(head.getLong(at + 8), head.getInt(at + 4)),
                head.getInt(at) == 1);
    }
}
