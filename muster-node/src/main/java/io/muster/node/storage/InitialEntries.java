package io.muster.node.storage;

import io.muster.log.LogStore;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Entry;
import io.muster.raft.HardState;
import io.muster.raft.Membership;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Write;
import io.muster.snapshot.SnapshotStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the first configuration entry of static groups that are new to this node.
 *
 * <p>All initial members write the same entry without communication.
 *
 * @param groups ids of the groups of the application
 * @param placed the ids of the groups that are replicated on selected nodes only, whose members therefore differ from
 *     the cluster's
 */
record InitialEntries(LogStore log, SnapshotStore snapshots, Collection<Integer> groups, Set<Integer> placed) {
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
     * Creates and syncs the Raft log of each group that is new to this node, or returns under a retired name.
     *
     * <p>The first entry lists the group's voters. They are copied from an existing group if possible, and otherwise
     * from {@code initialVoters}. Without either, the log stays empty until the leader sends that entry.
     *
     * @param initialVoters null if this node is not an initial voter
     * @param arrives true if this node is still joining the cluster; the voters of existing groups may then be outdated
     *     and are not copied
     * @param self the key of this node. The first entry lists no learner, so a learner must ask to join the group
     */
    void write(@Nullable InitialVoters initialVoters, boolean arrives, long self) {
        Membership known = arrives ? null : present();
        Membership.Member own = known == null ? null : known.member(self);
        boolean learns = own != null && own.standing() == Membership.Standing.LEARNER;
        InitialVoters voters = known == null ? initialVoters : learns ? null : InitialVoters.of(known);
        List<Write> batch = new ArrayList<>();
        Set<Integer> here = log.groups();
        long added = Generation.addedTerm(log);
        for (int group : groups) {
            Restored found = log.restored(group);
            if (here.contains(group) && !Generation.isRetired(found)) {
                continue;
            }
            if (voters == null) {
                batch.add(new Write.SaveHardState(group, 1, found.hardState()));
            } else {
                batch.add(new Write.Append(group, 1, List.of(voters.first())));
                long term = here.contains(group) ? found.hardState().term() : added;
                batch.add(new Write.SaveHardState(group, 2, new HardState(term, 0, 1)));
            }
        }
        log.write(batch);
        log.force();
    }

    private @Nullable Membership present() {
        for (int group : common().toList()) {
            Membership members = newest(restored(group));
            if (members != null) {
                return members;
            }
        }
        return null;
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
