package io.muster.node.peer;

import io.muster.node.env.NodeEnvironment;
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
    private record Page(long number, NodeMetadata metadata) {}

    private final NodeMetadataFile file;
    private final NodeEnvironment environment;
    private final AtomicBoolean writing = new AtomicBoolean();
    private volatile Runnable whenDurable = () -> {};
    private volatile Consumer<Throwable> onFailure = failure -> {};
    private volatile Page newest;
    private volatile long durable;
    // these two under the monitor
    private boolean closed;
    private CompletableFuture<Boolean> written = CompletableFuture.completedFuture(true);

    /** Takes over an open diary. */
    public NodeMetadataWriter(NodeMetadataFile file, NodeEnvironment environment) {
        this.file = file;
        this.environment = environment;
        this.newest = new Page(0, file.metadata());
    }

    /**
     * Told before the first change.
     *
     * @param durably called on another thread after each write
     * @param failed called on another thread if the disk refuses; nothing is written any more
     */
    public void begin(Runnable durably, Consumer<Throwable> failed) {
        whenDurable = durably;
        onFailure = failed;
    }

    public NodeMetadata now() {
        return newest.metadata;
    }

    boolean keeps() {
        return file.keeps();
    }

    /** Changes the diary and returns the number of the page that says so. Loop only. */
    long change(NodeMetadata next) {
        Page page = new Page(newest.number + 1, next);
        newest = page;
        if (file.keeps()) {
            write();
        } else {
            durable = page.number;
        }
        return page.number;
    }

    /** Number of the last page that is durable. */
    long durable() {
        return durable;
    }

    /** Whether everything is. */
    public boolean isDurable() {
        return durable == newest.number;
    }

    private void write() {
        if (writing.compareAndSet(false, true)) {
            environment.runFileTask("muster-diary", this::writeNewest);
        }
    }

    /**
     * No write begins from now on: it could land in the diary of the next run. It is lost, as in a crash.
     *
     * @return done when none is under way any more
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
        Page page = newest;
        try {
            file.write(page.metadata);
        } catch (RuntimeException e) {
            // stays so: a disk that has refused once is asked no more
            onFailure.accept(e);
            return;
        } finally {
            done.complete(true);
        }
        durable = page.number;
        writing.set(false);
        whenDurable.run();
        if (newest.number > page.number) {
            write();
        }
    }
}
