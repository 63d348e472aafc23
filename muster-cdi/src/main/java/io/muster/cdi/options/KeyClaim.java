package io.muster.cdi.options;

import io.muster.CommandId;
import io.muster.cdi.options.OptionScope.Place;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency key or command id of a block. The block's own write always gets it unchanged, so that a repeated
 * request finds its result whichever inner writes run, and on a node of any release. Thread-safe.
 */
public final class KeyClaim {
    private final @Nullable String key;
    private final @Nullable CommandId id;
    private final boolean keyAlone;

    // Guarded by this.
    private final Set<String> derived = new HashSet<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private @Nullable String takenBy;
    private boolean held;
    private boolean written;
    private boolean settled;
    private int carriers;
    private @Nullable Future<?> work;
    private @Nullable CompletableFuture<?> outcome;

    private volatile boolean reached;
    private volatile @Nullable Future<?> end;

    /** What a write gets from a claim. */
    public enum Share {
        /** The key or the id. */
        WHOLE,
        /** A key that is derived from the block's key and the name of a write in an inner block. */
        DERIVED,
        /** Nothing. */
        NONE
    }

    KeyClaim(@Nullable String key, @Nullable CommandId id, boolean keyAlone) {
        this.key = key;
        this.id = id;
        this.keyAlone = keyAlone;
    }

    /** Returns the key for the share of a write, or null. */
    public @Nullable String key(Share share, String write) {
        if (key == null || share == Share.NONE) {
            return null;
        }
        return share == Share.WHOLE
                ? key
                : "inner:" + UUID.nameUUIDFromBytes((write + " " + key).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the command id for a share, or null. */
    public @Nullable CommandId id(Share share) {
        return share == Share.WHOLE ? id : null;
    }

    boolean keyAlone() {
        return keyAlone;
    }

    /**
     * Returns what a write would get.
     *
     * @param onlyOne whether the block has only one write, which may therefore be in an inner block
     */
    public synchronized Share next(String write, Place place, boolean onlyOne) {
        boolean beside = place == Place.INNER && !onlyOne;
        if (held || (beside && key == null)) {
            return Share.NONE;
        }
        if (takenBy != null) {
            return place == Place.OWN || write.equals(takenBy) ? Share.WHOLE : Share.NONE;
        }
        return !beside ? Share.WHOLE : derived.contains(write) ? Share.NONE : Share.DERIVED;
    }

    /**
     * Reserves what {@link #next} returns.
     *
     * @throws IllegalStateException if the write is refused
     */
    public synchronized Share take(String write, Place place, boolean onlyOne) {
        Share share = next(write, place, onlyOne);
        if (share == Share.NONE && (onlyOne || place == Place.OWN)) {
            throw new IllegalStateException(this + " covers one write and was used for " + takenBy + "; call " + write
                    + " in a separate block");
        }
        written = true;
        if (share == Share.WHOLE) {
            takenBy = write;
            held = true;
            reached = true;
        } else if (share == Share.DERIVED) {
            derived.add(write);
        }
        return share;
    }

    /** Releases the share of a write that had no result, so that the block can repeat the write. */
    public synchronized void giveBack(Share share, String write) {
        if (share == Share.WHOLE) {
            held = false;
        } else if (share == Share.DERIVED) {
            derived.remove(write);
        }
    }

    /** Records that the block has begun deferred work that has a key, so that this claim need not follow it. */
    public void reach() {
        reached = true;
    }

    boolean isReached() {
        return reached;
    }

    synchronized boolean isCarried() {
        return carriers > 0;
    }

    synchronized boolean isWritten() {
        return written;
    }

    /** Ends this claim with work that the caller gets without a copy. */
    void endWith(Future<?> returned) {
        end = returned;
    }

    /** Returns whether that work has ended. A timeout or a cancellation does not count: its earlier steps go on. */
    boolean hasEnded() {
        Future<?> returned = end;
        return returned != null
                && switch (returned.state()) {
                    case SUCCESS -> true;
                    case FAILED -> !(returned.exceptionNow() instanceof TimeoutException);
                    case RUNNING, CANCELLED -> false;
                };
    }

    /** Returns a claim for another run of the deferred work, which then repeats its write under the same key. */
    synchronized KeyClaim copy() {
        KeyClaim copy = new KeyClaim(key, id, keyAlone);
        copy.derived.addAll(derived);
        copy.written = written;
        return copy;
    }

    /** Counts a task that may still lead to a write with this claim. */
    synchronized void enter() {
        carriers++;
    }

    /** Ends such a task. Fails the outcome of the watched work if that goes on where the claim cannot follow. */
    void leave() {
        Future<?> watched;
        CompletableFuture<?> lost;
        List<Runnable> ready;
        synchronized (this) {
            if (--carriers > 0) {
                return;
            }
            watched = work;
            lost = isLost() ? outcome : null;
            ready = List.copyOf(waiting);
            waiting.clear();
        }
        if (lost != null && watched != null && !watched.isDone()) {
            lost.completeExceptionally(dropped());
        }
        ready.forEach(Runnable::run);
    }

    /** Records that a task which carries this claim has completed the work. */
    synchronized void settle() {
        settled = true;
    }

    /** Runs an action once no task carries this claim, or one of them has completed the work. */
    void whenIdle(Runnable action) {
        synchronized (this) {
            if (carriers > 0 && !settled) {
                waiting.add(action);
                return;
            }
        }
        action.run();
    }

    /** Returns whether the block has not written, and no task can lead the claim to a write. */
    synchronized boolean isLost() {
        return carriers == 0 && !reached && !written;
    }

    /**
     * Sets the work that the block has returned, and the future that {@link #leave} fails in its place.
     *
     * @return whether a task carries the claim
     */
    synchronized boolean watch(Future<?> pending, CompletableFuture<?> failing) {
        work = pending;
        outcome = failing;
        return carriers > 0;
    }

    IllegalStateException dropped() {
        return new IllegalStateException(this + " is unused, and its block has returned work that goes on in another"
                + " thread. A write of that work may still run, without the key. Put the block around the write itself,"
                + " as in chain(() -> CallOptions.key(key).call(() -> bean.write()))");
    }

    @Override
    public String toString() {
        return key == null ? "the command id " + id : "the key '" + key + "'";
    }
}
