package io.muster.cdi.options;

import io.muster.CommandId;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The idempotency key or command id of a block, which the first write in that block takes. Thread-safe. */
public final class KeyClaim {
    private final @Nullable String key;
    private final @Nullable CommandId id;
    private final boolean keyAlone;

    // Guarded by this.
    private @Nullable String usedBy;
    private boolean usedInOwnBlock;
    private int carriers;

    private volatile boolean reached;
    private volatile @Nullable CompletableFuture<?> work;

    /** What a write gets from a claim. */
    public enum Share {
        /** The key or the id. */
        WHOLE,
        /** A key that is derived from the block's, because a write in an inner block has taken that. */
        DERIVED,
        /** Nothing, because the write is in an inner block and another write has taken the key. */
        NONE
    }

    KeyClaim(@Nullable String key, @Nullable CommandId id, boolean keyAlone) {
        this.key = key;
        this.id = id;
        this.keyAlone = keyAlone;
    }

    /** Returns the key for a share, or null. */
    public @Nullable String key(Share share) {
        if (key == null || share == Share.NONE) {
            return null;
        }
        return share == Share.WHOLE ? key : "after:" + UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the command id for a share, or null. */
    public @Nullable CommandId id(Share share) {
        return share == Share.WHOLE ? id : null;
    }

    boolean keyAlone() {
        return keyAlone;
    }

    /** Returns what the next write would get. */
    public synchronized Share next(boolean inner) {
        return usedBy == null ? Share.WHOLE : inner ? Share.NONE : Share.DERIVED;
    }

    /**
     * Reserves a share for a write.
     *
     * @param inner whether the write is in an inner block
     * @param onlyOne whether a second write is refused even if one of the two is in an inner block
     * @throws IllegalStateException if the write is refused
     */
    public synchronized Share take(String write, boolean inner, boolean onlyOne) {
        Share share = next(inner);
        if (share != Share.WHOLE && (onlyOne || (!inner && (usedInOwnBlock || key == null)))) {
            throw new IllegalStateException(
                    this + " covers one write and was used for " + usedBy + "; call " + write + " in a separate block");
        }
        reached = true;
        usedBy = share == Share.WHOLE ? write : usedBy;
        usedInOwnBlock |= !inner;
        return share;
    }

    /** Releases the share of a write that had no result, so that the block can repeat the write. */
    public synchronized void giveBack(Share share, boolean inner) {
        usedBy = share == Share.WHOLE ? null : usedBy;
        usedInOwnBlock &= inner;
    }

    /** Records that a write has been called with this claim, although it may take it later on another thread. */
    public void reach() {
        reached = true;
    }

    boolean isReached() {
        return reached;
    }

    boolean hasEnded() {
        CompletableFuture<?> watched = work;
        return watched != null && watched.isDone();
    }

    /** Frees the claim for another run of the deferred work, which then repeats its write under the same key. */
    synchronized void renew() {
        usedBy = null;
        usedInOwnBlock = false;
        reached = false;
        work = null;
    }

    /** Counts a task that may still lead to a write with this claim. */
    synchronized void enter() {
        carriers++;
    }

    /** Ends such a task. Fails the watched work if it goes on where the claim cannot follow. */
    void leave() {
        CompletableFuture<?> lost;
        synchronized (this) {
            lost = --carriers == 0 && !reached ? work : null;
        }
        if (lost != null && !lost.isDone()) {
            lost.completeExceptionally(dropped());
        }
    }

    /** Sets the work that {@link #leave} fails. Returns false if nothing can lead the claim to a write any more. */
    synchronized boolean watch(CompletableFuture<?> pending) {
        work = pending;
        return carriers > 0 || reached || pending.isDone();
    }

    IllegalStateException dropped() {
        return new IllegalStateException(this + " is unused, and its block has returned work that goes on in another"
                + " thread, where a write would not have it. Put the block around the write itself, as in"
                + " chain(() -> CallOptions.key(key).call(() -> bean.write()))");
    }

    @Override
    public String toString() {
        return key == null ? "the command id " + id : "the key '" + key + "'";
    }
}
