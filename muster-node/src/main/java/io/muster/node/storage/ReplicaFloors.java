package io.muster.node.storage;

import io.muster.DeploymentRejectedException;
import io.muster.Outcome;
import io.muster.StorageException;
import io.muster.codes.NodeCodes;
import io.muster.log.ChecksumLayout;
import io.muster.log.LogDevice;
import io.muster.log.LogStore;
import io.muster.log.NoSpaceException;
import io.muster.node.peer.NodeMetadata;
import io.muster.raft.EntryId;
import io.muster.raft.HardState;
import io.muster.raft.Write;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores in {@code placement.state} the term, the vote and a voting restriction for each shard whose log this node has
 * dropped or never had.
 *
 * <p>Such a replica is refilled from the start of the log, so for a while it holds old configurations in which this
 * node votes. Its <em>floor</em> is the log index up to which configurations give it no vote. The term and vote are
 * stored because a crash may occur between the removal of a log and the record that restores them.
 *
 * <pre>
 * magic "MUSTERPL" | version u32 = 1 | count u32 | count times: group u32, term u64, vote u64, floor u64 | crc32c u32
 * </pre>
 *
 * <p>The starting thread uses an instance, and from then on the log thread.
 */
public final class ReplicaFloors {
    /**
     * The value that {@link #floor} returns if this node's right to vote in a group is not restricted. This is the
     * normal case, in which the node has never deleted its copy of the group's log.
     */
    public static final long NONE = -1;

    private static final String NAME = "placement.state";
    private static final long MAGIC = 0x4D5553544552504CL;
    private static final int HEAD = 16;
    private static final int ROW = 28;
    private static final int BYTES_MAX = 1 << 20;

    private record Row(long term, long vote, long floor) {}

    private final LogDevice device;
    private Map<Integer, Row> rows = new TreeMap<>();

    private ReplicaFloors(LogDevice device) {
        this.device = device;
    }

    /**
     * Loads the file {@code placement.state}, or returns an empty instance if the file does not exist. The file covers
     * each shard whose log this node has deleted or never had. It stores this node's term and vote, and the log index
     * that the shard's configuration entry must exceed before this node may vote again.
     *
     * @throws StorageException if the file is damaged
     */
    public static ReplicaFloors read(LogDevice device) {
        ReplicaFloors floors = new ReplicaFloors(device);
        if (device.exists(NAME)) {
            floors.decode(ChecksumLayout.LAST.read(device, NAME, BYTES_MAX));
        }
        return floors;
    }

    /**
     * Reads {@code placement.state} at startup and repairs the log from it. When a node gives up a shard, it deletes
     * the shard's log and then writes the Raft term and vote back. If a crash occurred between those two steps, this
     * method restores the term and vote from the file.
     *
     * @param emptyLog whether the log is new, in which case the file is obsolete and is deleted
     */
    static ReplicaFloors recover(LogDevice device, LogStore log, boolean emptyLog) {
        if (emptyLog && device.exists(NAME)) {
            device.delete(NAME);
            device.forceDirectory("");
        }
        ReplicaFloors floors = read(device);
        Set<Integer> present = log.groups();
        floors.rows.forEach((group, row) -> {
            if (row.floor > 0 && !present.contains(group)) {
                log.write(vacant(group, row));
            }
        });
        return floors;
    }

    private void decode(byte @Nullable [] content) {
        ByteBuffer bytes = content == null ? ByteBuffer.allocate(0) : ByteBuffer.wrap(content);
        int end = bytes.limit();
        if (end < HEAD
                || bytes.getLong() != MAGIC
                || bytes.getInt() != 1
                || HEAD + (long) ROW * bytes.getInt() != end) {
            throw new StorageException(
                    StorageException.Reason.CORRUPT,
                    Outcome.DEFINITE,
                    NAME + " at offset 0 is damaged or of a newer version: start this node with an empty data"
                            + " directory, and it gets its data from the others",
                    null);
        }
        for (int at = HEAD; at < end; at += ROW) {
            rows.put(bytes.getInt(at), new Row(bytes.getLong(at + 4), bytes.getLong(at + 12), bytes.getLong(at + 20)));
        }
    }

