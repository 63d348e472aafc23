package io.muster.testing.combined;

import java.util.HashMap;
import java.util.Map;

/**
 * Changes the states of replicas outside a write, and is the oracle of the rule that a disputed state is never copied.
 *
 * <p>A drift may spread before its node has noticed it, after the process that noticed it has ended, and by the choice
 * of the operator. From then on it is a state like any other.
 */
final class Drifts {
    /** The time that a node gets to act on a difference that it has reported. */
    private static final long REACTION = 500;

    private static final class Drift {
        private final String node;
        private Ledger noticedBy;
        private long noticedAt;

        Drift(String node) {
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

    void inject(Ledger replica) {
        confined.put(++count, new Drift(replica.node()));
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

    /** Records that the status of a replica reports a difference. */
    void onReported(Ledger replica) {
        Drift drift = ownDrift(replica);
        if (drift != null && (drift.noticedBy == null || !drift.noticedBy.isRunning())) {
            drift.noticedBy = replica;
            drift.noticedAt = timeline.now();
        }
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
            allow(number);
        }
    }

    void allow(int number) {
        confined.remove(number);
    }
}
