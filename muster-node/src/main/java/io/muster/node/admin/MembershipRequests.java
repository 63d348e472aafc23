package io.muster.node.admin;

import io.muster.CallInterruptedException;
import io.muster.GroupException;
import io.muster.MemberChange;
import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.ReadTimeoutException;
import io.muster.config.ClosedPort;
import io.muster.config.PermanentMembers;
import io.muster.node.call.CallFuture;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.LoopRequest;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.ClusterRecord;
import io.muster.node.groups.GroupCatalog;
import io.muster.node.groups.LocalGroup;
import io.muster.node.membership.AdminRequest;
import io.muster.node.membership.MemberAlignment;
import io.muster.node.membership.MembershipCoordinator;
import io.muster.node.peer.MemberInfo;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Status;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members or the leader of groups. It repeats each request until the local configuration shows its result.
 *
 * <p>A lost reply therefore costs only another request. Runs on the caller's thread.
 */
public final class MembershipRequests {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long POLL_NANOS = Duration.ofMillis(1).toNanos();
    /** The pause before a refused membership change or leadership transfer is requested again. */
    private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    /**
     * The time that must remain before a call's deadline for a refused request to be sent again. A request sent with
     * less time left would time out, and the caller would see the timeout instead of the reason for the refusal.
     */
    private static final long RETRY_MARGIN_NANOS = Duration.ofMillis(100).toNanos();

    private static final Reply NO_REPLY = new Reply(false, null);

    /**
     * The outcome of an administrative request to the leader, such as a membership change. {@code heard} is true if a
     * reply arrived, and {@code refusal} is the reason if the request was refused. A reply without a refusal means that
     * the change has begun or is not needed.
     */
    private record Reply(boolean heard, @Nullable MusterException refusal) {}

    private final NodeComponents parts;
    private final ShardMover mover;

    public MembershipRequests(NodeComponents parts, ShardMover mover) {
        this.parts = parts;
        this.mover = mover;
    }

    ShardMover mover() {
        return mover;
    }

    void change(List<MemberChange> changes, Duration timeout) {
        for (MemberChange change : changes) {
            if (!change.address().isEmpty()
                    && ClosedPort.isRemote(change.address())
                    && ClosedPort.applies(parts.config())
                    && !parts.environment().isSimulated()) {
                throw new MembershipException(
                        MembershipException.Reason.IMPOSSIBLE,
                        ClosedPort.message("node '" + change.id() + "' is at " + change.address()));
            }
        }
        changes.stream()
                .filter(change -> change.kind() == MemberChange.Kind.REMOVE)
                .forEach(change -> AutomaticRemoval.checkRemovable(parts, change.id()));
        changeAsOperator(changes, deadline(timeout), false);
    }

    /** Records in the catalog that a removed node must not join by itself, and that an added one may. */
    private void changeAsOperator(List<MemberChange> changes, long deadline, boolean begun) {
        check(changes);
        GroupCatalog.Resize order = parts.clusterSize() == 0 ? null : resize(changes);
        if (order == null) {
            change(AdminRequest.members(changes), deadline, begun);
            return;
        }
        ClusterRecord before = parts.table().catalog().cluster();
        LocalGroup catalog = parts.table().catalogGroup();
        var _ = known(catalog, AdminRequest.members(changes), deadline, begun);
        catalog.handle().write(order, parts.config().calls().writeTimeout());
        try {
            change(AdminRequest.members(changes), deadline, begun);
        } catch (MembershipException e) {
            if (e.reason() != MembershipException.Reason.UNFINISHED) {
                Map<Long, Long> removed = new TreeMap<>(order.removed());
                removed.replaceAll((key, _) -> before.removed().getOrDefault(key, 0L));
                // A lost write only leaves the size lower, and a later removal of these nodes final.
                var _ = catalog.handle()
                        .writeAsync(
                                new GroupCatalog.Resize(before.size(), removed),
                                parts.config().calls().writeTimeout());
            }
            throw e;
        }
    }

