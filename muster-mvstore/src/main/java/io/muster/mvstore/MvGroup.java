package io.muster.mvstore;

import io.muster.log.GroupState;
import io.muster.log.LogDamagedException;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.HardState;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.List;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.IntegerDataType;
import org.jspecify.annotations.Nullable;

/**
 * The entries and head (hard state and log base) of one group in an {@link MvLog}. Both are stored as
 * {@linkplain RecordFormat records}, because MVStore does not checksum page contents.
 *
 * <pre>
 * entries-GROUP  index  the record of the entry
 * heads          group  a local record: term and commit hint, then vote, index and term of the base, 8 bytes each
 * </pre>
 *
 * <p>Entries at or below the base are no longer part of the log and are removed in idle time. Guarded by the log's
 * lock.
 */
final class MvGroup {
    static final MVMap.Builder<Integer, byte[]> HEADS = new MVMap.Builder<Integer, byte[]>()
            .keyType(IntegerDataType.INSTANCE)
            .valueType(ByteArrayDataType.INSTANCE);

    private static final int HEAD = RecordFormat.LOCAL_TYPES;
    private static final int HEAD_BYTES = 24;

    private final int id;
    private final MVMap<Integer, byte[]> heads;
    private final MVMap<Long, byte[]> entries;
    private final GroupState state;
    /** Of all entries in the map, those below the base included. */
    private long bytes;

    /** Finds what the maps hold of a group; nothing if it is new. */
    MvGroup(int id, MVMap<Integer, byte[]> heads, MVMap<Long, byte[]> entries) {
        this.id = id;
        this.heads = heads;
        this.entries = entries;
        byte[] head = heads.get(id);
        this.state = head == null ? new GroupState() : found(record(head, "its head"));
        Cursor<Long, byte[]> all = entries.cursor(null);
        try {
            while (all.hasNext()) {
                long index = all.next();
                bytes += all.getValue().length;
                if (index > state.terms().base().index()) {
                    state.append(entry(index, all.getValue()));
                }
            }
        } catch (InvariantViolation e) {
            throw damaged("an entry is missing after " + state.terms().last());
        }
        if (state.hardState().commit() > state.terms().lastIndex()) {
            throw damaged("the log ends with " + state.terms().last() + ", but " + state.hardState() + " was saved");
        }
    }

    private static GroupState found(ByteBuffer head) {
        int at = RecordFormat.HEADER;
        HardState hardState = new HardState(RecordFormat.term(head, 0), head.getLong(at), RecordFormat.index(head, 0));
        return new GroupState(hardState, new EntryId(head.getLong(at + 8), head.getLong(at + 16)));
    }

    private ByteBuffer record(byte @Nullable [] value, String what) {
        ByteBuffer record = ByteBuffer.wrap(value == null ? new byte[0] : value);
        if (RecordFormat.validLength(record) != record.capacity() || RecordFormat.group(record, 0) != id) {
            throw damaged(what + " is damaged");
        }
        return record;
    }

    private Entry entry(long index, byte @Nullable [] value) {
        ByteBuffer record = record(value, "entry " + index);
        if (RecordFormat.index(record, 0) != index) {
            throw damaged("entry " + RecordFormat.index(record, 0) + " is stored in place of entry " + index);
        }
        return RecordFormat.entry(record, 0);
    }

    private LogDamagedException damaged(String what) {
        return new LogDamagedException(MvLog.NAME, 0, 0, "group " + id + ": " + what);
    }

    Restored restored() {
        return state.restored();
    }

    void write(Write write) {
        switch (write) {
            case Write.Append append -> append.entries().forEach(this::append);
            case Write.SaveHardState save -> {
                state.harden(save.state());
                saveHead();
            }
            case Write.TruncateSuffix truncate -> {
                long last = state.terms().lastIndex();
                state.truncate(truncate.from());
                for (long index = last; index >= truncate.from(); index--) {
                    remove(index);
                }
            }
            case Write.CompactPrefix compact -> {
                if (!state.startAt(compact.base())) {
                    entries.clear();
                    bytes = 0;
                }
                saveHead();
            }
        }
    }

    private void append(Entry entry) {
        state.append(entry);
        ByteBuffer record = ByteBuffer.allocate(RecordFormat.sizeOf(entry));
        RecordFormat.put(entry, id, record);
        entries.put(entry.index(), record.array());
        bytes += record.capacity();
        if (entry.index() == 1) {
            // groups are found by their heads
            saveHead();
        }
    }

    private void saveHead() {
        HardState hard = state.hardState();
        EntryId base = state.terms().base();
        ByteBuffer rest = ByteBuffer.allocate(HEAD_BYTES);
        rest.putLong(hard.votedFor()).putLong(base.index()).putLong(base.term()).flip();
        ByteBuffer head = ByteBuffer.allocate(RecordFormat.HEADER + HEAD_BYTES);
        RecordFormat.putLocal(HEAD, id, hard.term(), hard.commit(), rest, head);
        heads.put(id, head.array());
    }

    private void remove(long index) {
        byte[] gone = entries.remove(index);
        bytes -= gone == null ? 0 : gone.length;
    }

    /** Adds entries to a list until they are enough. */
    void read(long from, long to, long maxBytes, List<Entry> target) {
        long last = Math.min(to, state.terms().lastIndex());
        long left = maxBytes;
        for (long index = from; index <= last && from > state.terms().base().index(); index++) {
            Entry entry = entry(index, entries.get(index));
            left -= entry.bytes();
            if (left < 0 && !target.isEmpty()) {
                return;
            }
            target.add(entry);
        }
    }

    /** Bytes of the live entries, as a share of all that are there. */
    long span() {
        long live = state.terms().lastIndex() - state.terms().base().index();
        return live == 0 ? 0 : Math.max(1, (long) ((double) bytes * live / entries.sizeAsLong()));
    }

    /**
     * Removes entries that are no part of the log any more.
     *
     * @param most how many
     * @return how many there were
     */
    int removeCovered(int most) {
        long base = state.terms().base().index();
        int removed = 0;
        while (removed < most) {
            Long first = entries.firstKey();
            if (first == null || first > base) {
                break;
            }
            remove(first);
            removed++;
        }
        return removed;
    }
}
