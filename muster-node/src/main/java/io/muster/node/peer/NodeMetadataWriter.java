package io.muster.node.peer;

import io.muster.codes.NodeCodes;
import io.muster.log.LogFailedException;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeEnvironment;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Writes the node metadata in the background, because the event loop must not wait for the disk.
 *
 * <p>The loop changes the metadata and asks later whether a version is durable. One write runs at a time, always of the
 * newest version.
 */
public final class NodeMetadataWriter {
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private record Version(long number, NodeMetadata metadata) {}

    private final NodeMetadataFile file;
    private final NodeEnvironment environment;
    private final AtomicBoolean writing = new AtomicBoolean();
    private volatile Runnable whenDurable = () -> {};
    private volatile Consumer<Throwable> onFailure = _ -> {};
    private volatile Version newest;
    private volatile long durable;
    // Whether the last write has found the disk full.
    private volatile boolean postponed;
    private volatile long retryAt;
    // Whether the writer is closed. This field and {@code written} are guarded by this object's monitor.
    private boolean closed;
    private CompletableFuture<Boolean> written = CompletableFuture.completedFuture(true);

    public NodeMetadataWriter(NodeMetadataFile file, NodeEnvironment environment) {
        this.file = file;
        this.environment = environment;
        this.newest = new Version(0, file.metadata());
    }

    /**
     * Sets the callbacks for the outcome of each write. Must be called before the first {@link #change}.
     *
     * @param onDurable called on another thread after each write
     * @param failed called on another thread if a write fails, except on a full disk; no further write follows
     */
    public void begin(Runnable onDurable, Consumer<Throwable> failed) {
        whenDurable = onDurable;
        onFailure = failed;
    }

    public NodeMetadata current() {
        return newest.metadata;
    }

    boolean isPersistent() {
        return file.isPersistent();
    }

    /**
     * Replaces the node metadata in memory and starts writing it to disk. Returns a version number that {@link
     * #durable()} reaches once the write is complete. Only the event loop calls this.
     */
    long change(NodeMetadata next) {
        Version version = new Version(newest.number + 1, next);
        newest = version;
        if (file.isPersistent()) {
            write();
        } else {
            durable = version.number;
        }
        return version.number;
    }

    /** Returns the highest version number, as returned by {@link #change}, whose metadata is on disk. */
    long durable() {
        return durable;
    }

    /** Returns whether the latest change to the node metadata has been written to disk. */
    public boolean isDurable() {
        return durable == newest.number;
    }

    private void write() {
        if (writing.compareAndSet(false, true)) {
            environment.runFileTask("muster-metadata", this::writeNewest);
        }
    }

    /**
     * Closes this writer and discards the changes that have not been written yet, as a crash would. The node may be
     * restarted on the same directory, and a late write from this writer could overwrite the metadata of the restarted
     * node.
     *
     * @return a future that completes when no write is in progress
     */
    public synchronized CompletableFuture<?> close() {
        closed = true;
        return written;
    }

    private synchronized boolean mayWrite(CompletableFuture<Boolean> done) {
        if (!closed) {
            written = done;
        }
        return !closed;
    }

    private void writeNewest() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        if (!mayWrite(done)) {
            return;
        }
        Version version = newest;
        try {
            file.write(version.metadata);
        } catch (RuntimeException e) {
            if (e instanceof LogFailedException failed && failed.full()) {
                postpone(failed);
                return;
            }
            // The writing flag stays set, so that no write follows a failed one.
            onFailure.accept(e);
            return;
        } finally {
            done.complete(true);
        }
        postponed = false;
        durable = version.number;
        writing.set(false);
        whenDurable.run();
        if (newest.number > version.number) {
            write();
        }
    }

    /** Leaves a write for {@link #tick}. That is safe, because it rewrites the same slot, and the other is intact. */
    private void postpone(LogFailedException cause) {
        if (!postponed) {
            System.getLogger(NodeLogger.NAME)
                    .log(
                            Level.WARNING,
                            NodeCodes.DISK_FULL + " the disk is full: " + cause.getMessage()
                                    + ". Until there is space, this node ignores members that have just started");
        }
        retryAt = environment.nanoTime() + RETRY_NANOS;
        postponed = true;
        writing.set(false);
    }

    /** Repeats a write that has found the disk full. */
    void tick(long now) {
        if (postponed && now - retryAt >= 0) {
            write();
        }
    }
}