    /** Returns the command that records some changes in the catalog, or null if they need none. */
    private GroupCatalog.@Nullable Resize resize(List<MemberChange> changes) {
        ClusterRecord cluster = parts.table().catalog().cluster();
        Membership members = parts.table().catalogGroup().status().membership();
        Set<Long> voters = members.members().stream()
                .filter(MemberAlignment::votes)
                .map(Membership.Member::key)
                .collect(Collectors.toCollection(TreeSet::new));
        Map<Long, Long> removed = new TreeMap<>();
        for (MemberChange change : changes) {
            long key = NodeKey.of(change.id());
            Membership.Member member = members.member(key);
            long logged = member == null ? 0 : MemberInfo.of(member).directoryId();
            switch (change.kind()) {
                case REMOVE -> {
                    voters.remove(key);
                    // A temporary member always returns.
                    if (!PermanentMembers.of(parts.config()).excludes(change.id())) {
                        removed.put(
                                key,
                                logged != 0
                                        ? logged
                                        : parts.context()
                                                .peerAdmission()
                                                .peerRegistry()
                                                .directoryId(key));
                    }
                }
                case ADD, ADD_LEARNER -> removed.put(key, 0L);
                case PROMOTE -> voters.add(key);
                case DEMOTE -> voters.remove(key);
            }
        }
        boolean removes = changes.stream().anyMatch(change -> change.kind() == MemberChange.Kind.REMOVE);
        int size = removes ? Math.clamp(voters.size(), ClusterRecord.SIZE_MIN, cluster.size()) : cluster.size();
        removed.entrySet()
                .removeIf(each -> each.getValue().equals(cluster.removed().getOrDefault(each.getKey(), 0L)));
        return hasLeft(parts.table().catalogGroup()) || (removed.isEmpty() && size == cluster.size())
                ? null
                : new GroupCatalog.Resize(size, removed);
    }

    /**
     * Returns the cluster's {@linkplain MemberInfo#backupId backup id}, and draws it at the first call. Returns 0 if
     * the leader does not store one in time.
     */
    long backupId() {
        List<LocalGroup> groups = parts.table().commonGroups();
        if (backupIdOf(groups) == 0 && !groups.isEmpty()) {
            AdminRequest draw =
                    AdminRequest.backups(parts.environment().random().nextLong() | 1);
            long deadline = deadline(parts.config().timing().electionTimeout().multipliedBy(2));
            try {
                repeatUntil(
                        parts.table().primary(),
                        draw,
                        seen -> MemberInfo.backupIdOf(seen.committed()) != 0,
                        deadline,
                        false);
            } catch (MusterException e) {
                LOG.log(
                        Level.INFO,
                        () -> "this backup gets no backup id, so no later backup deletes it: " + e.getMessage());
            }
        }
        return backupIdOf(groups);
    }

    /** Searches all groups, because a new build may declare another one first. */
    private static long backupIdOf(List<LocalGroup> groups) {
        return groups.stream()
                .mapToLong(group -> MemberInfo.backupIdOf(group.status().committed()))
                .filter(id -> id != 0)
                .findFirst()
                .orElse(0);
    }

    /** Removes a member that is stopping or silent, as long as {@code floor} voters remain. It may join again. */
    void removeForNow(List<String> ids, int floor, Duration timeout) {
        List<MemberChange> changes = ids.stream().map(MemberChange::remove).toList();
        check(changes);
        AdminRequest request = AdminRequest.members(changes).keeping(floor);
        if (floor == 0) {
            change(request, deadline(timeout), false);
            return;
        }
        // A group that lags may still count other machines that have gone, so it must follow the catalog as a whole.
        long deadline = deadline(timeout);
        ids.forEach(id -> keepRole(NodeKey.of(id), timeout));
        repeatUntil(parts.table().catalogGroup(), request, seen -> fulfilled(seen, changes), deadline, false);
        while (deadline - parts.environment().nanoTime() > 0) {
            List<LocalGroup> behind = parts.groups().values().stream()
                    .filter(group -> !group.driver().placement().placed()
                            && parts.table().hasMembers(group))
                    .filter(group -> !fulfilled(group.status(), changes))
                    .toList();
            if (behind.isEmpty()) {
                return;
            }
            behind.forEach(group -> askToFollow(group, deadline));
            parts.environment().park(this, PAUSE_NANOS);
        }
    }

