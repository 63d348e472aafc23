package io.muster.log;

import io.muster.record.RecordFormat;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code node.id}, which records the owner of a data directory and how its last run ended. It is separate from
 * the log because it is read first and must survive the loss of the log.
 *
 * <p>The file has two slots of 4 KiB. An update writes and fsyncs the whole slot {@code slotSeq & 1}, so the other slot
 * stays intact. The valid slot with the higher {@code slotSeq} is current.
 *
 * <pre>
 * 0   8  magic "MUSTERID"          40  8  nodeKey                     84  4  blockSize
 * 8   4  crc32c of bytes 12..4095  48  8  incarnation, not zero       88  8  cleanBatchSeq
 * 12  2  major = 1                 56  8  createdAtMillis             96  8  logId
 * 14  2  minor = 0                 64 16  successor's clusterId       104 2  nameBytes, then the node id in UTF-8,
 * 16  8  slotSeq                   80  4  flags: 1 stopped cleanly,          then zeros up to 4088
 * 24 16  clusterId                         2 must be re-admitted     4088 8  successor's madeAtMillis
 *                                          4 has a successor          1020 4  count of clusters given up between
 *                                          8 which is not complete    1024    that of the owner and the successor,
 *                                                                             then their ids, 16 each
 * </pre>
 *
 * <p>Not thread-safe.
 */
public final class IdentityFile {
    /** The file name, relative to the data directory. */
    public static final String NAME = "node.id";

    private static final String NEW = "node.id.tmp";
    private static final int SLOT = 4096;
    private static final long MAGIC = 0x4D55535445524944L;
    private static final int CRC_FROM = 12;
    private static final int NAME_AT = 104;
    private static final int CLEAN = 1;
    private static final int READMIT = 2;
    private static final int SUCCEEDED = 4;
    private static final int INCOMPLETE = 8;
    private static final int MADE_AT = SLOT - 8;
    private static final int GIVEN_UP_AT = 1024;

    private final LogDevice device;
    private LogIdentity identity;
    private long slotSeq;

    private IdentityFile(LogDevice device, LogIdentity identity, long slotSeq) {
        this.device = device;
        this.identity = identity;
        this.slotSeq = slotSeq;
    }

    /**
     * Opens the identity file of a data directory, or creates it if the directory is new.
     *
     * @param blockBytes the block size of the log, which must match that of an existing directory
     * @throws LogFailedException if the directory belongs to another node, or has a log without a readable identity.
     *     This node may then have voted, and must not start as a new one
     */
    public static IdentityFile openOrCreate(
            LogDevice device, LogOwner owner, int blockBytes, RandomGenerator random, InstantSource clock) {
        try {
            Optional<IdentityFile> found = device.exists(NAME) ? read(device) : Optional.empty();
            if (found.isPresent()) {
                found.get().require(owner, blockBytes);
                found.get().confirmSuccessor();
                if (!SegmentFiles.anyExist(device)) {
                    // An earlier run may not have synced the name, and a log must never exist without this file.
                    device.forceDirectory("");
                }
                return found.get();
            }
            requireNoLog(device);
            return create(device, owner, blockBytes, random, clock);
        } catch (UncheckedIOException e) {
            throw new LogFailedException(NAME, 0, "cannot read or create the identity of this data directory", e);
        }
    }

    /** Reads the identity of a data directory without checking its owner. Returns empty if it is missing or damaged. */
    public static Optional<LogIdentity> peek(LogDevice device) {
        try {
            return device.exists(NAME) ? read(device).map(IdentityFile::identity) : Optional.empty();
        } catch (UncheckedIOException e) {
            throw new LogFailedException(NAME, 0, "cannot read the identity of this data directory", e);
        }
    }

    /**
     * Returns the file offsets of the damaged copies of the node's identity. The file holds two copies, and a crash
     * during an update can damage one of them.
     */
    static List<Long> damagedSlots(LogDevice device) {
        ByteBuffer bytes = slots(device);
        return LongStream.of(0, SLOT)
                .filter(at -> !valid(bytes, (int) at))
                .boxed()
                .toList();
    }

