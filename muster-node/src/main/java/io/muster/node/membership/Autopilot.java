package io.muster.node.membership;

import io.muster.config.PeerList;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.CatalogView;
import io.muster.node.peer.JoinRequests;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodePorts;
import io.muster.node.peer.PeerAdmission;
import io.muster.node.peer.PromotionPolicy;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Payload;
import io.muster.raft.Status;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.NodeKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the membership changes that a leader makes without a request.
 *
 * <p>It admits joining nodes, promotes learners that have caught up, readmits members that lost their data, and
 * records each member's directory id and address. One change runs at a time.
 */
@ConfinedTo("loop")
final class Autopilot {
    /**
     * The number of entries by which a learner may trail the leader's log when its promotion is attempted. The Raft
     * core then checks exactly whether the learner has caught up.
     */
    private static final long NEARLY_ENTRIES = 1024;

    private final NodePorts node;

    // The configuration that due() last examined. While neither the configuration nor the information about the peers
    // changes, due() can skip its search for membership changes.
    private Membership known = Membership.NONE;
    private long peerVersion;
    // Whether due() must look for changes again even if the configuration and the peers are unchanged.
    private boolean pending;
    private BooleanSupplier admits = () -> true;
    private Supplier<@Nullable PromotionPolicy> promotions = () -> null;
    private boolean warned;
    // The time until which the leader waits for all members to report the ids of their data directories. After this
    // time, the leader appends a configuration entry with the ids that it has received so far.
    private long recordIdsAt;
    private boolean awaitsIds;
    // The configuration in which the leader last looked for members whose data directory has been replaced.
    private Membership compared = Membership.NONE;
    private long comparedSince;

    Autopilot(NodePorts node) {
        this.node = node;
    }

