package io.muster.raft;

import io.muster.raft.quorum.Electorate;
import io.muster.raft.quorum.VoterSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs membership changes on the leader by joint consensus, one at a time (Raft thesis, section 4.3). It appends a
 * joint configuration and, once that is committed, the new configuration. An instance lasts for one leadership; a new
 * leader completes a change that its predecessor started.
 */
final class Reconfiguration {
    private final ReplicaState state;
    private final Replication replication;
    // The commit index as it was at least one election timeout ago. A learner must have caught up to this index to
    // become a voter. The field recentCommit holds the sample that will replace this one.
    private long olderCommit;
    private long recentCommit;
    private long sampleAt;

    Reconfiguration(ReplicaState state, Replication replication) {
        this.state = state;
        this.replication = replication;
        this.olderCommit = state.log.lastIndex();
        this.recentCommit = olderCommit;
        this.sampleAt = state.now();
    }

    void tick() {
        if (state.now() >= sampleAt) {
            sampleAt = state.now() + state.config.timing().electionTicks();
            olderCommit = recentCommit;
            recentCommit = state.commit();
        }
    }

    /**
     * Returns the log index that a learner must have stored before it may become a voter. Under load no follower has
     * every entry, so the requirement is the commit index of one election timeout ago (Raft thesis, section 4.2.1).
     *
     * <p>The result is never below the index of the newest configuration entry. A node that was demoted after losing
     * its disk must therefore acknowledge the entry that demoted it. Acknowledgements from before the loss are not
     * enough.
     */
    private long needed() {
        return Math.max(1, Math.max(state.configurations.latestIndex(), Math.min(olderCommit, state.leaderCommit)));
    }

    /** Returns the reason why the given membership changes cannot begin now, or null if they can. */
    @Nullable
    Refusal refusal(List<Membership.Change> changes) {
        long latest = state.configurations.latestIndex();
        boolean ended = latest <= state.commit() && !state.electorate().joint();
        // Without a commit in this term, changes by two leaders could have disjoint quorums (S18).
        if (!ended || !state.committedInTerm()) {
            return new Refusal.ChangePending(latest);
        }
        try {
            Electorate next = state.members().with(changes).electorate();
            if (!next.decidedBy(replication::isReachable)) {
                // The group could no longer commit anything, not even the end of this change.
                VoterSet voters = next.voters();
                long reachable =
                        voters.keys().stream().filter(replication::isReachable).count();
                return new Refusal.NoQuorum((int) reachable, voters.majority());
            }
            for (long voter : next.voters().keys()) {
                FollowerProgress progress = replication.peer(voter);
                long held = progress == null ? 0 : progress.match();
                if (!state.electorate().contains(voter) && held < needed()) {
                    return new Refusal.NotCaughtUp(voter, held, needed());
                }
            }
            return null;
        } catch (IllegalArgumentException impossible) {
            return new Refusal.BadChange(String.valueOf(impossible.getMessage()));
        }
    }

    /** Returns the configuration entry that starts a membership change. */
    Entry begin(List<Membership.Change> changes) {
        return entry(state.members().with(changes));
    }

    /** Returns the entry that ends joint consensus, or null unless the newest configuration is joint and committed. */
    @Nullable
    Entry end() {
        boolean due = state.electorate().joint() && state.configurations.latestIndex() <= state.commit();
        return due ? entry(state.members().settled()) : null;
    }

    private Entry entry(Membership next) {
        return new Entry(state.log.lastIndex() + 1, state.term(), EntryKind.CONFIG, next.encode());
    }

    /** Returns whether a committed configuration has removed this leader from the voters. */
    boolean leaderIsRemoved() {
        return state.configurations.latestIndex() <= state.commit() && !state.isLocalVoter();
    }
}
