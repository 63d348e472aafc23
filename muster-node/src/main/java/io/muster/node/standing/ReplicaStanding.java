package io.muster.node.standing;

/** What one member can do for a group now. The names of the enum constants are sent to peers. */
public record ReplicaStanding(Kind kind, Verdict verdict) {

    /** The standing of a healthy replica. */
    public static final ReplicaStanding SERVING = new ReplicaStanding(Kind.SERVING, Verdict.SOUND);

    /** The standing of a member that runs another release than the active one. */
    public static final ReplicaStanding STANDBY = new ReplicaStanding(Kind.STANDBY, Verdict.SOUND);

    /** What the comparison with other replicas says of a member's state, and of its stored snapshot. */
    public enum Verdict {
        SOUND,
        /** The state has differed from another replica's, and neither a majority nor an operator has decided since. */
        DISPUTED,
        /** A majority or an operator has decided against the state, and it has not been replaced yet. */
        REJECTED
    }

    /** Whether a member serves calls, and otherwise why it does not. */
    public enum Kind {
        SERVING("serves"),
        /** It serves, but its disk is much slower than that of another member. */
        SLOW("has a slow disk"),
        SAVING("is saving or hashing its state"),
        /** The state is in dispute, and another replica answers the calls. */
        DEFERRING("leaves its calls to another replica"),
        /** The application's code has been running one write for a second or more. */
        BLOCKED("is running a slow write"),
        /** Nothing is committed, because other members wait for a state and this member's is in dispute. */
        STALLED("has a disputed state that other members wait for"),
        /** The member has stopped before a write whose outcome is undecided, or is rebuilding its state afterwards. */
        STOPPED("has stopped at a write"),
        /** It has stopped at a write that another replica has applied. */
        OVERTAKEN("is taking the state of another replica"),
        DIFFERING("differs from the other replicas"),
        STANDBY("is on standby"),
        WITNESS("is a witness");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        /** Returns a phrase for status messages, to be put after the member's name. */
        public String text() {
            return text;
        }
    }

    /** Returns whether the member answers calls without delay. */
    public boolean serves() {
        return kind == Kind.SERVING || kind == Kind.SLOW;
    }

    /** Returns whether the member is a good choice as a leader. */
    public boolean leadsWell() {
        return kind == Kind.SERVING;
    }

    /** Returns whether the member applies the writes, either now or once it has finished writing its snapshot. */
    public boolean isAvailable() {
        return serves() || kind == Kind.SAVING || kind == Kind.DEFERRING;
    }

    public boolean isDisputed() {
        return verdict == Verdict.DISPUTED;
    }

    public boolean isStandby() {
        return kind == Kind.STANDBY;
    }

    /** Returns whether the member's state counts as wrong, so that it must not be read or saved for others. */
    public boolean differs() {
        return kind == Kind.DIFFERING;
    }

    /** Returns whether the member's current state may become the base of a release. */
    public boolean givesState() {
        return isAvailable() && verdict == Verdict.SOUND;
    }

    /** Returns whether the member's stored snapshot may be copied. */
    public boolean givesSnapshot() {
        return verdict == Verdict.SOUND && !differs() && kind != Kind.WITNESS;
    }

    /**
     * Returns whether a leader with this standing transfers leadership to a member that serves. A leader that has
     * stopped at a write stays, because the others are about to stop too. A disputed leader stays unless it defers
     * to another replica.
     */
    public boolean yieldsLeadership() {
        return !serves() && !waitsWithGroup();
    }

    /** Returns whether the member is held up by something that holds up the other replicas too. */
    public boolean waitsWithGroup() {
        return kind == Kind.BLOCKED || kind == Kind.STALLED || kind == Kind.STOPPED;
    }
}
