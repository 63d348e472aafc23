package io.muster.node.catalog;

import io.muster.config.PermanentMembers;
import io.muster.duty.ConfinedTo;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.ClusterRecord;
import io.muster.node.groups.GroupCatalog;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.StaticGroup;
import io.muster.node.membership.MemberAlignment;
import io.muster.node.peer.CatalogView;
import io.muster.node.peer.MemberInfo;
import io.muster.node.storage.Generation;
import io.muster.node.storage.GroupIds;
import io.muster.node.threads.SystemThreads;
import io.muster.raft.Membership;
import io.muster.raft.Status;
import io.muster.raft.quorum.VoterSet;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The decisions of the catalog's leader, each from one round of reports: to adopt the cluster, to begin and retire
 * groups, and to raise the size.
 *
 * <p>A group begins once every voter that the leader reaches has it. Otherwise a rollback, or the loss of one new
 * machine, could take its quorum. Likewise, a group is retired once all those voters list it, and so none runs it.
 */
@ConfinedTo("loop")
final class CatalogLeader {
    /** A bound on the bytes of one group in a command, without its members. */
    private static final int GROUP_BYTES = 256;

    private static final int DIRECTORY_BYTES = 18;

    private final NodeComponents parts;
    private final LocalGroup catalog;
    private final Map<Integer, String> names = new TreeMap<>();
    private CompletableFuture<?> writing = CompletableFuture.completedFuture(true);

    /** Creates the decisions. {@code stored} has the names of stored groups that the build lacks, by id. */
    CatalogLeader(NodeComponents parts, Map<Integer, String> stored) {
        this.parts = parts;
        this.catalog = parts.table().catalogGroup();
        names.putAll(stored);
        Stream.concat(parts.table().staticGroups().keySet().stream(), parts.config().storage().retired().stream())
                .forEach(name -> names.put(GroupIds.idOf(name), name));
    }

    /** Returns whether this node leads the catalog, and no change of it is under way. */
    boolean mayDecide() {
        Status seen = catalog.status();
        return catalog.driver().published().leadingTerm() > 0
                && writing.isDone()
                && seen.membershipIndex() <= seen.commit()
                && !seen.membership().electorate().joint();
    }

    /** Returns whether the size of the cluster might have to rise. */
    boolean hasSurplus() {
        return voters().size() > cluster().size()
                && parts.config().membership().autopilot().minVoters() == 0
                && PermanentMembers.of(parts.config()).ids().isEmpty();
    }

    /** Returns whether a learner that this node reaches is to become a voter. */
    boolean hasWaitingLearner() {
        return catalog.status().membership().members().stream()
                .anyMatch(member -> member.standing() == Membership.Standing.LEARNER
                        && MemberAlignment.votes(member)
                        && parts.context().alive(member.key()));
    }

    /**
     * Returns the {@link CatalogView.Votes#candidates}. A new member whose build lacks a group is never ready, so it
     * only fills a vacancy, such as its own after a loss of data.
     */
    Map<Long, Boolean> candidates(Map<Long, MemberReport> reports) {
        Map<Long, Boolean> candidates = new TreeMap<>();
        int vacancies = parts.clusterSize() - voters().size();
        for (Membership.Member member : catalog.status().membership().members()) {
            MemberReport report = reports.get(member.key());
            if (report != null
                    && member.standing() == Membership.Standing.LEARNER
                    && MemberAlignment.votes(member)
                    && (!report.joining() || hasAllGroups(report) || vacancies-- > 0)) {
                candidates.put(member.key(), report.joining());
            }
        }
        return candidates;
    }

    private boolean hasAllGroups(MemberReport report) {
        return cluster().groups().values().stream()
                .allMatch(group -> group.state() != StaticGroup.State.ACTIVE
                        || report.groups().contains(group.id())
                        || report.retired().contains(group.id()));
    }

    /** Records the groups that exist, and the size. {@code reports} has those of all members. */
    void adopt(Map<Long, MemberReport> reports) {
        PermanentMembers permanent = PermanentMembers.of(parts.config());
        long voters =
                voterDetails().filter(voter -> !permanent.excludes(voter.id())).count();
        // A recovered cluster has one voter at first, and discovery lists none of the others.
        int expected = voters == 1 && parts.config().peers().discovered()
                ? parts.config().peers().bootstrapExpect()
                : 0;
        int size = Math.max(ClusterRecord.SIZE_MIN, Math.max((int) voters, expected));
        List<StaticGroup> groups = new Adoption(reports, voters()).groups(names);
        int last = Math.max(0, groups.size() - groupsPerCommand(0));
        write(groups.subList(0, last), 0, some -> new GroupCatalog.Adopt(some, 0));
        write(new GroupCatalog.Adopt(List.copyOf(groups.subList(last, groups.size())), size));
    }