    /** A member that an operator has made a learner would otherwise return as a voter. */
    private void keepRole(long key, Duration timeout) {
        LocalGroup catalog = parts.table().catalogGroup();
        Membership.Member member = catalog.status().membership().member(key);
        long directory = member == null || MemberAlignment.votes(member)
                ? 0
                : MemberInfo.of(member).directoryId();
        if (member != null
                && directory != parts.table().catalog().cluster().learners().getOrDefault(key, 0L)) {
            catalog.handle().write(new GroupCatalog.KeepRole(key, directory), timeout);
        }
    }

    /** Asks a group's leader for the catalog's removals. A leader that is among them does not learn of them. */
    private void askToFollow(LocalGroup group, long deadline) {
        Membership members = group.status().membership();
        List<MemberChange> removals =
                MemberAlignment.towards(
                                members, parts.table().catalogGroup().status().committed(), parts.context()::alive)
                        .stream()
                        .filter(change -> change.standing() == Standing.GONE)
                        .map(change ->
                                MemberChange.remove(MemberInfo.of(Objects.requireNonNull(members.member(change.key())))
                                        .id()))
                        .toList();
        if (!removals.isEmpty() && group.status().leader() != 0) {
            var _ = ask(
                    group,
                    AdminRequest.members(removals),
                    deadline - parts.environment().nanoTime());
        }
    }

    private void check(List<MemberChange> changes) {
        parts.requireMember();
        long distinct = changes.stream().map(MemberChange::id).distinct().count();
        if (distinct != changes.size()) {
            throw new MembershipException(MembershipException.Reason.IMPOSSIBLE, "a node is changed twice: " + changes);
        }
        changes.stream()
                .filter(change -> change.kind() == MemberChange.Kind.REMOVE)
                .forEach(change -> mover.checkRemovable(change.id()));
    }

    /**
     * Applies membership changes to all groups, one group after the other.
     *
     * <p>{@code begun} is true if an earlier step of the same API call has already changed the membership. In that case
     * a refusal is reported as an unfinished change, so that the caller does not assume that nothing has changed.
     */
    private void change(AdminRequest adminRequest, long deadline, boolean begun) {
        List<MemberChange> changes = adminRequest.changes();
        // The catalog comes first, because the other groups follow it. They complete a change that is interrupted.
        boolean earlier = begun;
        for (LocalGroup localGroup : parts.table().commonGroups()) {
            repeatUntil(localGroup, adminRequest, seen -> fulfilled(seen, changes), deadline, earlier);
            earlier = true;
        }
        for (LocalGroup localGroup : parts.groups().values()) {
            // Groups of which this node is not a member follow the catalog by themselves.
            if (parts.table().staticGroups().containsValue(localGroup) || hasLeft(localGroup)) {
                continue;
            }
            try {
                repeatUntil(localGroup, adminRequest, seen -> fulfilled(seen, changes), deadline, true);
            } catch (GroupException deleted) {
                LOG.log(Level.DEBUG, "the group was deleted during the change", deleted);
            }
        }
    }

    private long deadline(Duration timeout) {
        return parts.environment().nanoTime() + timeout.toNanos();
    }

    private static boolean fulfilled(Status seen, List<MemberChange> changes) {
        boolean settled = !seen.membership().electorate().joint() && seen.membershipIndex() <= seen.commit();
        return settled && changes.stream().allMatch(change -> fulfilled(seen.membership(), change));
    }

    private static boolean fulfilled(Membership group, MemberChange change) {
        Membership.Member member = group.member(NodeKey.of(change.id()));
        Standing standing = member == null ? Standing.GONE : member.standing();
        boolean found = member == null
                || change.address().isEmpty()
                || MemberInfo.of(member).address().equals(change.address());
        return found
                && switch (change.kind()) {
                    case ADD, ADD_LEARNER -> standing != Standing.GONE;
                    case PROMOTE -> standing == Standing.VOTER;
                    case DEMOTE -> standing == Standing.LEARNER;
                    case REMOVE -> standing == Standing.GONE;
                };
    }

    void replace(String old, String id, String address, Duration timeout) {
        parts.requireMember();
        if (old.equals(id)) {
            throw new MembershipException(MembershipException.Reason.IMPOSSIBLE, "'" + id + "' cannot replace itself");
        }
        long deadline = deadline(timeout);
        AutomaticRemoval.checkRemovable(parts, old);
        mover.checkRemovable(old);
        boolean needsAdding = parts.groups().values().stream()
                .anyMatch(localGroup -> !localGroup.driver().placement().placed()
                        && parts.table().hasMembers(localGroup)
                        && !votes(localGroup, id));
        if (needsAdding) {
            changeAsOperator(List.of(MemberChange.addLearner(id, address)), deadline, false);
        }
        changeAsOperator(List.of(MemberChange.promote(id), MemberChange.remove(old)), deadline, needsAdding);
    }

