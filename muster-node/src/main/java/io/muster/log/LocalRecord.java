package io.muster.log;

import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The layouts of node-local records (types 0x40 to 0xFF), which are stored in the log but not replicated.
 *
 * <pre>
 * type  name             term field          index field        payload
 * 0x40  HARDSTATE        current term        commit hint        votedFor u64 (0 none)
 * 0x41  TRUNCATE_SUFFIX  term of the leader  first removed      empty
 * 0x42  COMPACT_PREFIX   term of the base    index of the base  empty
 * 0x45  GROUP_DROP       0                   0                  empty
 * 0x48  LINK             0                   own segmentSeq     48 B, see {@link SegmentLink}
 * 0x49  CHECKPOINT       0                   0                  part u32, parts u32, count u32, zero u32, then count
 *                                                               states of 72 B: group u32, flags u32 (0), term,
 *                                                               votedFor, commit hint, baseIndex, baseTerm,
 *                                                               lastIndex, lastTerm, cutFrom (0)
 * </pre>
 *
 * <p>0x43 SNAPSHOT_MARK and 0x44 GROUP_OPEN are reserved. An unknown type stops the node, because skipping it could
 * undo its effect.
 */
final class LocalRecord {
    static final int HARDSTATE = 0x40;
    static final int TRUNCATE_SUFFIX = 0x41;
    static final int COMPACT_PREFIX = 0x42;
    static final int GROUP_DROP = 0x45;
    static final int LINK = 0x48;
    static final int CHECKPOINT = 0x49;

    static final int HARDSTATE_BYTES = RecordFormat.HEADER + 8;
    static final int TRUNCATE_BYTES = RecordFormat.HEADER;
    static final int COMPACT_BYTES = RecordFormat.HEADER;
    static final int DROP_BYTES = RecordFormat.HEADER;
    static final int LINK_BYTES = RecordFormat.HEADER + 48;
    /** The size in bytes of one group's state in a checkpoint. */
    static final int STATE_BYTES = 72;
    /** The size in bytes of the header that precedes the group states in a checkpoint record. */
    static final int PART_BYTES = 16;
    /** The maximum number of group states in one checkpoint record. */
    static final int STATES_MAX = 4096;

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private LocalRecord() {}

    static void putHardState(HardState state, int group, ByteBuffer target) {
        ByteBuffer vote = ByteBuffer.allocate(8).putLong(0, state.votedFor());
        RecordFormat.putLocal(HARDSTATE, group, state.term(), state.commit(), vote, target);
    }

    static HardState hardState(ByteBuffer source, int at) {
        return new HardState(
                RecordFormat.term(source, at),
                source.getLong(at + RecordFormat.HEADER),
                RecordFormat.index(source, at));
    }

    static void putTruncation(long from, long term, int group, ByteBuffer target) {
        RecordFormat.putLocal(TRUNCATE_SUFFIX, group, term, from, EMPTY.duplicate(), target);
    }

    static void putCompaction(EntryId base, int group, ByteBuffer target) {
        RecordFormat.putLocal(COMPACT_PREFIX, group, base.term(), base.index(), EMPTY.duplicate(), target);
    }

    static void putDrop(int group, ByteBuffer target) {
        RecordFormat.putLocal(GROUP_DROP, group, 0, 0, EMPTY.duplicate(), target);
    }

    static EntryId base(ByteBuffer source, int at) {
        return new EntryId(RecordFormat.index(source, at), RecordFormat.term(source, at));
    }

    /** Returns the name of a record or entry type, or its number if it is unknown. */
    static String nameOf(int type) {
        return switch (type) {
            case HARDSTATE -> "HARDSTATE";
            case TRUNCATE_SUFFIX -> "TRUNCATE_SUFFIX";
            case COMPACT_PREFIX -> "COMPACT_PREFIX";
            case GROUP_DROP -> "GROUP_DROP";
            case LINK -> "LINK";
            case CHECKPOINT -> "CHECKPOINT";
            default ->
                Arrays.stream(EntryKind.values())
                        .filter(kind -> kind.code() == type)
                        .findFirst()
                        .map(EntryKind::name)
                        .orElse("0x" + Integer.toHexString(type));
        };
    }

    /** Returns the fixed length of records of a type, or -1 if their length varies. */
    static int lengthOf(int type) {
        return switch (type) {
            case HARDSTATE -> HARDSTATE_BYTES;
            case TRUNCATE_SUFFIX -> TRUNCATE_BYTES;
            case COMPACT_PREFIX -> COMPACT_BYTES;
            case GROUP_DROP -> DROP_BYTES;
            case LINK -> LINK_BYTES;
            default -> -1;
        };
    }
}
