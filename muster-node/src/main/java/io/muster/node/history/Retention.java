package io.muster.node.history;

import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import io.muster.config.StorageKeys;
import io.muster.log.LogDevice;
import io.muster.log.LogStore;
import io.muster.node.storage.Generation;
import io.muster.node.storage.LogMaintenance;
import io.muster.node.storage.NodeStorage;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeEnvironment;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the history of a node for {@code muster.history.retention}, as far as the disk allows. It runs on the
 * maintenance thread. No replica depends on its files, so none of its failures stops the node.
 *
 * <p>If the property is not set, it may have been forgotten. The node then keeps the files that it finds, and adds
 * none.
 */
public final class Retention implements LogMaintenance.Task {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long BYTES_MAX = 16L << 30;
    private static final long MARGIN_MAX = 2L << 30;
    private static final int FILES_MAX = 32_768;
    private static final long RETRY_NANOS = 2_000_000_000L;

    private final MusterConfig config;
    private final Duration time;
    private final boolean inherits;
    private final NodeEnvironment environment;
    private final LogDevice device;
    private final LogStore stored;
    private final String owner;
    private final Map<Integer, Archiver> archivers = new ConcurrentSkipListMap<>();
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> erasure = new AtomicReference<>();
    private boolean opened;
    private long retryAt;
    private long shortenedAt;
    private volatile String shortened = "";

    public Retention(MusterConfig config, NodeEnvironment environment, NodeStorage storage) {
        this.config = config;
        this.time =
                config.storage().dataDirectory() == null ? Duration.ZERO : config.get(StorageKeys.HISTORY_RETENTION);
        this.environment = environment;
        this.device = storage.files();
        this.inherits = !config.beans().containsKey(StorageKeys.HISTORY_RETENTION.name())
                && device.exists(RetainedFile.DIRECTORY);
        this.stored = storage.log();
        // After a restore, a forced recovery or a repair, an index may name another entry.
        this.owner = Long.toHexString(
                storage.cluster().low() ^ storage.metadata().metadata().directoryId());
        this.retryAt = environment.nanoTime();
    }

    /** Returns the archive of a group, which grows only with a retention. Call it before the node starts. */
    GroupArchive follow(LiveLog log, long build) {
        GroupArchive archive = new GroupArchive(device, owner + "-" + Integer.toHexString(log.id()));
        if (time.isPositive() || inherits) {
            Archiver archiver = new Archiver(archive, log, build, time, environment.nanoTime());
            archivers.put(log.id(), archiver);
            if (!inherits) {
                log.group
                        .driver()
                        .holdCompactions((mark, retain) -> archiver.hold(mark, retain, environment.nanoTime()));
            }
        }
        return archive;
    }

    /** Finds the retained files, and completes them from the log. Call it before the log thread starts. */
    void recover() {
        try {
            open(true);
            archivers.forEach((group, archiver) -> {
                // The files are those of a retired group, whose indexes its successor uses again.
                if (Generation.hasEnded(stored.restored(group))) {
                    archiver.archive.clear();
                }
            });
            if (!inherits) {
                archivers.values().forEach(each -> each.catchUp(stored));
            }
        } catch (RuntimeException e) {
            onFailure(environment.nanoTime(), e);
        }
    }

    String shortened() {
        return shortened;
    }

    CompletableFuture<Boolean> erase() {
        return Objects.requireNonNull(erasure.updateAndGet(open -> open == null ? new CompletableFuture<>() : open));
    }

    @Override
    public void step(long now, Runnable wake) {
        archivers.values().forEach(each -> each.resumeCompaction(now));
        if (now - retryAt < 0) {
            return;
        }
        CompletableFuture<Boolean> erased = erasure.getAndSet(null);
        try {
            if (!opened || erased != null) {
                open(erased == null);
            }
            if (erased != null) {
                erased.complete(true);
            }
            if (inherits) {
                keepInherited(now);
            } else if (!archivers.isEmpty()) {
                copy(now, wake);
            }
        } catch (RuntimeException e) {

            if (erased != null) {
                erased.completeExceptionally(e);
            }
            onFailure(now, e);
        }
    }

    private void onFailure(long now, RuntimeException e) {
        environment.rethrowIfFatal(e);
        LOG.log(Level.DEBUG, "the history was not written", e);
        shorten(now, "its files cannot be written (" + e.getClass().getSimpleName() + "). Check the disk");
        opened = false;
        retryAt = now + RETRY_NANOS;
    }

