package io.muster.log;

import io.muster.raft.EntryId;
import io.muster.raft.HardState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** The state and entry index of every group in a log, ordered by group id. Confined to the log thread. */
final class Groups {
    /** One Raft group's stored state, and the file positions of its log entries. */
    static final class Group {
        final GroupState state;
        final GroupIndex index = new GroupIndex();

        private Group(GroupState state) {
            this.state = state;
        }

        void append(long entry, long term, int segment, long place) {
            state.append(entry, term);
            index.add(entry, segment, place);
        }

        void startAt(EntryId base) {
            state.startAt(base);
            index.startAt(base.index() + 1, isEmpty());
        }

        void truncate(long from) {
            state.truncate(from);
            index.truncate(from);
        }

        /**
         * Adds {@code count} consecutive entries, starting at index {@code entry}, to this group and records their file
         * position. Recovery calls this for entries written before the newest checkpoint. Returns false if none was
         * added because all had since been truncated or compacted.
         */
        boolean found(long entry, int count, long term, int segment, long place) {
            long last = state.terms().lastIndex();
            long first = state.found(entry, count, term);
            if (first != entry) {
                index.interrupt();
            }
            if (first == 0) {
                return false;
            }
            if (first <= last) {
                index.truncate(first);
            }
            index.add(first, segment, place); // No live entry precedes this position, so a search may begin there.
            return true;
        }

        /** Returns the highest index that is known to be committed. */
        long settled() {
            return Math.max(state.hardState().commit(), state.terms().base().index());
        }

        private boolean endsAt(EntryId last) {
            index.truncate(last.index() + 1);
            return state.endsAt(last);
        }

        private boolean isEmpty() {
            return state.terms().lastIndex() == state.terms().base().index();
        }

        /**
         * Returns the number of the oldest segment with an entry of this group, or {@code none} if it has no entries.
         */
        int oldestSegment(int none) {
            long base = state.terms().base().index();
            return isEmpty() ? none : index.segmentOf(index.pointOf(base + 1));
        }
    }

    private final TreeMap<Integer, Group> groups = new TreeMap<>();
    private @Nullable Group last;
    private int lastId;

    /** Creates an empty table of Raft groups, for a log in which no group has stored anything yet. */
    Groups() {}

    /**
     * Restores each Raft group's hard state and last compacted entry from a checkpoint in the log. Recovery adds the
     * groups' entries afterwards.
     */
    Groups(List<ByteBuffer> checkpoint) {
        eachState(checkpoint, (part, at) -> {
            HardState hard = new HardState(part.getLong(at + 8), part.getLong(at + 16), part.getLong(at + 24));
            EntryId base = new EntryId(part.getLong(at + 32), part.getLong(at + 40));
            EntryId last = lastOf(part, at);
            if (last.index() < Math.max(base.index(), hard.commit())) {
                throw new IllegalArgumentException(
                        "group " + part.getInt(at) + " ends at " + last + ", but starts after " + base + ", " + hard);
            }
            groups.put(part.getInt(at), new Group(new GroupState(hard, base)));
        });
    }

    private static EntryId lastOf(ByteBuffer part, int at) {
        return new EntryId(part.getLong(at + 48), part.getLong(at + 56));
    }

    private static void eachState(List<ByteBuffer> checkpoint, ObjIntConsumer<ByteBuffer> consumer) {
        for (ByteBuffer part : checkpoint) {
            for (int at = LocalRecord.PART_BYTES; at < part.limit(); at += LocalRecord.STATE_BYTES) {
                consumer.accept(part, at);
            }
        }
    }

    /**
     * Checks that recovery has found each group's entries up to the last one that the checkpoint names, and discards
     * any later ones. Returns an error message for the first group with missing entries, or an empty string if none are
     * missing.
     */
    String lacking(List<ByteBuffer> checkpoint) {
        StringBuilder text = new StringBuilder();
        eachState(checkpoint, (part, at) -> {
            Group group = open(part.getInt(at));
            EntryId last = lastOf(part, at);
            if (!group.endsAt(last) && text.isEmpty()) {
                text.append("group ").append(part.getInt(at)).append(" lacks entry ");
                text.append(group.state.terms().lastIndex() + 1).append(" of ").append(last.index());
            }
        });
        return text.toString();
    }

    @Nullable
    Group find(int id) {
        return groups.get(id);
    }

    Group open(int id) {
        Group found = last;
        if (found == null || id != lastId) { // Consecutive writes of a batch mostly belong to one group.
            found = groups.computeIfAbsent(id, _ -> new Group(new GroupState()));
            last = found;
            lastId = id;
        }
        return found;
    }

    /** Removes a group with its hard state and entries. */
    void drop(int id) {
        groups.remove(id);
        last = null;
    }

    int count() {
        return groups.size();
    }

    SortedSet<Integer> ids() {
        return new TreeSet<>(groups.keySet());
    }

    /**
     * Returns the last compacted log index of each group, by group id. Groups that were never compacted are omitted.
     */
    Map<Integer, Long> bases() {
        Map<Integer, Long> bases = new TreeMap<>();
        groups.forEach((id, group) -> {
            long base = group.state.terms().base().index();
            if (base > 0) {
                bases.put(id, base);
            }
        });
        return bases;
    }

    /** Returns the number of the oldest segment with an entry of any group, or {@code none} if there are no entries. */
    int oldestSegment(int none) {
        int oldest = none;
        for (Group group : groups.values()) {
            oldest = Math.min(oldest, group.oldestSegment(none));
        }
        return oldest;
    }

    /**
     * Encodes the states of all groups as the payloads of one or more CHECKPOINT records. The bytes depend only on the
     * preceding records, so recovery can compare them with the state that it has rebuilt.
     */
    List<ByteBuffer> checkpoint() {
        int parts = Math.max(1, (groups.size() + LocalRecord.STATES_MAX - 1) / LocalRecord.STATES_MAX);
        List<ByteBuffer> payloads = new ArrayList<>(parts);
        var states = groups.entrySet().iterator();
        for (int part = 0; part < parts; part++) {
            int count = Math.min(LocalRecord.STATES_MAX, groups.size() - part * LocalRecord.STATES_MAX);
            ByteBuffer payload = ByteBuffer.allocate(LocalRecord.PART_BYTES + count * LocalRecord.STATE_BYTES);
            payload.putInt(part).putInt(parts).putInt(count).putInt(0);
            for (int i = 0; i < count; i++) {
                Map.Entry<Integer, Group> state = states.next();
                putState(state.getKey(), state.getValue().state, payload);
            }
            payloads.add(payload.flip());
        }
        return payloads;
    }

    private static void putState(int id, GroupState state, ByteBuffer target) {
        HardState hard = state.hardState();
        EntryId last = state.terms().last();
        EntryId base = state.terms().base();
        target.putInt(id).putInt(0);
        target.putLong(hard.term()).putLong(hard.votedFor()).putLong(hard.commit());
        target.putLong(base.index()).putLong(base.term());
        target.putLong(last.index()).putLong(last.term()).putLong(0);
    }
}
