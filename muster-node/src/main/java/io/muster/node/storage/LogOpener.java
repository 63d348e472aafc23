package io.muster.node.storage;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.apply.entry.Envelope;
import io.muster.codes.ConfigCodes;
import io.muster.log.IdentityFile;
import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import io.muster.log.LogIdentity;
import io.muster.log.LogOptions;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.log.SegmentedLog;
import io.muster.node.peer.NodeMetadata;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.HardState;
import io.muster.raft.Restored;
import io.muster.spi.Storage;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Opens the built-in or the custom log of a node, together with the identity of its data directory. */
record LogOpener(
        MusterConfig config,
        Storage storage,
        Path directory,
        LogDevice device,
        RandomGenerator random,
        InstantSource clock) {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final int BLOCK_BYTES = 512;

    /**
     * Opens the node's log and the data directory's identity file, which names the node and its cluster.
     *
     * @param known whether the identity file already exists
     * @throws DeploymentRejectedException if the log or the identity file belongs to another node, or the two do not
     *     match
     */
    LogStore open(LogOwner owner, boolean known, Collection<Integer> groups, NodeMetadata metadata) {
        LogStore custom = custom(owner);
        if (custom == null) {
            IdentityFile identity = identity(owner, known);
            requireSegments(identity.identity(), metadata);
            return segments(identity);
        }
        try {
            requireMatchingLog(custom, known, groups, metadata);
            identity(owner, known);
            return custom;
        } catch (RuntimeException e) {
            custom.close();
            throw e;
        }
    }

    private @Nullable LogStore custom(LogOwner owner) {
        try {
            return storage.log(owner, directory).orElse(null);
        } catch (LogFailedException e) {
            throw e.getCause() == null ? NodeStorage.foreign(e) : e;
        }
    }

    /**
     * Returns whether the data directory belongs to a node that has been started before but has never written the
     * built-in log. Such a node must have kept its log in a custom {@link Storage}.
     */
    static boolean lacksLog(LogDevice device, LogIdentity identity, NodeMetadata metadata) {
        boolean wrote = !identity.cleanStop() || identity.cleanBatchSeq() > 0;
        return metadata.starts() > 0 && !metadata.quarantined() && !wrote && !SegmentedLog.existsIn(device);
    }

    private void requireSegments(LogIdentity identity, NodeMetadata metadata) {
        if (lacksLog(device, identity, metadata)) {
            throw NodeStorage.rejected("muster.data.dir: " + directory + " belongs to a node that has run with a log"
                    + " from a custom storage, but none is configured now. Start it with that storage again, or with an"
                    + " empty directory: then the node gets its state from the others");
        }
    }

    /**
     * Checks that the log of a custom {@link Storage} is consistent with the data directory. For example, a new
     * directory must not come with a log that holds entries or votes. The built-in log checks itself against the
     * directory's identity file, but a custom log does not.
     */
    private void requireMatchingLog(LogStore custom, boolean known, Collection<Integer> groups, NodeMetadata metadata) {
        boolean empty = true;
        for (int group : groups) {
            Restored found = custom.restored(group);
            empty &= found.terms().lastIndex() == 0 && found.hardState().equals(HardState.INITIAL);
        }
        String where = "muster.data.dir: " + directory;
        String who = storage.getClass().getName();
        if (!empty && !known) {
            throw NodeStorage.rejected(where + " has no identity, but " + who
                    + " provides a log with entries or votes: this node may have voted and cannot start as a new one."
                    + " Restore the directory, or remove the node from the cluster and add it again with an empty"
                    + " directory and an empty log");
        }
        if (empty && SegmentedLog.existsIn(device)) {
            throw NodeStorage.rejected(where + " holds the segments of a log, and " + who
                    + " provides another one that is empty. Start without it, or with an empty directory: then the node"
                    + " gets its state from the others");
        }
        if (empty
                && metadata.starts() > 0
                && !metadata.joins()
                && metadata.peers().isEmpty()) {
            throw NodeStorage.rejected(where + " belongs to a node that has run, and " + who
                    + " provides a log that is empty. It has never met a peer to resynchronize from:"
                    + " restore the log, or empty the directory to start without the data");
        }
    }

    private IdentityFile identity(LogOwner owner, boolean known) {
        try {
            return IdentityFile.openOrCreate(device, owner, BLOCK_BYTES, random, clock);
        } catch (LogFailedException e) {
            // An exception with a cause is an I/O failure, not a configuration error.
            throw known && e.getCause() == null ? NodeStorage.foreign(e) : e;
        }
    }

    LogOptions options() {
        return new LogOptions(
                Math.toIntExact(config.storage().segmentSize()),
                BLOCK_BYTES,
                config.storage().fsync() == MusterConfig.Fsync.GROUP);
    }

    private LogStore segments(IdentityFile identity) {
        LogOptions options = options();
        int largest = config.limits().commandSize() + Envelope.OVERHEAD_MAX;
        if (largest > options.payloadBytesMax()) {
            throw new DeploymentRejectedException(
                    List.of(ConfigCodes.INCONSISTENT + " muster.log.segment-size: a segment of "
                            + options.segmentBytes() + " bytes takes records of " + options.payloadBytesMax()
                            + ", and a command of muster.limits.command-size needs " + largest));
        }
        long began = clock.millis();
        SegmentedLog log = SegmentedLog.open(device, identity, options, random, clock);
        long kept = log.groups().stream().mapToLong(log::span).max().orElse(0);
        if (kept > 0) {
            LOG.log(Level.INFO, () -> opened(kept, clock.millis() - began));
        }
        return log;
    }

    /**
     * Formats the message that reports the size of the log and the time taken to open it. That time does not include
     * applying the entries.
     */
    private static String opened(long bytes, long millis) {
        double mebibytes = bytes / (double) (1 << 20);
        return String.format(
                Locale.ROOT,
                "opened the log: %.1f MiB in %d ms, %.0f MiB/s",
                mebibytes,
                millis,
                mebibytes * 1_000 / Math.max(1, millis));
    }
}