    private static boolean votes(LocalGroup localGroup, String id) {
        Membership.Member member =
                localGroup.driver().published().status().membership().member(NodeKey.of(id));
        return member != null && member.standing() == Standing.VOTER;
    }

    void transfer(String group, String id, Duration timeout) {
        long key = NodeKey.of(id);
        if (!localGroup(group).handle().isLocal()) {
            mover.transfer(localGroup(group), key, timeout);
            return;
        }
        repeatUntil(
                localGroup(group), AdminRequest.leader(key), seen -> seen.leader() == key, deadline(timeout), false);
    }

    void stepDown(String group, Duration timeout) {
        LocalGroup localGroup = localGroup(group);
        if (!localGroup.handle().isLocal()) {
            mover.transfer(localGroup, 0, timeout);
            return;
        }
        long present = localGroup.driver().published().status().leader();
        Predicate<Status> another = seen -> seen.leader() != 0 && seen.leader() != present;
        repeatUntil(localGroup, AdminRequest.leader(0), another, deadline(timeout), false);
    }

    private LocalGroup localGroup(String group) {
        parts.requireMember();
        return parts.table().require(group);
    }

    /**
     * Sends a request to the group's leader repeatedly, until the local status of the group satisfies {@code
     * fulfilled}.
     *
     * <p>The leader may still be processing an earlier, opposite membership change that this node has not seen. A
     * membership request is therefore sent at least once, even if the local status already shows the requested members.
     *
     * @param earlier true if other groups already began this change, so that a failure may leave it partly done
     */
    private void repeatUntil(
            LocalGroup localGroup,
            AdminRequest adminRequest,
            Predicate<Status> fulfilled,
            long deadline,
            boolean earlier) {
        MusterException refusal = null;
        boolean begun = earlier;
        boolean heard = adminRequest.changes().isEmpty();
        long askAt = parts.environment().nanoTime();
        long lastAt = deadline - Math.min(RETRY_MARGIN_NANOS, (deadline - askAt) / 4);
        long known = known(localGroup, adminRequest, deadline, begun);
        while (true) {
            boolean so = isFulfilled(localGroup, known, fulfilled);
            if (so && (heard || hasRemovedSelf(localGroup, adminRequest))) {
                return;
            }
            String name = localGroup.handle().name();
            if (!localGroup.equals(parts.groups().get(name))) {
                throw GroupLifetime.deleted(name, null);
            }
            long now = parts.environment().nanoTime();
            if (parts.isAbandoned(localGroup)) {
                throw unfinished(localGroup, refusal);
            }
            if (deadline - now <= 0) {
                throw refusal == null || begun || so ? unfinished(localGroup, refusal) : refusal;
            }
            if (askAt - now <= 0 && (refusal == null || lastAt - now > 0)) {
                Reply reply = ask(localGroup, adminRequest, deadline - now);
                refusal = reply.refusal();
                begun |= refusal == null;
                if (refusal != null && !refusal.retryable()) {
                    throw begun && !(refusal instanceof GroupException) ? unfinished(localGroup, refusal) : refusal;
                }
                long pause = reply.heard() && refusal == null
                        ? parts.config().timing().electionTimeout().toNanos()
                        : PAUSE_NANOS;
                askAt = parts.environment().nanoTime() + pause;
                if (reply.heard() && refusal == null && !heard) {
                    heard = true;
                    // Earlier changes are committed by now, but this node may not have applied them.
                    known = known(localGroup, adminRequest, deadline, true);
                    continue;
                }
            }
            if (Thread.currentThread().isInterrupted()) {
                throw begun
                        ? unfinished(localGroup, null)
                        : new CallInterruptedException("a change of members or leader", null);
            }
            parts.environment().park(this, POLL_NANOS);
        }
    }

