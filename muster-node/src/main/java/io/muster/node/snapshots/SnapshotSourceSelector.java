package io.muster.node.snapshots;

import io.muster.duty.ConfinedTo;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import io.muster.wire.Call;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects a follower to fetch a snapshot from, to keep that load off the leader.
 *
 * <p>It asks one follower after the other. The snapshot must be at least as new as the leader's offer, or a gap could
 * remain before the leader's log.
 *
 * <p>Each follower is asked once per snapshot. A follower that does not answer in time is skipped for a minute, in all
 * groups.
 */
@ConfinedTo("snapshot")
final class SnapshotSourceSelector {
    private static final long SKIP_NANOS = 60_000_000_000L;

    private final long timeout;
    private final ArrayDeque<Long> left = new ArrayDeque<>();
    /** Maps the key of each follower that was too slow as a snapshot source to the time at which it was excluded. */
    private final Map<Long, Long> skipped = new HashMap<>();

    private boolean underway;
    private int group;
    private EntryId least = EntryId.ZERO;
    private long token;
    /**
     * The key of the follower that is being asked for a snapshot or has been chosen as the download source; 0 if there
     * is none.
     */
    private long asked;

    private long askedAt;
    private @Nullable SnapshotMark found;

    /**
     * Creates an idle selector.
     *
     * @param timeoutNanos how long to wait for each follower's answer. The time should be short, because several
     *     followers may be unreachable and the local replica is unusable until it has a snapshot.
     */
    SnapshotSourceSelector(long timeoutNanos) {
        this.timeout = timeoutNanos;
    }

    boolean underway() {
        return underway;
    }

    /**
     * Begins to search for a follower that has a snapshot at least as new as {@code offered}, the leader's. The
     * followers are asked in the given order.
     *
     * @param number a token that no other search or download uses
     */
    void begin(int id, long number, SnapshotMark offered, List<Long> followers) {
        underway = true;
        group = id;
        token = number;
        least = offered.last();
        left.addAll(followers);
    }

    /** Ends the current search for a follower to download from, whether or not a snapshot was downloaded. */
    void end() {
        underway = false;
        left.clear();
        asked = 0;
        found = null;
    }

    /** Ends the current search for a snapshot source if it concerns the given group, which has been deleted. */
    void forget(int id) {
        if (underway && group == id) {
            end();
        }
    }

    /**
     * Returns the log position and membership of the snapshot that the chosen follower can send. Returns null while no
     * follower has reported a recent enough snapshot.
     */
    @Nullable
    SnapshotMark found() {
        return found;
    }

    /** Returns the key of the follower that was chosen as the source of the snapshot download. */
    long source() {
        return asked;
    }

    /**
     * Returns the time by which the follower that was last asked for a snapshot must reply, or {@code now} if no
     * follower is being asked.
     */
    long answerBy(long now) {
        return asked == 0 ? now : askedAt + timeout;
    }

    /** Asks the next follower whether it has a recent enough snapshot. Returns false if no follower is left to ask. */
    boolean next(long now, SnapshotWorker.Outlets out) {
        if (asked != 0) {
            avoid(asked, now);
        }
        dismiss();
        skipped.values().removeIf(since -> now - since >= SKIP_NANOS);
        while (asked == 0 && !left.isEmpty()) {
            long peer = left.removeFirst();
            if (!skipped.containsKey(peer)) {
                asked = peer;
                askedAt = now;
                out.send(peer, Call.SnapshotAsk.newest(group, token, least.index()));
            }
        }
        return asked != 0;
    }

    /** Repeats an open request to a peer that has just connected, because the first one was probably lost. */
    void onConnected(long peer, SnapshotWorker.Outlets out) {
        if (isAnswer(peer, token)) {
            out.send(peer, Call.SnapshotAsk.newest(group, token, least.index()));
        }
    }

    /** Excludes a peer as a source of snapshot downloads for the next minute. */
    void avoid(long peer, long now) {
        skipped.put(peer, now);
    }

    /**
     * Gives up on the follower that was last asked or chosen for the snapshot download, so that the next follower can
     * be asked.
     */
    void dismiss() {
        asked = 0;
        found = null;
    }

    /**
     * Handles a follower's reply that names the snapshot it holds. The follower becomes the download source if that
     * snapshot is at least as new as the one that the leader offered.
     */
    void received(long peer, Call.SnapshotHeld held) {
        if (isAnswer(peer, held.token())) {
            // The snapshot of a retired group may have any index, but has an earlier term.
            EntryId last = held.mark().last();
            if (last.index() >= least.index() && last.term() >= least.term()) {
                found = held.mark();
            } else {
                dismiss();
            }
        }
    }

    /**
     * Gives up on the follower that was last asked for a snapshot, if {@code chunk} is its reply that it has none. Any
     * other chunk is ignored.
     */
    void received(long peer, Call.SnapshotPiece chunk) {
        if (isAnswer(peer, chunk.token()) && !chunk.found()) {
            dismiss();
        }
    }

    private boolean isAnswer(long peer, long number) {
        return underway && found == null && peer == asked && number == token;
    }
}
