package io.muster.node.divergence;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codes.NodeCodes;
import io.muster.log.ChecksumLayout;
import io.muster.log.LogDevice;
import io.muster.node.telemetry.NodeLogger;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.TreeMap;

/**
 * The file that holds the {@link ReplicaBuilds} of each static group. Thread-safe.
 *
 * <pre>
 * file = int32 CRC-32C of the rest, int directory id, (int group, history), ...
 * </pre>
 *
 * <p>A missing or damaged file, or one of another data directory, counts as empty: the earlier builds are then unknown.
 */
public final class BuildsFile {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final String NAME = "builds";

    private static final int BYTES_MAX = 64 << 20;

    private final LogDevice files;
    private final long directoryId;
    private final Map<Integer, ReplicaBuilds> groups = new TreeMap<>();

    /** Reads the file. */
    public BuildsFile(LogDevice files, long directoryId) {
        this.files = files;
        this.directoryId = directoryId;
        if (files.exists(NAME)) {
            read();
        }
    }

    private void read() {
        byte[] content = ChecksumLayout.FIRST.read(files, NAME, BYTES_MAX);
        if (content == null) {
            return;
        }
        try {
            Unpacker in = new Unpacker(content);
            boolean own = in.integer() == directoryId;
            while (own && in.remaining() > 0) {
                groups.put(in.integer(1, Integer.MAX_VALUE), new ReplicaBuilds(this::save).read(in));
            }
        } catch (MalformedValueException e) {
            groups.clear();
        }
    }

    /** Returns the build history of a group. None is stored for a group created at run time. */
    public synchronized ReplicaBuilds of(int group) {
        return group < 0 ? ReplicaBuilds.none() : groups.computeIfAbsent(group, _ -> new ReplicaBuilds(this::save));
    }

    /** Forgets the history of a group that has ended, so that its successor inherits no dispute. */
    public synchronized void forget(int group) {
        groups.remove(group);
    }

    /** Replaces the file. A failure is only logged, so that a node with a full disk can start and free space. */
    public synchronized void save() {
        if (groups.isEmpty()) {
            return;
        }
        Packer out = new Packer();
        out.integer(directoryId);
        groups.forEach((group, history) -> {
            out.integer(group);
            history.write(out);
        });
        try {
            ChecksumLayout.FIRST.replace(files, NAME, out.toByteArray());
        } catch (UncheckedIOException e) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.LOG_FAILED
                            + " cannot record this node's build, so the next start may overlook changed code: "
                            + e.getMessage());
        }
    }
}