    /** Begins and retires groups, and raises the size, as far as the reports of the reached voters allow. */
    void decide(Map<Long, MemberReport> reports) {
        List<Long> reached =
                voters().keys().stream().filter(parts.context()::alive).toList();
        if (reached.size() < voters().majority() || !reports.keySet().containsAll(reached)) {
            return;
        }
        List<MemberReport> ofVoters =
                reached.stream().map(reports::get).map(Objects::requireNonNull).toList();
        retire(ofVoters, new Adoption(reports, voters()));
        begin(ofVoters, reports);
        if (hasSurplus() && reached.size() == voters().size() && listEachOther(ofVoters)) {
            write(new GroupCatalog.Resize(voters().size(), Map.of()));
        }
    }

    private void retire(List<MemberReport> ofVoters, Adoption stored) {
        List<StaticGroup> retired = cluster().groups().values().stream()
                .filter(group -> group.exists()
                        && ofVoters.stream().allMatch(voter -> voter.retired().contains(group.id())))
                .map(group -> StaticGroup.retired(
                        group.id(),
                        names.getOrDefault(group.id(), ""),
                        Math.max(Generation.successorTerm(group.term()), stored.successorTerm(group.id()))))
                .toList();
        write(retired, 0, GroupCatalog.Retire::new);
    }

    private void begin(List<MemberReport> ofVoters, Map<Long, MemberReport> reports) {
        Membership present = catalog.status().membership();
        if (CatalogBirth.withDirectories(present, reports).size()
                < present.members().size()) {
            return;
        }
        Map<Long, Long> directories = new TreeMap<>();
        present.members().stream()
                .filter(member -> MemberInfo.of(member).directoryId() == 0 && reports.containsKey(member.key()))
                .forEach(member -> directories.put(
                        member.key(),
                        Objects.requireNonNull(reports.get(member.key())).directoryId()));
        long added = Generation.addedTerm(catalog.status().term());
        List<StaticGroup> begun = new ArrayList<>();
        names.forEach((id, name) -> {
            StaticGroup before = cluster().groups().get(id);
            if (id != GroupIds.CATALOG
                    && (before == null || !before.exists())
                    && ofVoters.stream().allMatch(voter -> voter.groups().contains(id))) {
                long term = before == null ? added : Math.max(added, before.term());
                begun.add(new StaticGroup(id, name, term, StaticGroup.State.ACTIVE, new byte[0]));
            }
        });
        write(begun, DIRECTORY_BYTES * directories.size(), some -> new GroupCatalog.Begin(some, directories));
    }

    /** Returns whether each voter lists all voters. That does not count while an operator is removing one. */
    private boolean listEachOther(List<MemberReport> ofVoters) {
        return voterDetails()
                .allMatch(voter -> !parts.context()
                                .peerAdmission()
                                .catalog()
                                .wasRemoved(NodeKey.of(voter.id()), voter.directoryId())
                        && ofVoters.stream()
                                .allMatch(report -> report.peers().contains(voter.id())
                                        || report.peers().contains(voter.address())));
    }

    private int groupsPerCommand(int memberBytes) {
        return Math.max(1, parts.config().limits().commandSize() / (GROUP_BYTES + memberBytes));
    }

    private void write(
            List<StaticGroup> groups, int memberBytes, Function<List<StaticGroup>, GroupCatalog.Order> order) {
        groups.stream()
                .gather(Gatherers.windowFixed(groupsPerCommand(memberBytes)))
                .map(order)
                .forEach(this::write);
    }

    /** Writes a command once the earlier ones of this round have succeeded. The next round repeats what has failed. */
    private void write(GroupCatalog.Order order) {
        Duration timeout = parts.config().timing().electionTimeout();
        writing = writing.thenCompose(
                _ -> SystemThreads.asSystem(() -> catalog.handle().writeAsync(order, timeout)));
    }

    /** Starts a round of decisions, which does not depend on the writes of the last. */
    void beginRound() {
        writing = CompletableFuture.completedFuture(true);
    }

    private ClusterRecord cluster() {
        return parts.table().catalog().cluster();
    }

    private VoterSet voters() {
        return catalog.status().membership().electorate().voters();
    }

    private Stream<MemberInfo> voterDetails() {
        return catalog.status().membership().members().stream()
                .filter(MemberAlignment::votes)
                .map(MemberInfo::of);
    }
}