    /**
     * Returns the automatic membership changes that the leader should propose now, such as promoting a learner that has
     * caught up. The list is empty while an earlier change is uncommitted.
     */
    List<Membership.Change> due(Status seen, long now) {
        PeerAdmission others = node.peerAdmission();
        boolean same = seen.membership().equals(known) && others.peerVersion() == peerVersion;
        boolean idsDue = awaitsIds && recordIdsAt - now <= 0;

        if (seen.membershipIndex() > seen.commit()) {
            return List.of();
        }

        if (same && !pending && !idsDue && others.joinRequests().all().isEmpty()) {
            return List.of();
        }
        known = seen.membership();
        peerVersion = others.peerVersion();
        List<Membership.Change> due = new ArrayList<>();
        addPromotionsAndAddresses(seen, due);
        readmitReplaced(seen.membership(), now, due);
        admitJoiningNodes(seen, due);
        // The core refuses all changes if it refuses one promotion, as of a learner whose build lacks this group.
        Predicate<Membership.Change> promotes = change -> change.standing() == Standing.VOTER
                && !seen.membership().electorate().contains(change.key());
        keepMargin(seen.membership(), promotes, due);
        long furthest = due.stream()
                .mapToLong(change -> promotes.test(change) ? matchOf(seen, change.key()) : Long.MAX_VALUE)
                .max()
                .orElse(0);
        due.removeIf(promotes.and(change -> matchOf(seen, change.key()) < furthest));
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

    /** Drops the promotions that the catalog does not allow yet, or adds the demotion that they need. */
    private void keepMargin(Membership group, Predicate<Membership.Change> promotes, List<Membership.Change> due) {
        PromotionPolicy policy = promotions.get();
        if (policy == null) {
            return;
        }
        due.removeIf(promotes.and(change -> !policy.eligible().test(change.key())));
        PromotionMargin.keep(group, due.stream().filter(promotes).toList(), policy, node::alive)
                .ifPresentOrElse(
                        demotions -> demotions.stream()
                                .filter(demotion -> due.stream().noneMatch(change -> change.key() == demotion.key()))
                                .forEach(due::add),
                        () -> due.removeIf(
                                promotes.and(change -> policy.needsMargin().test(change.key()))));
    }

    /**
     * Adds to {@code due} a membership change for each learner that is ready to be promoted, and for each member whose
     * address has changed.
     */
    private void addPromotionsAndAddresses(Status seen, List<Membership.Change> due) {
        pending = false;
        for (Membership.Member member : seen.membership().members()) {
            MemberInfo logged = MemberInfo.of(member);
            String address = node.peerAdmission().peerRegistry().address(member.key());
            boolean moved = !logged.address().isEmpty() && !address.isEmpty() && !address.equals(logged.address());
            boolean awaitsPromotion = member.standing() == Standing.LEARNER && logged.awaitsPromotion();
            boolean ready = awaitsPromotion
                    && holdsLog(seen, member.key())
                    && node.connected(member.key())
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

    private static long matchOf(Status seen, long key) {
        return seen.peers().stream()
                .filter(peer -> peer.peer() == key)
                .mapToLong(Status.PeerStatus::match)
                .findFirst()
                .orElse(0);
    }

    private static boolean holdsLog(Status seen, long key) {
        return seen.peers().stream().anyMatch(peer -> peer.peer() == key && holdsLog(seen, peer));
    }

    /**
     * Returns whether a peer has nearly caught up with the leader: it has acknowledged some entry, and is fewer than
     * {@code NEARLY_ENTRIES} entries behind the end of the leader's log.
     */
    static boolean holdsLog(Status seen, Status.PeerStatus peer) {
        return peer.match() > 0 && peer.match() + NEARLY_ENTRIES > seen.last();
    }

    /**
     * Adds to {@code due} a membership change for each member that has replaced its data directory. The change makes
     * the member a learner with its new directory.
     *
     * <p>Normally such a member asks to rejoin. The member stops asking once other Raft groups have accepted its new
     * directory, so the leader of this group must detect the replacement itself.
     */
    private void readmitReplaced(Membership group, long now, List<Membership.Change> due) {
        if (!group.equals(compared)) {
            compared = group;
            comparedSince = now;
        }
        for (Membership.Member member : group.members()) {
            MemberInfo logged = MemberInfo.of(member);
            long shown = node.peerAdmission().peerRegistry().directoryId(member.key());
            if (member.key() == node.self() || !IdentityFence.isReplaced(logged.directoryId(), shown)) {
                continue;
            }
            boolean asks = node.peerAdmission().joinRequests().all().stream()
                    .anyMatch(request -> NodeKey.of(request.id()) == member.key());
            // A connection of the previous incarnation may linger after its machine has crashed.
            HandshakeInfo last = node.peerAdmission().peerRegistry().of(member.key());
            boolean former = last != null && last.directoryId() != shown;
            // The previous incarnation ended before the log recorded the next one, so any message since comparedSince
            // comes from a newer incarnation.
            boolean alive = node.silenceNanos(member.key()) <= now - comparedSince;
            if (asks || former || !node.responsive(member.key())) {
                // Checks again later. The member may have lost this directory too, and its next directory is rejected
                // until the log records it.
                pending = true;
            } else if (alive) {
                boolean witness = node.peerAdmission().peerRegistry().witness(member.key(), logged);
                readmit(member, logged.withDirectoryId(shown).witness(witness), due);
            } else {
                // Does not promote a member whose directory may be lost.
                due.removeIf(change -> change.key() == member.key());
                pending = true;
            }
        }
    }

    private void readmit(Membership.Member member, MemberInfo next, List<Membership.Change> due) {
        if (node.config().membership().autopilot().readmit()) {
            boolean votes = next.awaitsPromotion() || member.standing() == Standing.VOTER;
            due.removeIf(change -> change.key() == member.key());
            due.add(new Membership.Change(
                    member.key(), Standing.LEARNER, next.withPromotion(votes).encode()));
        }
    }

    /**
     * Adds to {@code due} a membership change for each pending join request. A new node is added as a learner. An
     * existing member that has lost its data becomes a learner, and the id of its new data directory is recorded.
     */
    private void admitJoiningNodes(Status seen, List<Membership.Change> due) {
        Membership group = seen.membership();
        for (JoinRequests.JoinRequest request :
                node.peerAdmission().joinRequests().all()) {
            long key = NodeKey.of(request.id());
            Membership.Member member = group.member(key);
            if (member == null && request.joins() && mayJoin(request, seen)) {
                boolean votes =
                        request.votes() && !node.peerAdmission().catalog().wasLearner(key, request.directoryId());
                MemberInfo next = new MemberInfo(
                        request.id(), request.address(), request.directoryId(), votes, request.witness());
                due.add(new Membership.Change(key, Standing.LEARNER, next.encode()));
            } else if (member != null && request.lostData()) {
                MemberInfo logged = MemberInfo.of(member);
                if (logged.directoryId() != request.directoryId()) {
                    readmit(
                            member,
                            logged.withDirectoryId(request.directoryId()).witness(request.witness()),
                            due);
                }
            }
        }
    }

    private boolean mayJoin(JoinRequests.JoinRequest request, Status seen) {
        if (PeerList.hasOnlySelf(node.config())) {
            if (!warned) {
                warned = true;
                System.getLogger(NodeLogger.NAME)
                        .log(
                                System.Logger.Level.WARNING,
                                PeerList.adviceToGrow(node.config().node().id(), request.id()));
            }
            return false;
        }
        CatalogView catalog = node.peerAdmission().catalog();
        // The record of an operator's removal precedes the configuration, and may not be applied yet.
        return admits.getAsBoolean()
                && (!catalog.isAdopted() || seen.applied() >= seen.membershipIndex())
                && !catalog.wasRemoved(NodeKey.of(request.id()), request.directoryId());
    }

    /**
     * Returns whether the leader should now append a configuration entry just to record the ids of the members' data
     * directories. The initial configuration lacks these ids. Once they are recorded, any member can tell from a
     * changed id that a peer has lost its data.
     *
     * <p>If some members have not reported an id, this method returns false for up to two election timeouts. The delay
     * usually lets a single entry record the ids of all members.
     */
    private boolean isWorthAnEntry(Membership group, List<Membership.Change> names, long now) {
        if (group.members().size() == 1) {
            return false;
        }
        long unnamed = group.members().stream()
                .filter(member -> MemberInfo.of(member).directoryId() == 0)
                .count();
        if (!awaitsIds) {
            awaitsIds = true;
            recordIdsAt = now + 2 * node.config().timing().electionTimeout().toNanos();
        }
        boolean worth = names.size() >= unnamed || recordIdsAt - now <= 0;
        awaitsIds = !worth;
        return worth;
    }

    /**
     * Returns {@code changes} plus further changes that fill in the other members' missing details, such as addresses
     * learned from handshakes. A new member needs these addresses in the configuration in order to reach the others.
     */
    List<Membership.Change> completed(Membership group, List<Membership.Change> changes) {
        long backupId = MemberInfo.backupIdOf(group);
        List<Membership.Change> all = new ArrayList<>();
        for (Membership.Change change : changes) {
            Payload about = change.about();
            all.add(
                    about == null || backupId == 0
                            ? change
                            : withBackupId(
                                    change.key(), change.standing(), MemberInfo.decode(about.toArray()), backupId));
        }
        for (Membership.Member member : group.members()) {
            MemberInfo logged = MemberInfo.of(member);
            MemberInfo complete =
                    node.peerAdmission().completed(member.key(), logged).withBackupId(backupId);
            if (!complete.equals(logged) && changes.stream().noneMatch(change -> change.key() == member.key())) {
                all.add(new Membership.Change(member.key(), member.standing(), complete.encode()));
            }
        }
        return all;
    }

    /** Returns the changes that give a group a backup id, or none if it has one. */
    static List<Membership.Change> firstBackupId(Membership group, long backupId) {
        return MemberInfo.backupIdOf(group) != 0
                ? List.of()
                : group.members().stream()
                        .map(member -> withBackupId(member.key(), member.standing(), MemberInfo.of(member), backupId))
                        .toList();
    }

    private static Membership.Change withBackupId(long key, Standing standing, MemberInfo member, long backupId) {
        return new Membership.Change(
                key, standing, member.withBackupId(backupId).encode());
    }

    /** Lets this group admit joining nodes only while a condition holds. */
    void admitWhile(BooleanSupplier condition) {
        admits = condition;
    }

    /** Sets the source of the policy for promotions. Without a policy, a learner is promoted once it has caught up. */
    void promoteBy(Supplier<@Nullable PromotionPolicy> policy) {
        promotions = policy;
    }
}
