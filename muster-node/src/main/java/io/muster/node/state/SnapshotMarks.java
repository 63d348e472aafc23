package io.muster.node.state;

import io.muster.codec.Packer;
import io.muster.codec.Unpacker;
import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import org.jspecify.annotations.Nullable;

/** Encodes the answer of a node that is asked for its newest snapshot: index, term and members, or nothing. */
public final class SnapshotMarks {
    private SnapshotMarks() {}

    public static byte[] encode(@Nullable SnapshotMark mark) {
        Packer out = new Packer();
        if (mark != null) {
            out.integer(mark.last().index());
            out.integer(mark.last().term());
            out.binary(mark.members().toArray());
        }
        return out.toByteArray();
    }

    public static @Nullable SnapshotMark decode(byte[] answer) {
        Unpacker in = new Unpacker(answer);
        return answer.length == 0
                ? null
                : new SnapshotMark(new EntryId(in.integer(), in.integer()), Payload.wrap(in.binary()));
    }
}
