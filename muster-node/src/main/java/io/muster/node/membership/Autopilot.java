package io.muster.node.membership;

import io.muster.duty.ConfinedTo;
import io.muster.node.peer.JoinRequests;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodePorts;
import io.muster.node.peer.PeerAdmission;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Status;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.NodeKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the membership changes that a leader makes without a request.
 *
 * <p>It admits joining nodes, promotes learners that have caught up, readmits members that lost their data, removes
 * dead members, and records each member's directory id and address. One change runs at a time.
 */
@ConfinedTo("loop")
final class Autopilot {
    /**
     * The number of entries by which a learner may trail the leader's log when its promotion is attempted. The Raft
     * core then checks exactly whether the learner has caught up.
     */
    private static final long NEARLY_ENTRIES = 1024;

    private final NodePorts node;
    private final DeadMemberCleanup dead;
    // The configuration at the last check. The check is skipped while it and {@code peerVersion} are unchanged.
    private Membership known = Membership.NONE;
    private long peerVersion;
    // Whether {@link #due} must look for changes again even if the configuration and the peers are unchanged.
    private boolean pending;
    private boolean keepsMembers;
    // The time at which the leader writes the known data directory ids to the configuration, even if some members have
    // not reported theirs.
    private long recordIdsAt;
    private boolean awaitsIds;
    // The configuration that was last checked for members to readmit.
    private Membership compared = Membership.NONE;
    private long comparedSince;

    Autopilot(NodePorts node) {
        this.node = node;
        this.dead = new DeadMemberCleanup(node.config().membership().autopilot(), node.self(), node::connected);
    }

    /** Returns the changes that the leader should make now; none while another change is in progress. */
    List<Membership.Change> due(Status seen, long now) {
        PeerAdmission others = node.peerAdmission();
        boolean same = seen.membership().equals(known) && others.peerVersion() == peerVersion;
        boolean patient = !awaitsIds || recordIdsAt - now > 0;
        List<Membership.Change> gone = keepsMembers ? List.of() : dead.due(seen, now);
        if (seen.membershipIndex() > seen.commit()) {
            return List.of();
        }
        if (!gone.isEmpty()) {
            return gone;
        }
        if ((same && !pending && patient && others.claims().all().isEmpty())) {
            return List.of();
        }
        known = seen.membership();
        peerVersion = others.peerVersion();
        List<Membership.Change> due = new ArrayList<>();
        addPromotionsAndAddresses(seen, due);
        again(seen.membership(), now, due);
        claims(seen.membership(), due);
        List<Membership.Change> all = completed(seen.membership(), due);
        if (due.isEmpty() && !all.isEmpty() && !isWorthAnEntry(seen.membership(), all, now)) {
            return List.of();
        }
        if (!all.isEmpty()) {
            // Forces another check, because the change may be refused.
            known = Membership.NONE;
        }
        return all;
    }

    /** Adds the promotions of learners that have caught up, and the updates of changed addresses. */
    private void addPromotionsAndAddresses(Status seen, List<Membership.Change> due) {
        pending = false;
        for (Membership.Member member : seen.membership().members()) {
            MemberInfo logged = MemberInfo.of(member);
            String address = node.peerAdmission().peerRegistry().address(member.key());
            boolean moved = !logged.address().isEmpty() && !address.isEmpty() && !address.equals(logged.address());
            boolean awaitsPromotion = member.standing() == Standing.LEARNER && logged.awaitsPromotion();
            boolean ready = awaitsPromotion
                    && holdsLog(seen, member.key())
                    && !node.peerAdmission().peerRegistry().isQuarantined(member.key());
            pending |= awaitsPromotion;
            if (moved || ready) {
                MemberInfo next =
                        logged.at(moved ? address : logged.address()).withPromotion(awaitsPromotion && !ready);
                // A promotion records the directory id, so that no other directory can use this vote later.
                MemberInfo named = node.peerAdmission().completed(member.key(), next);
                due.add(new Membership.Change(
                        member.key(), ready ? Standing.VOTER : member.standing(), named.encode()));
            }
        }
    }

    private static boolean holdsLog(Status seen, long key) {
        return seen.peers().stream().anyMatch(peer -> peer.peer() == key && holdsLog(seen, peer));
    }

    /** Returns whether a peer has the leader's log, except for entries that may be in flight. */
    static boolean holdsLog(Status seen, Status.PeerStatus peer) {
        return peer.match() > 0 && peer.match() + NEARLY_ENTRIES > seen.last();
    }