    /**
     * Returns an index that covers all entries of a group that were committed before the call. Without it,
     * a stale local configuration could make the request look fulfilled.
     *
     * <p>The leader does not answer a node that has been removed from the group, so a removed node cannot catch up. On
     * a removed node, this method returns normally only if {@code adminRequest} asks for the removal of this node.
     *
     * @param begun whether the change may have begun; a failure is then reported with an unknown outcome
     */
    private long known(LocalGroup localGroup, AdminRequest adminRequest, long deadline, boolean begun) {
        long timeoutNanos = parts.config().timing().electionTimeout().toNanos();
        while (true) {
            long left = Math.max(0, deadline - parts.environment().nanoTime());
            try {
                Duration timeout = Duration.ofNanos(Math.min(left, timeoutNanos));
                if (runsApplication(localGroup)) {
                    return localGroup.handle().reads().commitIndex(timeout);
                }
                localGroup.handle().catchUp(timeout);
                return localGroup.state().applied();
            } catch (CallInterruptedException e) {
                throw begun ? unfinished(localGroup, null) : e;
            } catch (NoQuorumException | ReadTimeoutException e) {
                if (hasRemovedSelf(localGroup, adminRequest)) {
                    return localGroup.state().applied();
                }
                left = parts.isAbandoned(localGroup) ? 0 : left;
                if (begun && (left <= timeoutNanos || hasLeft(localGroup))) {
                    throw unfinished(localGroup, null);
                }
                if (hasLeft(localGroup)) {
                    throw new MembershipException(
                            MembershipException.Reason.IMPOSSIBLE,
                            "node '" + parts.config().node().id() + "' is no longer a member: call a member instead");
                }
                if (left <= timeoutNanos) {
                    throw e;
                }
            }
        }
    }

    private boolean hasLeft(LocalGroup localGroup) {
        Membership members = localGroup.driver().published().status().committed();
        return !members.members().isEmpty()
                && members.member(NodeKey.of(parts.config().node().id())) == null;
    }

    /** Returns whether the request removes this node and the removal is complete. */
    private boolean hasRemovedSelf(LocalGroup localGroup, AdminRequest adminRequest) {
        MemberChange own = MemberChange.remove(parts.config().node().id());
        return adminRequest.changes().contains(own) && hasLeft(localGroup);
    }

    /**
     * Returns whether a group runs application code. Its applier may then stall for a long time, so a membership change
     * must not wait for it.
     */
    private static boolean runsApplication(LocalGroup localGroup) {
        return !localGroup.handle().name().startsWith("muster-");
    }

    private static boolean isFulfilled(LocalGroup localGroup, long known, Predicate<Status> fulfilled) {
        Status seen = localGroup.status();
        return (runsApplication(localGroup) ? seen.commit() : seen.applied()) >= known && fulfilled.test(seen);
    }

    private static MembershipException unfinished(LocalGroup localGroup, @Nullable MusterException refusal) {
        return new MembershipException(
                MembershipException.Reason.UNFINISHED,
                "the change may have begun and has not completed; the members are "
                        + MemberInfo.names(
                                localGroup.driver().published().status().membership())
                        + "; repeat the call to complete it"
                        + (refusal == null ? "" : ". The last answer was: " + refusal.getMessage()));
    }

    private Reply ask(LocalGroup localGroup, AdminRequest adminRequest, long nanos) {
        CallFuture<Boolean> begun = new CallFuture<>(parts.environment());
        MembershipCoordinator.Answer answer = refusal -> {
            if (refusal == null) {
                begun.settle(true);
            } else {
                begun.settleFailure(refusal);
            }
        };
        if (parts.health().failure() != null
                || !parts.loop()
                        .offer(new LoopRequest.Run(() -> localGroup.driver().ask(adminRequest, answer)))) {
            return new Reply(true, parts.health().refusal(null));
        }
        try {
            long timeoutNanos = parts.config().timing().electionTimeout().toNanos();
            begun.get(Math.min(nanos, timeoutNanos), TimeUnit.NANOSECONDS);
            return new Reply(true, null);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof MembershipException lost
                    && lost.reason() == MembershipException.Reason.UNFINISHED) {
                return NO_REPLY;
            }
            return new Reply(
                    true,
                    e.getCause() instanceof MusterException refusal
                            ? refusal
                            : new NoQuorumException(String.valueOf(e.getCause()), Duration.ZERO, null));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return NO_REPLY;
        } catch (TimeoutException e) {
            return NO_REPLY;
        }
    }
}
