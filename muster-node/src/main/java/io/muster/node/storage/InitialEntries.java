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
 * @param log open and read
 * @param snapshots of the same node
 * @param groups ids of the groups of the application
 * @param placed those of them that may live on some nodes only, and so say nothing about the members of the cluster
 */
record InitialEntries(LogStore log, SnapshotStore snapshots, Collection<Integer> groups, Set<Integer> placed) {
    InitialEntries(LogStore log, SnapshotStore snapshots, Collection<Integer> groups) {
        this(log, snapshots, groups, Set.of());
    }

    private Stream<Integer> common() {
        return groups.stream().filter(group -> !placed.contains(group));
    }

    /**
     * Whether every group that is here already names a node by these data, in a configuration that is committed for all
     * that is durable here.
     */
    boolean name(long key, long data) {
        Set<Integer> known = log.groups();
        return common().anyMatch(known::contains)
                && common().filter(known::contains).allMatch(group -> {
                    Membership members = committed(restored(group));
                    Membership.Member member = members == null ? null : members.member(key);
                    return member != null && MemberInfo.of(member).data() == data;
                });
    }

    /** By which data a node is known that has the only vote; empty if it has not, or is not known by any. */
    Optional<Long> dataOfOnlyVoter(long key) {
        return common().map(group -> newest(restored(group)))
                .filter(members -> members != null && members.electorate().isOnly(key))
                .map(members -> MemberInfo.of(Objects.requireNonNull(members.member(key)))
                        .data())
                .filter(data -> data != 0)
                .findFirst();
    }

    /**
     * Writes the first entry of the new groups, durably: that of the founders, or one with the members that the other
     * groups have now. A node that knows of no members, or perhaps only of those of long ago, notes which groups it
     * waits for: what they begin with is long decided elsewhere.
     *
     * @param initialVoters of the cluster, null if this node is none
     * @param arrives whether the members that it knows of may be those of long ago
     */
    void write(@Nullable InitialVoters initialVoters, boolean arrives) {
        InitialVoters known = arrives ? null : present();
        InitialVoters voters = known == null ? initialVoters : known;
        List<Write> unit = new ArrayList<>();
        Set<Integer> here = log.groups();
        for (int group : groups) {
            if (here.contains(group)) {
                continue;
            }
            if (voters == null) {
                unit.add(new Write.SaveHardState(group, 1, HardState.INITIAL));
            } else {
                unit.add(new Write.Append(group, 1, List.of(voters.first())));
                unit.add(new Write.SaveHardState(group, 2, new HardState(1, 0, 1)));
            }
        }
        log.write(unit);
        log.force();
    }

    private @Nullable InitialVoters present() {
        for (int group : common().toList()) {
            Membership members = newest(restored(group));
            if (members != null) {
                return InitialVoters.of(members);
            }
        }
        return null;
    }

    private Restored restored(int group) {
        // the log may have let go of the configuration with the entries before a snapshot
        List<SnapshotMark> marks = snapshots.marks(group);
        return log.restored(group).with(marks.isEmpty() ? null : marks.getFirst());
    }

    private static @Nullable Membership newest(Restored found) {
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