    private void store(Map<Integer, Row> next) {
        ByteBuffer bytes = ByteBuffer.allocate(HEAD + ROW * next.size());
        bytes.putLong(MAGIC).putInt(1).putInt(next.size());
        next.forEach((group, row) ->
                bytes.putInt(group).putLong(row.term).putLong(row.vote).putLong(row.floor));
        ChecksumLayout.LAST.replace(device, NAME, bytes.array());
        rows = next;
    }

    private static List<Write> vacant(int group, Row row) {
        return List.of(new Write.SaveHardState(group, 0, new HardState(row.term, row.vote, 0)));
    }

    /**
     * Returns the log index that a group's configuration entry must exceed before this node may vote in that group, or
     * {@link #NONE} if there is no such restriction.
     *
     * <p>A node that deleted a group's log and later rejoins the group replays old configurations, which may list the
     * node as a voter. The node no longer has the entries that it acknowledged then, so it must not vote under those
     * configurations.
     */
    public long floor(int group) {
        Row row = rows.get(group);
        return row == null ? NONE : row.floor;
    }

    /**
     * Checks at startup that the stored shard replicas fit the configuration. If {@code muster.placement.enabled} is
     * false, every node must hold every shard, and this method throws if a shard is missing.
     *
     * <p>A node that is joining or has lost its data may have held shards in an earlier data directory. For such a
     * node, this method also stores a restriction: the node may vote in a shard only after the shard's configuration
     * lists the current directory.
     *
     * @param declared the ids of the application's groups; the shards of a removed service do not count
     * @param found the node's metadata on disk
     * @param next the metadata with which the node is now starting
     */
    void check(LogStore log, Collection<Integer> declared, Set<Integer> placed, NodeMetadata found, NodeMetadata next) {
        long missing = placed.isEmpty() ? missing(log, declared) : 0;
        if (missing > 0) {
            throw new DeploymentRejectedException(List.of(NodeCodes.PLACEMENT_MISMATCH
                    + " muster.placement.enabled: this node lacks "
                    + missing
                    + " shards that are placed on other nodes: set the key to true." + " To switch placement off, first"
                    + " raise muster.placement.replicas until every node holds every shard"));
        }
        Set<Integer> present = log.groups();
        markNew(placed.stream()
                .filter(group -> next.isJoining() || (found.isJoining() && present.contains(group)))
                .toList());
    }

    /** Removes the restriction of a group that has ended. Its successor has other log indexes. */
    public void forget(int group) {
        if (rows.containsKey(group)) {
            Map<Integer, Row> next = new TreeMap<>(rows);
            next.remove(group);
            store(next);
        }
    }

    private void markNew(Collection<Integer> groups) {
        Map<Integer, Row> next = new TreeMap<>(rows);
        groups.forEach(group -> next.putIfAbsent(group, new Row(0, 0, 0)));
        if (next.size() > rows.size()) {
            store(next);
        }
    }

    /**
     * Returns the number of shards for which this node lacks a usable log. These are the shards whose log the node
     * deleted or never had, and which no leader has refilled yet.
     */
    long missing(LogStore log) {
        return missing(log, rows.keySet());
    }

    private long missing(LogStore log, Collection<Integer> among) {
        return rows.entrySet().stream()
                .filter(row -> among.contains(row.getKey()))
                .filter(row -> log.restored(row.getKey()).terms().lastIndex() <= row.getValue().floor)
                .count();
    }

    /**
     * Deletes a group's log entries but keeps this node's term and vote, which are first saved in {@code
     * placement.state}. The caller must sync the log afterwards. Repeating the call is safe.
     *
     * @param without a committed log position at which the group's configuration does not include this node
     * @return false if the disk has no space for {@code placement.state}, in which case the log is unchanged
     */
    public boolean drop(LogStore log, int group, EntryId without) {
        HardState hard = log.restored(group).hardState();
        Row old = rows.getOrDefault(group, new Row(0, 0, 0));
        // Raises the term to at least that of "without", so that a leader of an earlier term cannot refill the log.
        long term = Math.max(without.term(), Math.max(hard.term(), old.term));
        long vote = hard.term() == term ? hard.votedFor() : old.term == term ? old.vote : 0;
        Row row = new Row(term, vote, Math.max(old.floor, without.index()));
        if (!row.equals(old)) {
            Map<Integer, Row> next = new TreeMap<>(rows);
            next.put(group, row);
            try {
                store(next);
            } catch (NoSpaceException e) {
                return false;
            }
        }
        log.forget(group);
        log.write(vacant(group, row));
        return true;
    }
}
