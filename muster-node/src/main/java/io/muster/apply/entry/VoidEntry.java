package io.muster.apply.entry;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.release.ReleaseEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of a log entry that voids earlier writes: no replica runs them, and their calls fail. A log has at most
 * one such entry for each first index.
 *
 * <p>The encoding is a sequence of MessagePack values: the reason, the number of indexes, and the distance of each
 * index from the one before.
 *
 * @param indexes the write at which the replicas have stopped, followed by writes that repeat it, in ascending order
 * @param reason what the callers are told
 */
public record VoidEntry(List<Long> indexes, String reason) {

    /** The maximum number of writes that one entry voids, so that the entry fits the smallest command size limit. */
    public static final int INDEXES_MAX = 64;

    private static final int REASON_MAX = 200;

    /** Copies the indexes, and shortens the reason to what an entry may hold. */
    public VoidEntry {
        indexes = List.copyOf(indexes);
        reason = ReleaseEntry.text(reason.substring(0, Math.min(reason.length(), REASON_MAX)));
    }

    /** Returns the index of the write at which the replicas have stopped. */
    public long first() {
        return indexes.getFirst();
    }

    public void write(Packer out) {
        out.string(reason);
        out.integer(indexes.size());
        long before = 0;
        for (long index : indexes) {
            out.integer(index - before);
            before = index;
        }
    }

    public static VoidEntry read(Unpacker in) {
        String reason = in.string();
        List<Long> indexes = new ArrayList<>();
        long index = 0;
        for (int left = in.integer(1, INDEXES_MAX); left > 0; left--) {
            index += in.integer();
            indexes.add(index);
        }
        return new VoidEntry(indexes, reason);
    }
}
