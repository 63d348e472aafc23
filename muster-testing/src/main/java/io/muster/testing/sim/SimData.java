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
     * @param journals what the checkers know to be in them, group by group
     */
    public record Backup(SimDisk.Image image, List<Journal> journals) {}

    /** All that founders say of each other is an id; address and data make it longer. */
    private static final int UNNAMED_BYTES_MAX = 12;

    private final SimNode node;
    private final List<SimReplica> replicas;

    SimData(SimNode node, List<SimReplica> replicas) {
        this.node = node;
        this.replicas = replicas;
    }

    /**
     * Whether the durable log of this node says, for every group, by which data a member is known.
     *
     * @param member another node or this one
     * @return true if this node notices when the member comes with other data
     */
    boolean names(SimNode member) {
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

    /** Of each group that lasts, also of those that the nodes have made. */
    private Stream<SimReplica> all() {
        return ever().filter(replica -> !replica.group().isDeleted());
    }

    /** Of each group that the directory may hold something of. */
    private Stream<SimReplica> ever() {
        return Stream.concat(replicas.stream(), node.world().createdReplicas(node.index()));
    }

    /** What the first group says of a member; one that has yet to take it in again says something else. */
    private Payload about(SimNode member) {
        Membership.Member found = replicas.getFirst().status().membership().member(member.key());
        return found == null ? Payload.EMPTY : found.about();
    }

    /** Whether this node votes, and holds all that is committed, in every group. */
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

    /** Empties the directory of a node that is down. */
    public void wipe() {
        node.disk().wipe();
        node.note("its data directory is wiped");
        // a node that starts again may meet a deleted group once more before it hears of its end
        ever().forEach(replica ->
                replica.journal().become(new Journal(replica.group().committed())));
    }

    /** Makes a new node of one that is down and was removed: it has nothing, and joins the others. */
    public void renew() {
        wipe();
        node.world().joins(node);
    }

    /**
     * Copies the directory of a node that is down.
     *
     * @return the copy
     */
    public Backup backup() {
        return new Backup(
                node.disk().snapshot(),
                replicas.stream().map(replica -> replica.journal().copy()).toList());
    }

    /**
     * Puts a copy back in the place of what a node that is down has written since.
     *
     * @param backup an earlier state
     */
    public void restore(Backup backup) {
        node.disk().restore(backup.image);
        node.note("its data directory is rolled back");
        for (int i = 0; i < replicas.size(); i++) {
            replicas.get(i).journal().become(backup.journals.get(i));
        }
    }
}
