package io.muster.node.snapshots;

import io.muster.duty.ConfinedTo;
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
@ConfinedTo("courier")
final class SnapshotSourceSelector {
    private static final long REST_NANOS = 60_000_000_000L;

    private final long patience;
    private final ArrayDeque<Long> left = new ArrayDeque<>();
    /** Who kept this node waiting, and since when it is left alone. */
    private final Map<Long, Long> resting = new HashMap<>();

    private boolean underway;
    private int group;
    private long least;
    private long token;
    /** Who is to answer, or gives what was found; 0 if nobody. */
    private long asked;

    private long askedAt;
    private @Nullable SnapshotMark found;

    /**
     * Looks for nothing.
     *
     * @param patienceNanos time for one answer, which holds nothing yet: several members may be out of reach, and a
     *     node without a snapshot takes no part meanwhile
     */
    SnapshotSourceSelector(long patienceNanos) {
        this.patience = patienceNanos;
    }

    boolean underway() {
        return underway;
    }

    /**
     * Begins; nobody was asked yet.
     *
     * @param number of this search, other than that of any other and of any download
     * @param offered what the leader has
     * @param followers whom to ask, in this order
     */
    void begin(int id, long number, SnapshotMark offered, List<Long> followers) {
        underway = true;
        group = id;
        token = number;
        least = offered.last().index();
        left.addAll(followers);
    }

    /** The snapshot is here, or will not come for now. */
    void end() {
        underway = false;
        left.clear();
        asked = 0;
        found = null;
    }

    /** A group is no more: nothing is needed for it. */
    void forget(int id) {
        if (underway && group == id) {
            end();
        }
    }

    /** What a follower gives; null if none does so far. */
    @Nullable
    SnapshotMark found() {
        return found;
    }

    /** Who gives it. */
    long giver() {
        return asked;
    }

    /** When the one that was asked has had time enough; now if nobody was. */
    long answerBy(long now) {
        return asked == 0 ? now : askedAt + patience;
    }

    /** Asks the next one; false if nobody is left. */
    boolean next(long now, SnapshotWorker.Outlets out) {
        if (asked != 0) {
            avoid(asked, now);
        }
        dismiss();
        resting.values().removeIf(since -> now - since >= REST_NANOS);
        while (asked == 0 && !left.isEmpty()) {
            long peer = left.removeFirst();
            if (!resting.containsKey(peer)) {
                asked = peer;
                askedAt = now;
                out.send(peer, Call.SnapshotAsk.newest(group, token, least));
            }
        }
        return asked != 0;
    }

    /** Leaves somebody alone for a while. */
    void avoid(long peer, long now) {
        resting.put(peer, now);
    }

    /** Who was asked does not give it, or no more. */
    void dismiss() {
        asked = 0;
        found = null;
    }

    /** Somebody says which snapshot there is. */
    void received(long peer, Call.SnapshotHeld held) {
        if (isAnswer(peer, held.token())) {
            if (held.mark().last().index() >= least) {
                found = held.mark();
            } else {
                dismiss();
            }
        }
    }

    /** Somebody says that there is none. */
    void received(long peer, Call.SnapshotPiece piece) {
        if (isAnswer(peer, piece.token()) && !piece.found()) {
            dismiss();
        }
    }

    private boolean isAnswer(long peer, long number) {
        return underway && found == null && peer == asked && number == token;
    }
}
