package io.muster.testing.combined;

import io.muster.ClusterStatus;
import io.muster.Member;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Changes the states of replicas outside a write, and is the oracle of the rule that a disputed state is never copied.
 *
 * <p>A drift may spread before its node has noticed it, after the process that noticed it has ended, from the only
 * voter, and by the choice of the operator. From then on it is a state like any other.
 */
final class Drifts {
    /** The time that a node gets to act on a difference that it has reported. */
    private static final long REACTION = 500;

    private static final Pattern FIRST_DIFFERENCE = Pattern.compile("first different result is at index (\\d+)");

    private static final class Drift {
        private final String node;
        private final long afterIndex;
        private final boolean ofOnlyVoter;
        private Ledger noticedBy;
        private long noticedAt;

        Drift(String node, long afterIndex, boolean ofOnlyVoter) {
            this.ofOnlyVoter = ofOnlyVoter;
            this.afterIndex = afterIndex;
            this.node = node;
        }
    }

    private final Timeline timeline;
    // The drifts that no other replica may hold so far, by their numbers.
    private final Map<Integer, Drift> confined = new HashMap<>();
    private int count;
    private int right;

    Drifts(Timeline timeline) {
        this.timeline = timeline;
    }

    void inject(Ledger replica, ClusterStatus status) {
        List<String> voters =
                status.members().stream().filter(Member::voter).map(Member::id).toList();
        confined.put(++count, new Drift(replica.node(), status.appliedIndex(), voters.equals(List.of(replica.node()))));
        replica.drift(count);
        timeline.note("plan", replica.node() + " gets drift " + count);
    }

    /** Returns whether a replica has the state on which all agreed last. */
    boolean isRight(Ledger replica) {
        return replica.position().drift() == right;
    }

    void onAgreement(int drift) {
        right = drift;
        confined.clear();
    }

    /** Records that the status of a replica reports a difference. One from before its drift is that of a peer. */
    void onReported(Ledger replica, String status) {
        Drift drift = ownDrift(replica);
        Matcher first = FIRST_DIFFERENCE.matcher(status);
        if (drift != null && first.find() && Long.parseLong(first.group(1)) <= drift.afterIndex) {
            return;
        }
        if (drift != null && (drift.noticedBy == null || !drift.noticedBy.isRunning())) {
            drift.noticedBy = replica;
            drift.noticedAt = timeline.now();
        }
    }

    /** Records a learner's line that it yields. The only voter is a majority, and has answered all callers. */
    void onOutvoted(String line) {
        confined.values().removeIf(drift -> drift.ofOnlyVoter && line.endsWith("[" + drift.node + "]"));
    }

    private Drift ownDrift(Ledger replica) {
        Drift drift = confined.get(replica.position().drift());
        return drift != null && drift.node.equals(replica.node()) ? drift : null;
    }

    /** Returns whether a replica has known for some time that its state is in dispute. */
    boolean isDisputed(Ledger replica) {
        Drift drift = ownDrift(replica);
        return drift != null && replica.equals(drift.noticedBy) && timeline.now() - drift.noticedAt >= REACTION;
    }

    /** Returns whether the process that noticed a drift still runs. A node does not store the verdict. */
    boolean isRemembered(int number) {
        Drift drift = confined.get(number);
        return drift != null && drift.noticedBy != null && drift.noticedBy.isRunning();
    }

    /** Judges the state of a ledger that serves as a replica. */
    void onHeld(Ledger replica, boolean copiedInDispute) {
        int number = replica.position().drift();
        Drift drift = confined.get(number);
        if (drift == null || drift.node.equals(replica.node())) {
            return;
        }
        if (copiedInDispute) {
            timeline.fail(
                    "a disputed state is copied",
                    replica.node() + " has drift " + number + " of " + drift.node + ", which has reported it since "
                            + drift.noticedAt + " ms");
        } else {
            timeline.note(replica.node(), "app: has drift " + number + ", which spread unnoticed");
            confined.remove(number);
        }
    }

    /** Lets the drift of a node spread. The ledger of a standby cannot name it, because reads load other states. */
    void onChosen(Ledger chosen, boolean standby) {
        if (standby) {
            confined.values().removeIf(drift -> drift.node.equals(chosen.node()));
        } else {
            confined.remove(chosen.position().drift());
        }
    }
}
