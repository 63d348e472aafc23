package io.muster.log;

import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.InvariantViolation;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;

/**
 * Rebuilds the groups' states from the batches of the log, segment by segment. It starts from the newest checkpoint,
 * takes the entries that the checkpoint references from earlier batches, and applies later batches under the rules of
 * {@link GroupState}. Recovery passes only intact, valid batches, so any inconsistency is damage.
 */
final class LogReplay {
    private final LogCheckpoint start;
    private final String missing;
    private final Groups groups;
    // The latest hard state of each group before the checkpoint, for comparison with the checkpoint.
    private final TreeMap<Integer, HardState> hardStates = new TreeMap<>();
    private String file;
    private int segment;
    // The expected content of the checkpoint that is being read.
    private List<ByteBuffer> expected = List.of();

    /**
     * Prepares to rebuild the state of all groups from the log, starting with the states saved in the newest
     * checkpoint.
     *
     * @param in the name of the segment that holds the checkpoint
     * @param missing the name of the deleted segment just before the oldest remaining one, for error messages; empty if
     *     there never was one
     */
    LogReplay(LogCheckpoint start, String in, String missing) {
        this.start = start;
        this.file = in;
        this.missing = missing;
        try {
            this.groups = new Groups(start.parts());
        } catch (InvariantViolation | IllegalArgumentException e) {
            throw new LogDamagedException(
                    in, start.offset(), start.firstBatch(), "invalid checkpoint: " + e.getMessage());
        }
    }

    Groups groups() {
        return groups;
    }

    /** Sets the name and number of the segment from which the following batches are read. */
    void enter(String name, int number) {
        file = name;
        segment = number;
    }

    void apply(Batch batch, int offset, ByteBuffer payload) {
        if (!batch.hasKnownFormat()) {
            throw new LogFailedException(
                    file,
                    offset,
                    "batch " + batch.batchSeq() + " has flags 0x" + Integer.toHexString(batch.flags())
                            + " of a newer version: upgrade this node",
                    null);
        }
        require(
                batch.is(Batch.LINK) == (offset == SegmentHeader.BYTES),
                batch,
                offset,
                "a link that is not at the start of its segment");
        if (batch.batchSeq() == start.firstBatch()) {
            settle(batch, offset);
        }
        int records = 0;
        int at = 0;
        while (at < payload.limit()) {
            int length = RecordFormat.validLength(payload.position(at));
            require(length > 0, batch, offset + Batch.HEADER + at, "a damaged record in an intact batch");
            record(batch, offset, payload, at);
            records++;
            at += length;
        }
        require(records == batch.recordCount(), batch, offset, "the number of records is wrong");
    }

    /**
     * Returns whether all entries that a segment's footer lists are known to be committed, ignoring removed groups.
     * Only then may startup skip reading the segment. An uncommitted entry must be verified first, because a leader may
     * count this node's copy toward the quorum that commits it.
     */
    boolean isCommitted(Footer footer) {
        return footer.endsWithin(id -> {
            Groups.Group group = groups.find(id);
            return group == null ? Long.MAX_VALUE : group.settled();
        });
    }

    /**
     * Recovers a segment's entry positions, configurations and hard states from the summary in its footer, without
     * reading its batches. The segment must precede the newest checkpoint.
     */
    void gather(Footer footer) {
        footer.each((id, index, count, term, place) -> {
            Groups.Group group = groups.find(id);
            if (group != null) {
                group.found(index, count, term, segment, place);
            }
        });
        footer.each((source, at) -> {
            Groups.Group group = groups.find(RecordFormat.group(source, at));
            if (group != null && RecordFormat.type(source, at) == LocalRecord.HARDSTATE) {
                hardStates.put(RecordFormat.group(source, at), LocalRecord.hardState(source, at));
            } else if (group != null) {
                group.state.foundConfig(RecordFormat.entry(source, at));
            }
        });
    }

    /**
     * Compares the newest checkpoint with the records that precede it in the log. Throws {@link LogDamagedException} if
     * an entry that it references is missing, or if a group's hard state differs.
     */
    private void settle(Batch batch, int offset) {
        String lacking = groups.lacking(start.parts());
        if (!lacking.isEmpty() && !missing.isEmpty()) {
            throw new LogDamagedException(missing, 0, 0, "the segment is missing, and " + lacking);
        }
        require(lacking.isEmpty(), batch, offset, "the checkpoint references missing entries: " + lacking);
        hardStates.forEach((id, state) -> require(
                groups.open(id).state.hardState().equals(state),
                batch,
                offset,
                "the checkpoint differs from the preceding records of group " + id));
    }