    /** Returns whether a file in the history's directory is Muster's. The application may keep others there. */
    public static boolean owns(String name) {
        return RetainedFile.isOwn(name);
    }

    /** Lists Muster's files, and deletes those that are unfinished or belong to no archive. */
    private void open(boolean keeps) {
        Map<String, GroupArchive> archives = new HashMap<>();
        for (Archiver archiver : archivers.values()) {
            archiver.reset();
            if (keeps) {
                archives.put(archiver.archive.prefix, archiver.archive);
            } else {
                archiver.archive.clear();
            }
        }
        for (String name : device.list(RetainedFile.DIRECTORY)) {
            RetainedFile file = RetainedFile.find(device, name);
            GroupArchive archive = file == null ? null : archives.get(file.prefix());
            if (file != null && archive != null) {
                archive.add(file);
            } else if (owns(name)) {
                device.delete(RetainedFile.DIRECTORY + "/" + name);
            }
        }
        if (device.exists(RetainedFile.DIRECTORY)) {
            device.forceDirectory(RetainedFile.DIRECTORY);
        }
        opened = true;
    }

    private void keepInherited(long now) {
        if (sum(each -> each.archive.bytes()) == 0) {
            shortened = "";
        } else if (!shrinkTo(allowance())) {
            warn(
                    now,
                    "the history no longer grows, because muster.history.retention is not set. Set it again, or set"
                            + " it to 0s to delete the history");
        }
    }

    private long allowance() {
        return allowedBytes(
                config.storage(),
                device.capacity(""),
                device.room(""),
                sum(each -> each.archive.bytes()),
                sum(Archiver::snapshotBytes));
    }

    /** Deletes the oldest files until the history fits, and returns whether it was too large. */
    private boolean shrinkTo(long allowed) {
        boolean tooLarge = false;
        while (sum(each -> each.archive.bytes() + each.copyingBytes()) > allowed
                || sum(each -> each.archive.entries.size() + each.archive.states.size()) > FILES_MAX) {
            tooLarge = true;
            if (!Collections.max(archivers.values(), Comparator.comparingLong(each -> each.archive.bytes()))
                    .archive
                    .deleteOldest()) {
                archivers.values().forEach(Archiver::reset);
            }
        }
        return tooLarge;
    }

    private void copy(long now, Runnable wake) {
        if (now - shortenedAt > time.toNanos()) {
            shortened = "";
        }
        long allowed = allowance();
        boolean yields = shrinkTo(allowed) || allowed == 0;
        for (Archiver archiver : archivers.values()) {
            yields |= archiver.snapshotBytes() > allowed / 2;
            if (allowed == 0) {
                archiver.reset();
            } else {
                archiver.step(now, environment.clock().millis(), allowed / 2, wake);
            }
        }
        if (yields) {
            shorten(
                    now,
                    "it may take only " + (allowed >> 20)
                            + " MiB of the disk. Enlarge the disk, or lower the retention");
        }
    }

    /**
     * Returns the size that the history may have. The log and the next snapshots keep their space above the watermark.
     */
    static long allowedBytes(MusterConfig.Storage storage, long capacity, long free, long used, long snapshots) {
        if (capacity == Long.MAX_VALUE) {
            return Math.min(BYTES_MAX, free / 4);
        }
        long reserve = capacity / 100 * storage.lowWatermark()
                + Math.min(capacity / 10, MARGIN_MAX)
                + 2 * (storage.segmentSize() + snapshots);
        // A known capacity with unknown free space means that the disk is full.
        return Math.clamp(used + (free > capacity ? 0 : free) - reserve, 0, Math.min(BYTES_MAX, capacity / 4));
    }

    private long sum(ToLongFunction<Archiver> size) {
        return archivers.values().stream().mapToLong(size).sum();
    }

    private void shorten(long now, String why) {
        warn(now, "the history is shorter than muster.history.retention, because " + why);
    }

    private void warn(long now, String message) {
        String text = NodeCodes.HISTORY_SHORTENED + " " + message;
        if (shortened.isEmpty()) {
            LOG.log(Level.WARNING, text);
        }
        shortened = text;
        shortenedAt = now;
    }

    @Override
    public void close() {
        for (Archiver archiver : archivers.values()) {
            try {
                archiver.close();
            } catch (UncheckedIOException e) {
                LOG.log(Level.DEBUG, "the next start deletes the file", e);
            }
        }
    }
}