    private static ByteBuffer slots(LogDevice device) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * SLOT);
        try (LogDevice.File file = device.open(NAME)) {
            file.read(0, bytes);
        }
        return bytes;
    }

    /**
     * Atomically replaces the identity file after the log has been deleted. The node id and current cluster id are
     * kept, and the random ids of the directory and the log are generated anew. The list of former cluster ids is
     * discarded.
     */
    public static void renew(LogDevice device, LogIdentity old, RandomGenerator random, InstantSource clock) {
        LogOwner owner =
                new LogOwner(old.clusterId(), old.owner().nodeId(), old.owner().nodeKey());
        create(device, owner, old.blockBytes(), random, clock);
    }

    private static void requireNoLog(LogDevice device) {
        if (SegmentFiles.anyExist(device)) {
            throw new LogFailedException(
                    NAME,
                    0,
                    "the identity is " + (device.exists(NAME) ? "damaged in both slots" : "missing")
                            + " but there is a log: this node may have voted and cannot start as a new one."
                            + " If a majority of the voters is intact, DataDirectory.at(..).repair() lets it"
                            + " resynchronize from them. Otherwise restore a backup",
                    null);
        }
    }

    private static IdentityFile create(
            LogDevice device, LogOwner owner, int blockBytes, RandomGenerator random, InstantSource clock) {

        long incarnation = random.nextLong() | 1;
        LogIdentity fresh =
                new LogIdentity(owner, incarnation, random.nextLong(), clock.millis(), blockBytes, true, 0, null);
        AtomicFiles.replace(device, NAME, NEW, 2L * SLOT, file -> {
            // both slots from the start, so that there is never only one copy
            file.write(SLOT, encode(fresh, 1));
            file.write(0, encode(fresh, 2));
        });
        return new IdentityFile(device, fresh, 2);
    }

    private static Optional<IdentityFile> read(LogDevice device) {
        ByteBuffer bytes = slots(device);
        long best = 0;
        for (int slot = 0; slot < 2; slot++) {
            int at = slot * SLOT;
            if (valid(bytes, at) && (bytes.getLong(at + 16) & 1) == slot) {
                best = Math.max(best, bytes.getLong(at + 16));
            }
        }
        if (best == 0) {
            return Optional.empty();
        }
        int at = (int) (best & 1) * SLOT;
        int major = bytes.getShort(at + CRC_FROM);
        int flags = bytes.getInt(at + 80);
        if (major != 1 || (flags & ~(CLEAN | READMIT | SUCCEEDED | INCOMPLETE)) != 0) {
            throw new LogFailedException(
                    NAME, at, "written by a newer version (format " + major + "): upgrade this node", null);
        }
        if ((flags & READMIT) != 0) {
            throw new LogFailedException(NAME, at, "this node lost data and must be readmitted to its cluster", null);
        }
        try {
            return Optional.of(new IdentityFile(device, decode(bytes, at), best));
        } catch (IllegalArgumentException e) {
            // The checksum is intact, so the invalid content is no disk damage.
            throw new LogFailedException(NAME, at, "the identity is invalid for this version", e);
        }
    }

    private static boolean valid(ByteBuffer bytes, int at) {
        return bytes.getLong(at) == MAGIC
                && bytes.getInt(at + 8) == RecordFormat.crc(bytes, at + CRC_FROM, SLOT - CRC_FROM)
                && (bytes.getShort(at + NAME_AT) & 0xFFFF) <= 255;
    }

    private static LogIdentity decode(ByteBuffer bytes, int at) {
        byte[] name = new byte[bytes.getShort(at + NAME_AT) & 0xFFFF];
        bytes.get(at + NAME_AT + 2, name);
        UUID cluster = new UUID(bytes.getLong(at + 24), bytes.getLong(at + 32));
        int flags = bytes.getInt(at + 80);
        LogIdentity.Successor successor = new LogIdentity.Successor(
                new UUID(bytes.getLong(at + 64), bytes.getLong(at + 72)),
                bytes.getLong(at + MADE_AT),
                (flags & INCOMPLETE) == 0,
                givenUp(cluster, bytes, at + GIVEN_UP_AT));
        return new LogIdentity(
                new LogOwner(cluster, new String(name, StandardCharsets.UTF_8), bytes.getLong(at + 40)),
                bytes.getLong(at + 48),
                bytes.getLong(at + 96),
                bytes.getLong(at + 56),
                bytes.getInt(at + 84),
                (flags & CLEAN) != 0,
                bytes.getLong(at + 88),
                (flags & SUCCEEDED) == 0 ? null : successor);
    }

    private static List<UUID> givenUp(UUID first, ByteBuffer bytes, int at) {
        int more = bytes.getInt(at - Integer.BYTES);
        if (more < 0 || more >= LogIdentity.Successor.GIVEN_UP_MAX) {
            throw new IllegalArgumentException(more + " clusters were abandoned");
        }
        List<UUID> all = new ArrayList<>(List.of(first));
        for (int each = at; each < at + 16 * more; each += 16) {
            all.add(new UUID(bytes.getLong(each), bytes.getLong(each + 8)));
        }
        return all;
    }

    private static ByteBuffer encode(LogIdentity identity, long slotSeq) {
        LogOwner owner = identity.owner();
        byte[] name = owner.nodeId().getBytes(StandardCharsets.UTF_8);
        ByteBuffer slot = ByteBuffer.allocate(SLOT);
        slot.putLong(0, MAGIC).putShort(CRC_FROM, (short) 1).putLong(16, slotSeq);
        slot.putLong(24, owner.clusterId().getMostSignificantBits());
        slot.putLong(32, owner.clusterId().getLeastSignificantBits());
        slot.putLong(40, owner.nodeKey()).putLong(48, identity.incarnation());
        slot.putLong(56, identity.createdAtMillis());
        int flags = identity.cleanStop() ? CLEAN : 0;
        LogIdentity.Successor successor = identity.successor();
        if (successor != null) {
            flags |= successor.complete() ? SUCCEEDED : SUCCEEDED | INCOMPLETE;
            slot.putLong(64, successor.clusterId().getMostSignificantBits());
            slot.putLong(72, successor.clusterId().getLeastSignificantBits());
            slot.putLong(MADE_AT, successor.madeAtMillis());
            List<UUID> more = successor.givenUp().subList(1, successor.givenUp().size());
            slot.position(GIVEN_UP_AT - Integer.BYTES).putInt(more.size());
            more.forEach(each -> slot.putLong(each.getMostSignificantBits()).putLong(each.getLeastSignificantBits()));
            slot.clear();
        }
        slot.putInt(80, flags).putInt(84, identity.blockBytes());
        slot.putLong(88, identity.cleanBatchSeq()).putLong(96, identity.logId());
        slot.putShort(NAME_AT, (short) name.length).put(NAME_AT + 2, name);
        slot.putInt(8, RecordFormat.crc(slot, CRC_FROM, SLOT - CRC_FROM));
        return slot;
    }

    private void require(LogOwner wanted, int blockBytes) {
        LogOwner found = identity.owner();
        if (!found.equals(wanted)) {
            throw new LogFailedException(
                    NAME,
                    0,
                    "the data directory belongs to node '" + found.nodeId() + "' (key " + found.nodeKey()
                            + ") of cluster " + found.clusterId() + ", but this is node '" + wanted.nodeId() + "' (key "
                            + wanted.nodeKey() + ") of cluster " + wanted.clusterId() + ": " + advice(found, wanted),
                    null);
        }
        if (identity.blockBytes() != blockBytes) {
            throw new LogFailedException(
                    NAME,
                    0,
                    "the log was created with a block size of " + identity.blockBytes() + " B, but " + blockBytes
                            + " B is configured: restore the original value, which cannot be changed",
                    null);
        }
    }

    /**
     * Returns the advice for the error message about a data directory that belongs to another node or cluster. If the
     * node ids differ, it suggests setting the old id, because the id defaults to the host name, which may change with
     * a new container.
     */
    private static String advice(LogOwner found, LogOwner wanted) {
        String other = "use another directory";
        return found.nodeId().equals(wanted.nodeId())
                ? other
                : "set muster.node.id=" + found.nodeId() + " if this is that node with a new host name; otherwise "
                        + other;
    }

    /** Returns the content of the identity file, including the cluster and node that own the data directory. */
    public LogIdentity identity() {
        return identity;
    }

    /** Durably clears the clean-shutdown flag. This must precede any write to the log. */
    void runStarts() {
        if (identity.cleanStop()) {
            update(false, identity.cleanBatchSeq(), identity.successor());
        }
    }

    /** Durably records a clean shutdown, with the sequence number of the last log batch. */
    void runEnded(long lastBatchSeq) {
        update(true, lastBatchSeq, identity.successor());
    }

    /**
     * Durably records the new cluster id assigned by a forced recovery, which restarts a cluster that has lost its
     * majority. Both copies of the identity in the file are updated.
     *
     * @throws UncheckedIOException on an I/O error, after which the outcome is unknown
     */
    public void succeed(LogIdentity.Successor successor) {

        update(identity.cleanStop(), identity.cleanBatchSeq(), successor);
        // Damage to the newer slot must not return the node to its old cluster.
        update(identity.cleanStop(), identity.cleanBatchSeq(), successor);
    }

    private void update(boolean cleanStop, long cleanBatchSeq, LogIdentity.@Nullable Successor successor) {
        LogIdentity next = new LogIdentity(
                identity.owner(),
                identity.incarnation(),
                identity.logId(),
                identity.createdAtMillis(),
                identity.blockBytes(),
                cleanStop,
                cleanBatchSeq,
                successor);
        store(next, slotSeq + 1);
    }

    /**
     * Rewrites and fsyncs the identity that was just read, if it records a change of the cluster id. The process that
     * wrote the change may have died before its fsync. A power loss could then restore the old cluster id, or leave
     * both of the file's copies of the identity partly written.
     */
    private void confirmSuccessor() {
        if (identity.successor() != null) {
            store(identity, slotSeq);
        }
    }

    private void store(LogIdentity next, long seq) {
        try (LogDevice.File file = device.open(NAME)) {
            file.write((seq & 1) * SLOT, encode(next, seq));
            file.force();
        }
        slotSeq = seq;
        identity = next;
    }
}
