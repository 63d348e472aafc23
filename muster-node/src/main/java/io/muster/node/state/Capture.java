package io.muster.node.state;

import java.util.concurrent.CompletableFuture;

/**
 * A caller's request for a durable snapshot of one group at an index that the caller chooses later. Thread-safe.
 *
 * <p>The group takes no automatic snapshot until the caller releases this request. No other snapshot is therefore in
 * progress when the state reaches the index, and none replaces the result before the caller has opened it.
 */
public final class Capture {
    /** The index value that requests a snapshot of whichever state is current when the snapshot starts. */
    public static final long CURRENT = -1;

    static final long UNSET = 0;

    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final CompletableFuture<Boolean> stored = new CompletableFuture<>();
    private volatile long index = UNSET;
    private volatile boolean released;

    /**
     * Returns a future that completes when no other snapshot of the group is in progress, or when this request has
     * failed.
     */
    public CompletableFuture<Boolean> ready() {
        return ready;
    }

    /**
     * Returns a future that completes with true when the snapshot is durable, or with false if the state at the
     * requested index is unavailable. It completes exceptionally if the snapshot cannot be written.
     */
    public CompletableFuture<Boolean> stored() {
        return stored;
    }

    /**
     * Sets the log index at which to take the requested snapshot. This snapshot request fails if the state machine has
     * already applied entries beyond that index.
     */
    public void at(long committed) {
        index = committed;
    }

    /**
     * Returns the log index at which the snapshot is to be taken. For a snapshot of the current state, the value is
     * {@link #CURRENT} until the actual index is known.
     */
    public long index() {
        return index;
    }

    /** Fails this snapshot request, because the state at the requested log index is not available on this node. */
    public void miss() {
        ready.complete(false);
        stored.complete(false);
    }

    /**
     * Ends this snapshot request. The group's automatic snapshots, which are suspended while a request is open, can
     * then resume.
     */
    public void release() {
        released = true;
    }

    boolean isReleased() {
        return released;
    }
}
