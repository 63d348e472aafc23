package io.muster.node.storage;

import io.muster.log.LogStore;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Membership;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Write;
import io.muster.snapshot.SnapshotStore;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the first entries of a new cluster, and reads the stored configurations.
 *
 * @param groups ids of the static groups
 * @param placed the ids of the groups that are replicated on selected nodes only, whose members therefore differ from
 *     the cluster's
 */
public record InitialEntries(LogStore log, SnapshotStore snapshots, Collection<Integer> groups, Set<Integer> placed) {
    InitialEntries(LogStore log, SnapshotStore snapshots, Collection<Integer> groups) {
        this(log, snapshots, groups, Set.of());
    }

    private Stream<Integer> common() {
        return groups.stream().filter(group -> !placed.contains(group));
    }

    /**
     * Returns whether the stored, committed configurations all list the node {@code key} with the data directory id
     * {@code data}. Only groups that are replicated on every member count. Returns false if the log holds no such
     * group.
     */
    boolean confirmsDirectory(long key, long data) {
        Set<Integer> known = log.groups();
        known.removeIf(group -> Generation.isRetired(log.restored(group)));
        return common().anyMatch(known::contains)
                && common().filter(known::contains).allMatch(group -> {
                    Membership members = committed(restored(group));
                    Membership.Member member = members == null ? null : members.member(key);
                    return member != null && MemberInfo.of(member).directoryId() == data;
                });
    }

    /**
     * Recovers this node's data directory id from the stored Raft configurations, after the metadata file was lost.
     * Returns empty unless some group lists the node {@code key} as its only voter and records the id. A sole voter
     * must keep its id, because there is no other voter to approve a new one.
     */
    Optional<Long> dataOfOnlyVoter(long key) {
        return common().map(group -> newest(restored(group)))
                .filter(members -> members != null && members.electorate().isOnly(key))
                .map(members -> MemberInfo.of(Objects.requireNonNull(members.member(key)))
                        .directoryId())
                .filter(data -> data != 0)
                .findFirst();
    }

    /**
     * Fills an empty log. All initial voters write the same entries without communication. Any other node only shows by
     * a record that it uses this log.
     */
    void write(NodeStorage.Origin origin) {
        InitialVoters voters = origin.initialVoters();
        if (voters != null) {
            log.write(groups.stream()
                    .filter(origin.founded()::test)
                    .flatMap(group -> firstWrites(group, voters.first()).stream())
                    .toList());
        } else if (log.groups().isEmpty()) {
            log.write(List.of(new Write.SaveHardState(GroupIds.CATALOG, 1, HardState.INITIAL)));
        }
        log.force();
    }

    /**
     * Gives a catalog to data without one if this build runs none of its groups, so that no group could agree on it.
     *
     * @throws io.muster.DeploymentRejectedException if the cluster has other members, which would have to agree
     */
    void foundCatalogIfNoGroupRuns(long self) {
        Restored catalog = log.restored(GroupIds.CATALOG);
        List<Integer> led = log.groups().stream()
                .filter(id -> id > 0
                        && Generation.isEstablished(log.restored(id).terms().lastIndex()))
                .toList();
        if (catalog.terms().lastIndex() > 0 || led.isEmpty() || common().anyMatch(led::contains)) {
            return;
        }
        Restored unused = restored(led.getFirst());
        Membership members = Objects.requireNonNull(newest(unused));
        if (members.members().size() > 1 || !members.electorate().isOnly(self)) {
            throw NodeStorage.rejected("muster.data.dir: this build has none of the groups in this data, which an"
                    + " earlier version of Muster has written. Keep one of them until all nodes run this version,"
                    + " and remove it in the next deployment");
        }
        long term = Math.max(
                Generation.addedTerm(unused.hardState().term()),
                catalog.hardState().term());
        log.write(firstWrites(GroupIds.CATALOG, new Entry(1, term, EntryKind.CONFIG, members.encode())));
        log.force();
    }

    /** Returns the writes that store the first entry of a group, which is committed from the start. */
    public static List<Write> firstWrites(int group, Entry first) {
        return List.of(
                new Write.Append(group, 1, List.of(first)),
                new Write.SaveHardState(group, 2, new HardState(first.term(), 0, 1)));
    }

    /** Returns the ids of the nodes other than {@code self} that the newest configurations list. */
    SortedSet<String> otherMembers(String self) {
        return groups.stream()
                .flatMap(group -> Stream.ofNullable(newest(restored(group))))
                .flatMap(members -> members.members().stream())
                .map(member -> MemberInfo.of(member).id())
                .filter(id -> !id.equals(self))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Restored restored(int group) {
        // After compaction only the snapshot may hold the configuration.
        List<SnapshotMark> marks = snapshots.marks(group);
        return log.restored(group).with(marks.isEmpty() ? null : marks.getFirst());
    }

    static @Nullable Membership newest(Restored found) {
        List<Entry> configs = found.configs();
        return configs.isEmpty()
                ? committed(found)
                : Membership.decode(configs.getLast().payload());
    }

    private static @Nullable Membership committed(Restored found) {
        SnapshotMark snapshot = found.snapshot();
        long covered = snapshot == null ? 0 : snapshot.last().index();
        Membership newest = snapshot == null ? null : Membership.decode(snapshot.members());
        for (Entry config : found.configs()) {
            if (config.index() > covered && config.index() <= found.hardState().commit()) {
                newest = Membership.decode(config.payload());
            }
        }
        return newest;
    }
}