    private void record(Batch batch, int batchOffset, ByteBuffer payload, int at) {
        int offset = batchOffset + Batch.HEADER + at;
        int type = RecordFormat.type(payload, at);
        int length = payload.getInt(at + 4);
        int expectedLength = LocalRecord.lengthOf(type);
        require(expectedLength < 0 || expectedLength == length, batch, offset, "a record has the wrong length");
        require(batch.is(Batch.LINK) == (type == LocalRecord.LINK), batch, offset, "a misplaced link");
        require(
                batch.is(Batch.CHECKPOINT) == (type == LocalRecord.CHECKPOINT),
                batch,
                offset,
                "a misplaced checkpoint");
        try {
            if (batch.batchSeq() < start.firstBatch()) {
                gather(payload, at, batchOffset);
            } else if (type == LocalRecord.CHECKPOINT) {
                compare(batch, batchOffset, payload.slice(at, length));
            } else {
                follow(payload, at, batchOffset);
            }
        } catch (InvariantViolation | IllegalArgumentException e) {
            throw new LogDamagedException(
                    file,
                    offset,
                    batch.batchSeq(),
                    "a record of group " + RecordFormat.group(payload, at) + " is inconsistent: " + e.getMessage());
        }
    }

    /**
     * Replays a log record that precedes the newest checkpoint (the saved state of all groups). The checkpoint already
     * includes its effect. So an entry is only indexed, and listed if it is a configuration. A hard state is kept only
     * to verify the checkpoint. Records of removed groups, which the checkpoint omits, are ignored.
     */
    private void gather(ByteBuffer payload, int at, int batchOffset) {
        int type = RecordFormat.type(payload, at);
        Groups.Group group = groups.find(RecordFormat.group(payload, at));
        switch (type) {
            case LocalRecord.LINK,
                    LocalRecord.CHECKPOINT,
                    LocalRecord.TRUNCATE_SUFFIX,
                    LocalRecord.COMPACT_PREFIX,
                    LocalRecord.GROUP_DROP -> {}
            case LocalRecord.HARDSTATE -> {
                if (group != null) {
                    hardStates.put(RecordFormat.group(payload, at), LocalRecord.hardState(payload, at));
                }
            }
            default -> {
                requireKnownType(type, batchOffset + Batch.HEADER + at);
                long place = GroupIndex.place(batchOffset, Batch.HEADER + at);
                if (group != null
                        && group.found(
                                RecordFormat.index(payload, at), 1, RecordFormat.term(payload, at), segment, place)) {
                    remember(group, payload, at);
                }
            }
        }
    }

    /** Applies a log record that was written after the newest checkpoint to the recovered state of its group. */
    private void follow(ByteBuffer payload, int at, int batchOffset) {
        int type = RecordFormat.type(payload, at);
        switch (type) {
            case LocalRecord.HARDSTATE -> groupOf(payload, at).state.harden(LocalRecord.hardState(payload, at));
            case LocalRecord.TRUNCATE_SUFFIX -> groupOf(payload, at).truncate(RecordFormat.index(payload, at));
            case LocalRecord.COMPACT_PREFIX -> groupOf(payload, at).startAt(LocalRecord.base(payload, at));
            case LocalRecord.GROUP_DROP -> groups.drop(RecordFormat.group(payload, at));
            default -> {
                requireKnownType(type, batchOffset + Batch.HEADER + at);
                Groups.Group group = groupOf(payload, at);
                long place = GroupIndex.place(batchOffset, Batch.HEADER + at);
                group.append(RecordFormat.index(payload, at), RecordFormat.term(payload, at), segment, place);
                remember(group, payload, at);
            }
        }
    }

    private Groups.Group groupOf(ByteBuffer payload, int at) {
        return groups.open(RecordFormat.group(payload, at));
    }

    private static void remember(Groups.Group group, ByteBuffer payload, int at) {
        if (RecordFormat.type(payload, at) == EntryKind.CONFIG.code()) {
            group.state.configured(RecordFormat.entry(payload, at));
        }
    }

    private void compare(Batch batch, int offset, ByteBuffer record) {
        ByteBuffer found = record.slice(RecordFormat.HEADER, record.limit() - RecordFormat.HEADER);
        int part = found.getInt(0);
        if (part == 0) {
            expected = groups.checkpoint();
        }
        require(
                part >= 0 && part < expected.size() && found.equals(expected.get(part)),
                batch,
                offset,
                "the checkpoint differs from the preceding records");
    }

    private void requireKnownType(int type, int offset) {
        try {
            EntryKind.of(type);
        } catch (IllegalArgumentException e) {
            throw new LogFailedException(file, offset, "record of unknown type", e);
        }
    }

    private void require(boolean holds, Batch batch, int offset, String otherwise) {
        if (!holds) {
            throw new LogDamagedException(file, offset, batch.batchSeq(), otherwise);
        }
    }
}
