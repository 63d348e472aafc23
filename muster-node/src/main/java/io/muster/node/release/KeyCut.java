package io.muster.node.release;

import io.muster.apply.keys.IdempotencyKeys;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ReleaseView;
import io.muster.question.Asked;
import io.muster.question.Reply;
import io.muster.release.Switch;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Chooses the cut of a switch: the index up to which its base omits the idempotency keys. The snapshots of a majority
 * of the voters cover the cut, so every quorum has those keys. A later snapshot has them too, so none must be kept.
 *
 * <p>Confined to the {@code ReleaseAgent}, except for {@link #answer} and {@link #cut}.
 */
final class KeyCut {
    /**
     * The reason of an abort after which the base has all keys. Log entries and snapshots hold it, and a leader of any
     * version recognizes it there. So these words are a stored format, and must not change.
     */
    static final String MISMATCH = "its snapshot has other idempotency keys than the state";

    private static final long UNSET = Long.MAX_VALUE;
    private static final Answer SILENT = new Answer(0, UNSET);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    /** How many times its patience a switch waits for the snapshots of a majority. */
    private static final int MAJORITY_PATIENCE = 10;

    /**
     * What a member has said.
     *
     * @param wanted the cut with which the member would begin the switch, or {@code UNSET}
     */
    private record Answer(long snapshot, long wanted) {}

    private final ReleasedGroup group;
    private final SnapshotKeeper snapshots;
    private final Map<Long, Asked<byte[]>> asked = new TreeMap<>();
    private final Map<Long, Answer> answers = new TreeMap<>();
    private volatile long wanted = UNSET;
    private volatile long cut;
    private long wantedAt;
    private long resolved;
    private long desired;
    private long seal;
    private boolean chosen;
    private long sealedAt;

    KeyCut(ReleasedGroup group, SnapshotKeeper snapshots) {
        this.group = group;
        this.snapshots = snapshots;
    }

    /** Returns whether the next base may omit keys. Thread-safe. */
    static boolean isPossible(ReleaseView view) {
        return !view.ledger().abortReason().endsWith(MISMATCH);
    }

    private boolean isWorthwhile(ReleaseView view) {
        IdempotencyKeys.Usage keys = group.state().keys().usage();
        return keys.weight() + Long.BYTES * keys.receipts() > group.tasks().chunkBytes() && isPossible(view);
    }

    /** Forgets what belongs to an earlier switch. */
    void update(ReleaseView view) {
        if (resolved != view.ledger().resolved() || desired != group.desired(view)) {
            resolved = view.ledger().resolved();
            desired = group.desired(view);
            wanted = UNSET;
            cut = 0;
            seal = 0;
            asked.clear();
            answers.clear();
        }
    }

    /**
     * Makes the members store recent snapshots before a switch. Returns whether the switch may begin.
     *
     * @param recent an index that this node's trial has covered
     * @param patience how long to wait for members that a majority does not need
     */
    boolean prepare(ReleaseView view, long recent, Duration patience) {
        if (!isWorthwhile(view)) {
            return true;
        }
        if (wanted == UNSET) {
            wanted = recent;
            wantedAt = group.now();
        }
        long waited = (group.now() - wantedAt) / patience.toNanos();
        // A node that is still in its trial may want an earlier cut, which spares it a second snapshot.
        boolean agreed = !answers.isEmpty()
                && (waited > 0
                        || answers.entrySet().stream()
                                .noneMatch(each -> each.getValue().wanted == UNSET
                                        && view.ledger().releaseOf(each.getKey()) == group.own()));
        long least = agreed ? leastWanted() : 0;
        snapshots.want(least);
        survey(view, least, () -> {});
        boolean all = answers.values().stream().allMatch(each -> each.snapshot >= least);
        return agreed && (all || waited >= (ofMajority(view) >= least ? 1 : MAJORITY_PATIENCE));
    }

    /** Continues to choose the cut of a pending switch, and returns whether {@link #cut} is known. */
    boolean choose(ReleaseView view, Switch pending, Runnable wake) {
        if (seal != pending.seal()) {
            seal = pending.seal();
            sealedAt = group.now();
            asked.clear();
            answers.clear();
            chosen = !isWorthwhile(view);
        }
        if (!chosen && survey(view, 0, answers.isEmpty() ? wake : () -> {})) {
            long stored = ofMajority(view);
            // A member that is starting may not have answered yet, and without it the base would have all keys.
            chosen = stored > 0
                    || !group.activePeers().isEmpty()
                    || view.runsActiveRelease()
                    || group.now() - sealedAt > MAJORITY_PATIENCE * TIMEOUT.toNanos();
            cut = Math.min(stored, leastWanted());
        }
        return chosen;
    }

    /** Returns the cut of the pending switch, or 0 if its base must have all keys. */
    long cut() {
        return cut;
    }

    /** Returns the highest index of a snapshot that a member has reported. */
    long newestSnapshot() {
        return answers.values().stream().mapToLong(Answer::snapshot).max().orElse(0);
    }

    private long leastWanted() {
        return answers.values().stream().mapToLong(Answer::wanted).min().orElse(UNSET);
    }

    private long ofMajority(ReleaseView view) {
        return view.members().electorate().reached(key -> answers.getOrDefault(key, SILENT).snapshot);
    }

    /** Continues to ask the reachable members, and returns true each time that all have answered or failed. */
    private boolean survey(ReleaseView view, long least, Runnable wake) {
        if (asked.isEmpty()) {
            for (long key : group.peers(ReplicaStanding::givesSnapshot)) {
                Asked<byte[]> answer =
                        ReleaseRequests.askSnapshot(group, ReleasedGroup.nameOf(view, key), least, TIMEOUT);
                asked.put(key, answer);
                answer.onAnswer(_ -> wake.run());
            }
        }
        if (!asked.values().stream().allMatch(Asked::isDone)) {
            return false;
        }
        answers.clear();
        answers.put(group.node().self(), own());
        asked.forEach((key, answer) -> answers.put(key, decode(answer)));
        asked.clear();
        return true;
    }

    private Answer own() {
        return new Answer(group.state().standing().givesSnapshot() ? group.snapshotIndex() : 0, wanted);
    }

    private static Answer decode(Asked<byte[]> asked) {
        if (!(asked.now() instanceof Reply.Answered<byte[]>(byte[] answer))) {
            return SILENT;
        }
        Unpacker in = new Unpacker(answer);
        in.skip();
        return new Answer(in.integer(), in.integer());
    }

    /** Answers a member's survey, and asks for a snapshot that covers the index {@code least}. */
    void answer(long least, Packer out, Runnable wake) {
        Answer own = own();
        if (own.snapshot < least) {
            snapshots.want(least);
            wake.run();
        }
        out.integer(own.snapshot);
        out.integer(own.wanted);
    }
}
