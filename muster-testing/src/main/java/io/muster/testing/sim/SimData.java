package io.muster.testing.sim;

import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.raft.Status;
import io.muster.testing.checker.Journal;
import java.util.List;
import java.util.stream.Stream;

/**
 * Wipes a node's data directory or rolls it back to an earlier state. It updates the checkers' journals too, so that
 * the deliberate loss is not reported as a violation.
 *
 * <p>The node must have connected to its peers in its last incarnation, or they cannot detect the loss.
 */
public final class SimData {
    /**
     * A copy of a data directory.
     *
     * @param image the files
     * @param journals for each group, the log and hard state that the invariant checkers expect the files to hold
     */
    public record Backup(SimDisk.Image image, List<Journal> journals) {}

    /**
     * The largest size, in bytes, of a member's metadata while it holds only the node id, as in the cluster's initial
     * configuration. Larger metadata shows that the cluster has since recorded the member's address and the unique id
     * of its data directory.
     */
    private static final int UNNAMED_BYTES_MAX = 12;

    private final SimNode node;
    private final List<SimReplica> replicas;

    SimData(SimNode node, List<SimReplica> replicas) {
        this.node = node;
        this.replicas = replicas;
    }

    /**
     * Returns whether this node could detect a wipe of {@code member}. Each data directory has a unique id, which a
     * wipe changes. This node must have the member's directory id in the committed, durable configuration of every Raft
     * group.
     */
    boolean canDetectWipe(SimNode member) {
        return all().allMatch(replica -> {
            Status status = replica.status();
            Membership.Member found = status.membership().member(member.key());
            return found != null
                    && found.about().size() > UNNAMED_BYTES_MAX
                    && found.about().equals(about(member))
                    && status.membershipIndex() <= status.commit()
                    && status.membershipIndex() <= status.durable();
        });
    }

    /**
     * Returns this node's replicas of all Raft groups that have not been deleted, whether declared at startup or
     * created at run time.
     */
    private Stream<SimReplica> all() {
        return ever().filter(replica -> !replica.group().isDeleted());
    }

    /** Returns all replicas, including those of deleted groups. */
    private Stream<SimReplica> ever() {
        return Stream.concat(replicas.stream(), node.world().createdReplicas(node.index()));
    }

    /**
     * Returns the metadata, such as the address, that this node stores for {@code member} in the configuration of the
     * first Raft group. Other groups may differ: a group keeps the old metadata of a wiped member until the member
     * rejoins that group.
     */
    private Payload about(SimNode member) {
        Membership.Member found = replicas.getFirst().status().membership().member(member.key());
        return found == null ? Payload.EMPTY : found.about();
    }

    /** Returns whether this node is a voter and holds all committed entries, in every group. */
    boolean isBack() {
        return node.running()
                && all().allMatch(replica -> {
                    Status status = replica.status();
                    Membership.Member self = status.membership().member(node.key());
                    return self != null
                            && self.about().equals(about(node))
                            && status.membership().electorate().contains(node.key())
                            && !status.membership().electorate().joint()
                            && status.membershipIndex() <= status.commit()
                            && status.durable()
                                    >= replica.group().committed().last().index();
                });
    }

    /** Erases everything in the node's data directory. The node must be stopped. */
    public void wipe() {
        node.disk().wipe();
        node.note("its data directory is wiped");
        // A restarted node may reopen a deleted group before it learns of the deletion.
        ever().forEach(replica ->
                replica.journal().become(new Journal(replica.group().committed())));
    }

    /**
     * Erases the node's data and configures the node to join the cluster as a new member. The node must be stopped and
     * already removed from the cluster.
     */
    public void renew() {
        wipe();
        node.world().joins(node);
    }

    /** Returns a copy of the node's data directory for a later {@code restore}. The node must be stopped. */
    public Backup backup() {
        return new Backup(
                node.disk().snapshot(),
                replicas.stream().map(replica -> replica.journal().copy()).toList());
    }

    /** Rolls the directory of a stopped node back to a backup. */
    public void restore(Backup backup) {
        node.disk().restore(backup.image);
        node.note("its data directory is rolled back");
        for (int i = 0; i < replicas.size(); i++) {
            replicas.get(i).journal().become(backup.journals.get(i));
        }
    }
}
