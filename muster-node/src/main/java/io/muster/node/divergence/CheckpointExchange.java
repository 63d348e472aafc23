package io.muster.node.divergence;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Sends the checkpoints of one replica to all members, and compares them with those that the members send. Replicas
 * with different classes compare only results, because an added field changes the digest.
 */
@ConfinedTo("apply")
final class CheckpointExchange {
    private final DivergenceContext context;
    private final CheckpointHistory history;
    private final Rollout rollout;
    private final Dispute dispute;
    private final long self;
    private final long release;
    private final long build;
    private final Map<Long, TreeMap<Long, Checkpoint>> reports = new TreeMap<>();
    // The peers that differed when they were compared last.
    private final Set<Long> differingPeers = new TreeSet<>();
    private long differsAt;
    private long outdatedUpTo;

    CheckpointExchange(
            DivergenceContext context,
            CheckpointHistory history,
            Rollout rollout,
            Dispute dispute,
            long self,
            long release) {
        this.dispute = dispute;
        this.context = context;
        this.history = history;
        this.rollout = rollout;
        this.self = self;
        this.release = release;
        this.build = context.builds().build();
    }

    void publish(CheckpointHistory.Own own, Membership members) {
        for (Membership.Member member : members.members()) {
            if ((differingPeers.contains(member.key()) || dispute.isOpen()) && rollout.runsSameBuild(member.key())) {
                // The peer may have been repaired or restarted. Sending it a trail makes it reply with a state digest.
                explain(own, member.key(), false);
            } else if (member.key() != self) {
                send(member.key(), own.checkpoint());
            }
        }
    }

    void send(long peer, Checkpoint checkpoint) {
        context.send(peer, new PeerMessage.Report(release, checkpoint, build, rollout.writes()));
    }

    /** Keeps a peer's checkpoint. Returns whether it must be compared. */
    boolean onReport(long peer, PeerMessage.Report report, boolean hasActiveRelease) {
        boolean sameClasses = report.release() == release;
        boolean sameBuild = sameClasses && report.build() == build;
        // A plain-bytes handler has no build, and declares with another release number that it is not comparable.
        if (build == 0 ? !sameClasses : !sameBuild && hasActiveRelease) {
            reports.remove(peer);
            return false;
        }
        if (report.checkpoint().index() <= outdatedUpTo
                || (reports.size() >= Membership.MEMBERS_MAX && !reports.containsKey(peer))) {
            return false;
        }
        TreeMap<Long, Checkpoint> latest = reports.computeIfAbsent(peer, _ -> new TreeMap<>());
        if (sameBuild != rollout.runsSameBuild(peer)) {
            latest.clear();
        }
        rollout.onReport(peer, sameBuild, report.writes());
        if (sameBuild && report.checkpoint().trail() != null) {
            history.requestDigest();
        }
        // A version that reports no build sends no trail to a replica with other classes, so assume an empty one.
        boolean silent = !sameClasses && report.build() == 0;
        Checkpoint theirs = report.checkpoint().comparable(sameClasses);
        Checkpoint kept = silent ? theirs.withTrail(Payload.EMPTY) : theirs;
        boolean repeated = kept.equals(latest.put(kept.index(), kept));
        CheckpointHistory.evict(latest, Function.identity());
        // Skip a repeated report of an earlier index: comparing it again could revive a resolved difference.
        CheckpointHistory.Own last = history.latest();
        return !repeated || last == null || kept.index() >= last.checkpoint().index();
    }

    /** Returns the checkpoints of the peers that differ from this replica's at its index. */
    Map<Long, Checkpoint> compare(CheckpointHistory.Own own) {
        Checkpoint mine = own.checkpoint();
        Map<Long, Checkpoint> differing = new TreeMap<>();

        for (Map.Entry<Long, TreeMap<Long, Checkpoint>> each : reports.entrySet()) {
            Checkpoint theirs = each.getValue().get(mine.index());
            if (theirs != null) {
                dispute.onCompared(each.getKey(), mine, theirs);
            }
            if (theirs != null
                    && mine.index() >= differsAt
                    && (mine.stateDiffers(theirs) || mine.stateAgrees(theirs))) {
                rollout.onCompared(each.getKey(), mine.stateAgrees(theirs));
            }
            if (theirs != null && (mine.resultsDiffer(theirs) || mine.stateDiffers(theirs))) {
                explain(own, each.getKey(), theirs.portable() != null);
                // If results differ, wait for the peer's trail, which identifies the first differing entry.
                if (theirs.trail() != null || !mine.resultsDiffer(theirs)) {
                    differing.put(each.getKey(), theirs);
                }
            } else if (theirs != null && mine.stateAgrees(theirs) && mine.index() >= differsAt) {
                differingPeers.remove(each.getKey());
            }
        }
        differingPeers.retainAll(reports.keySet());
        differingPeers.removeIf(dispute::isDismissed);
        differingPeers.addAll(differing.keySet());
        if (!differing.isEmpty()) {
            differsAt = Math.max(differsAt, mine.index());
        }
        return differing;
    }

    /**
     * Ends the difference from a repaired peer by a round that this replica has left out. Two replicas that lead in
     * turn never hash at one index.
     */
    void compareIndirectly(Checkpoint theirs) {
        List<Long> agreeing = agreeingWith(theirs);
        if (theirs.index() > differsAt && !theirs.lacksDigest() && dispute.onPeersAgree(agreeing)) {
            agreeing.forEach(differingPeers::remove);
        }
    }

    private void explain(CheckpointHistory.Own own, long peer, boolean portable) {
        if (own.explainedTo().add(peer)) {
            Payload trail = own.trail().encode(own.checkpoint().index(), portable);
            send(peer, own.checkpoint().withTrail(trail.size() > context.chunkBytes() ? Payload.EMPTY : trail));
        }
    }

    /** Returns the peers that have reported the digest of a checkpoint at its index. */
    List<Long> agreeingWith(Checkpoint checkpoint) {
        return reports.entrySet().stream()
                .filter(each -> {
                    Checkpoint theirs = each.getValue().get(checkpoint.index());
                    return theirs != null && checkpoint.stateAgrees(theirs);
                })
                .map(Map.Entry::getKey)
                .toList();
    }

    Set<Long> differingPeers() {
        return Set.copyOf(differingPeers);
    }

    boolean hasDifferences() {
        return !differingPeers.isEmpty();
    }

    void forgetDifferences() {
        differingPeers.clear();
    }

    /** Discards the peers' reports, and ignores any that arrive later for an index up to {@code upTo}. */
    void forgetReports(long upTo) {
        reports.clear();
        outdatedUpTo = upTo;
    }

    void retain(Membership members) {
        reports.keySet().removeIf(peer -> members.member(peer) == null);
    }
}
