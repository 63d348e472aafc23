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
    /** A learner this close to the end of the log is worth a question; the core knows exactly. */
    private static final long NEARLY_ENTRIES = 1024;

    private final NodePorts node;
    private final DeadMemberCleanup dead;
    // what was looked at last; nothing is due as long as all of it is as it was
    private Membership known = Membership.NONE;
    private long news;
    // whether it depends on more than that, too
    private boolean pending;
    private boolean keepsMembers;
    // when members are named that have introduced themselves, though others have not
    private long nameAt;
    private boolean naming;
    // what members were compared with last, and since when
    private Membership compared = Membership.NONE;
    private long comparedSince;

    Autopilot(NodePorts node) {
        this.node = node;
        this.dead = new DeadMemberCleanup(node.config().membership().autopilot(), node.self(), node::connected);
    }

    /**
     * What is to be changed now; empty if nothing is, or if a change is under way.
     *
     * @param seen a leader as it was lately
     */
    List<Membership.Change> due(Status seen, long now) {
        PeerAdmission others = node.peerAdmission();
        boolean same = seen.membership().equals(known) && others.news() == news;
        boolean patient = !naming || nameAt - now > 0;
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
        news = others.news();
        List<Membership.Change> due = new ArrayList<>();
        present(seen, due);
        again(seen.membership(), now, due);
        claims(seen.membership(), due);
        List<Membership.Change> all = completed(seen.membership(), due);
        if (due.isEmpty() && !all.isEmpty() && !isWorthAnEntry(seen.membership(), all, now)) {
            return List.of();
        }
        if (!all.isEmpty()) {
            // it may be refused: then it is due again
            known = Membership.NONE;
        }
        return all;
    }

    /** Learners that shall vote and hold the log, as far as is known, and members that have moved. */
    private void present(Status seen, List<Membership.Change> due) {
        pending = false;
        for (Membership.Member member : seen.membership().members()) {
            MemberInfo logged = MemberInfo.of(member);
            String address = node.peerAdmission().peerRegistry().address(member.key());
            boolean moved = !logged.address().isEmpty() && !address.isEmpty() && !address.equals(logged.address());
            boolean rises = member.standing() == Standing.LEARNER && logged.rises();
            boolean ready = rises
                    && holdsLog(seen, member.key())
                    && !node.peerAdmission().peerRegistry().isQuarantined(member.key());
            pending |= rises;
            if (moved || ready) {
                MemberInfo next = logged.at(moved ? address : logged.address()).rising(rises && !ready);
                // whoever gets a vote is named: nobody else's data may give it later
                MemberInfo named = node.peerAdmission().completed(member.key(), next);
                due.add(new Membership.Change(
                        member.key(), ready ? Standing.VOTER : member.standing(), named.encode()));
            }
        }
    }

    private static boolean holdsLog(Status seen, long key) {
        return seen.peers().stream().anyMatch(peer -> peer.peer() == key && holdsLog(seen, peer));
    }

    /** Whether a peer holds the log of a leader but for what may be on its way. */
    static boolean holdsLog(Status seen, Status.PeerStatus peer) {
        return peer.match() > 0 && peer.match() + NEARLY_ENTRIES > seen.last();
    }

    /**
     * Members that other groups have taken in again, with other data than this one knows them by. They do not ask any
     * more.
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
            // a connection of its former life may stand for a while, if its machine went without a word
            HandshakeInfo last = node.peerAdmission().peerRegistry().of(member.key());
            boolean former = last != null && last.data() != shown;
            // that life had ended before the log could name the next one, so whoever was heard since is not it
            boolean lives = node.silenceNanos(member.key()) <= now - comparedSince;
            if (asks || former || !node.responsive(member.key())) {
                // it has lost these data as well, and the next ones were refused until the log names them
                pending = true;
            } else if (lives) {
                boolean witness = node.peerAdmission().peerRegistry().witness(member.key(), logged);
                again(member, logged.withData(shown).witness(witness), due);
            } else {
                // no vote for data that may be gone
                due.removeIf(change -> change.key() == member.key());
                pending = true;
            }
        }
    }

    private void again(Membership.Member member, MemberInfo next, List<Membership.Change> due) {
        if (node.config().membership().autopilot().readmit()) {
            boolean votes = next.rises() || member.standing() == Standing.VOTER;
            due.removeIf(change -> change.key() == member.key());
            due.add(new Membership.Change(
                    member.key(), Standing.LEARNER, next.rising(votes).encode()));
        }
    }

    /**
     * Nodes that want to become members, and members that have lost their data: these go back to being learners, under
     * the new data, and rise again from there.
     */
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
     * Whether members are named for their own sake. Founders know nothing of each other but their ids; as soon as it
     * stands in the log by which data they are known, also a member that has never met one of them notices when that
     * has lost its data. One entry for all of them is enough, so it waits a little for those who have not come yet.
     */
    private boolean isWorthAnEntry(Membership group, List<Membership.Change> names, long now) {
        if (group.members().size() == 1) {
            return false;
        }
        long unnamed = group.members().stream()
                .filter(member -> MemberInfo.of(member).data() == 0)
                .count();
        if (!naming) {
            naming = true;
            nameAt = now + 2 * node.config().timing().electionTimeout().toNanos();
        }
        boolean worth = names.size() >= unnamed || nameAt - now <= 0;
        naming = !worth;
        return worth;
    }

    /** Where something changes anyway, the entry also says what else is known: newcomers have to find the others. */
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