    /**
     * Adds the changes that readmit members whose new data directory other groups have already accepted. Such members
     * no longer request readmission themselves.
     */
    private void again(Membership group, long now, List<Membership.Change> due) {
        if (!group.equals(compared)) {
            compared = group;
            comparedSince = now;
        }
        for (Membership.Member member : group.members()) {
            MemberInfo logged = MemberInfo.of(member);
            long shown = node.peerAdmission().peerRegistry().data(member.key());
            if (member.key() == node.self() || !IdentityFence.isOther(logged.data(), shown)) {
                continue;
            }
            boolean asks = node.peerAdmission().claims().all().stream()
                    .anyMatch(claim -> NodeKey.of(claim.id()) == member.key());
            // A connection of the previous incarnation may linger after its machine has crashed.
            HandshakeInfo last = node.peerAdmission().peerRegistry().of(member.key());
            boolean former = last != null && last.data() != shown;
            // That incarnation ended before the log recorded the next, so any later message is from a newer one.
            boolean alive = node.silenceNanos(member.key()) <= now - comparedSince;
            if (asks || former || !node.responsive(member.key())) {
                // The member may have lost this directory too; its next one is rejected until the log records it.
                pending = true;
            } else if (alive) {
                boolean witness = node.peerAdmission().peerRegistry().witness(member.key(), logged);
                again(member, logged.withData(shown).witness(witness), due);
            } else {
                // Does not promote a member whose directory may be lost.
                due.removeIf(change -> change.key() == member.key());
                pending = true;
            }
        }
    }

    private void again(Membership.Member member, MemberInfo next, List<Membership.Change> due) {
        if (node.config().membership().autopilot().readmit()) {
            boolean votes = next.awaitsPromotion() || member.standing() == Standing.VOTER;
            due.removeIf(change -> change.key() == member.key());
            due.add(new Membership.Change(
                    member.key(), Standing.LEARNER, next.withPromotion(votes).encode()));
        }
    }

    /** Admits joining nodes. Readmits members that have lost their data as learners, with their new directory id. */
    private void claims(Membership group, List<Membership.Change> due) {
        for (JoinRequests.Claim claim : node.peerAdmission().claims().all()) {
            long key = NodeKey.of(claim.id());
            Membership.Member member = group.member(key);
            if (member == null && claim.joins() && !keepsMembers) {
                MemberInfo next =
                        new MemberInfo(claim.id(), claim.address(), claim.data(), claim.votes(), claim.witness());
                due.add(new Membership.Change(key, Standing.LEARNER, next.encode()));
            } else if (member != null && claim.lost()) {
                MemberInfo logged = MemberInfo.of(member);
                if (logged.data() != claim.data()) {
                    again(member, logged.withData(claim.data()).witness(claim.witness()), due);
                }
            }
        }
    }

    /**
     * Returns whether to append a configuration entry whose only purpose is to record the ids of the members' data
     * directories. The initial configuration lacks these ids, and with them any member can detect that a peer has lost
     * its data.
     *
     * <p>While some ids are unknown, returns false for up to two election timeouts, so that one entry can record all.
     */
    private boolean isWorthAnEntry(Membership group, List<Membership.Change> names, long now) {
        if (group.members().size() == 1) {
            return false;
        }
        long unnamed = group.members().stream()
                .filter(member -> MemberInfo.of(member).data() == 0)
                .count();
        if (!awaitsIds) {
            awaitsIds = true;
            recordIdsAt = now + 2 * node.config().timing().electionTimeout().toNanos();
        }
        boolean worth = names.size() >= unnamed || recordIdsAt - now <= 0;
        awaitsIds = !worth;
        return worth;
    }

    /** Adds newly known member details to a change, because new members need the addresses of the others. */
    List<Membership.Change> completed(Membership group, List<Membership.Change> changes) {
        List<Membership.Change> all = new ArrayList<>(changes);
        for (Membership.Member member : group.members()) {
            MemberInfo logged = MemberInfo.of(member);
            MemberInfo complete = node.peerAdmission().completed(member.key(), logged);
            if (!complete.equals(logged) && changes.stream().noneMatch(change -> change.key() == member.key())) {
                all.add(new Membership.Change(member.key(), member.standing(), complete.encode()));
            }
        }
        return all;
    }

    /** Stops the admission of joining nodes and the removal of dead ones. */
    void keepMembers() {
        keepsMembers = true;
    }
}
