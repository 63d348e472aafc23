package io.muster.node.peer;

import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeEnvironment;
import io.muster.transport.DisconnectReason;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that decides whether this node may take part in elections with its data directory.
 *
 * <pre>
 * TRUSTED     -- a member reports a different or rolled-back directory --&gt; QUARANTINED
 * QUARANTINED -- a committed configuration names this directory        --&gt; TRUSTED
 * TRUSTED     -- a peer reports that the cluster was given up          --&gt; ABANDONED
 * ABANDONED   -- no such report for ten seconds                        --&gt; TRUSTED
 * </pre>
 *
 * <p>Quarantine is durable. Only a leader ends it, so a node must not enter it on the word of a peer whose log is older
 * than its own: the next leader may need its vote.
 */
@ConfinedTo("loop")
public final class LocalIdentity {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /** Whether the cluster accepts this node's data directory. Only a trusted node votes or campaigns. */
    public enum State {
        /** No member has rejected this node's data directory. */
        TRUSTED,
        /**
         * This node has lost data: its data directory is new or an old copy, and so is not the one that its peers
         * recorded. The node does not vote until a committed configuration lists the current directory.
         */
        QUARANTINED,
        /**
         * A peer has reported that an operator replaced this node's cluster with a new cluster through a forced
         * recovery. This node does not vote while such reports arrive. If the new cluster is stopped, the reports end
         * and this node becomes {@link #TRUSTED} again.
         */
        ABANDONED
    }

    private final String id;
    private final long self;
    private final NodeMetadataWriter metadata;
    private final NodeEnvironment environment;
    private volatile @Nullable String rejection;
    private long rejectedAt;
    private volatile boolean abandoned;
    // Whether this process has given the data directory a new id, after a peer reported that the directory is an old
    // copy. A process replaces the id at most once.
    private boolean renewed;
    private boolean unannounced;
    private long version;

    LocalIdentity(String id, NodeMetadataWriter metadata, NodeEnvironment environment) {
        this.id = id;
        this.self = NodeKey.of(id);
        this.metadata = metadata;
        this.environment = environment;
    }

    /**
     * Returns whether peers currently trust this node's data directory, as one of the {@link State} values.
     * Thread-safe.
     */
    public State state() {
        if (metadata.current().quarantined()) {
            return State.QUARANTINED;
        }
        return abandoned ? State.ABANDONED : State.TRUSTED;
    }

    public boolean mayVote() {
        return state() == State.TRUSTED;
    }

    public boolean isQuarantined() {
        return state() == State.QUARANTINED;
    }

    void onClusterGivenUp(String text) {
        rejected(DisconnectReason.GIVEN_UP.label() + " " + text);
        abandoned = true;
    }

    /**
     * Handles a peer's report that this node's data directory id has changed, which means that this node has lost its
     * data. This node stops voting until the leader adds it to the cluster again. The report is ignored if the peer's
     * log is outdated. {@code peer} is 0 if the sender is unknown.
     */
    void onOtherDirectory(String text, long peer, LoggedMembership logs) {
        NodeMetadata own = metadata.current();
        // Ignores a report from a removed member, whose log is stale.
        if (peer != 0 && logs.hasLeft(peer, self, own)) {
            return;
        }
        // Ignores the report, because the peer has not yet seen the entry that admitted this directory. After a restart
        // this node may not know that the entry is committed, and a promotion that needs its vote may be under way.
        if (!own.quarantined()
                && !logs.confirmsDirectory(self, own.directoryId())
                && logs.admittedAsLearner(self, own.directoryId())) {
            return;
        }
        quarantine(text);
    }

    /**
     * Handles a peer's report that this node runs on an old copy of its data directory. This node stops voting until
     * the leader adds it to the cluster again. The peer has itself seen a newer state of the directory, so the report
     * is believed even if the peer's log is outdated.
     */
    void onRollback(String text) {
        if (renewed) {
            quarantine(text);
            return;
        }
        // Gives the directory a new id. Under the old id, no member could tell this copy from the lost directory.
        renewed = true;
        rejected(NodeCodes.AWAITING_READMISSION + " " + text);
        NodeMetadata before = metadata.current();
        metadata.change(before.renewed(environment.random().nextLong() | 1));
        entered(text, before);
    }

    /**
     * Handles the discovery that this node has deleted the log of a group which goes on. A directory that is
     * quarantined, or that this process has renewed, keeps its id, because the replica has acknowledged nothing under
     * that id.
     */
    public void onLogDeleted(String text) {
        if (!renewed && !isQuarantined()) {
            onRollback(text);
        }
    }

    /** Returns whether the current state will outlast a crash. */
    public boolean isDurable() {
        return metadata.isDurable();
    }

    private void quarantine(String text) {
        // Sets the reason first, so that no other thread sees the quarantine without it.
        rejected(NodeCodes.AWAITING_READMISSION + " " + text);
        NodeMetadata before = metadata.current();
        if (!before.quarantined() && metadata.isPersistent()) {
            metadata.change(before.inQuarantine());
        }
        entered(text, before);
    }

    private void entered(String text, NodeMetadata before) {
        version++;
        if (!before.quarantined()) {
            unannounced |= state() == State.QUARANTINED;
            LOG.log(Level.WARNING, () -> NodeCodes.AWAITING_READMISSION + " " + text);
        }
    }

    private void rejected(String reason) {
        rejection = reason;
        rejectedAt = environment.nanoTime();
    }

    /**
     * Lets this node vote again after a data loss, once the committed configurations list the id of its current data
     * directory. Also forgets a peer's rejection of this node after ten seconds, unless this node is still waiting to
     * rejoin.
     */
    void tick(long now, LoggedMembership logs) {
        NodeMetadata own = metadata.current();
        if (own.quarantined() && logs.confirmsDirectory(self, own.directoryId())) {
            metadata.change(own.readmitted(logs.membershipVersion(self)));
            version++;
            unannounced = true;
            rejection = null;
            LOG.log(Level.INFO, () -> "node " + id + " was readmitted");
        }
        if (rejection != null && now - rejectedAt > JoinRequests.TTL_NANOS) {
            abandoned = false;
            rejection = own.quarantined() ? rejection : null;
        }
    }

    /**
     * Returns whether this node must now tell its peers that it has lost or regained the right to vote. Returns true
     * only once per change. Peers rely on the announcement that this node may vote again, so that announcement waits
     * until the change is on disk.
     */
    public boolean takeAnnouncement() {
        boolean due = unannounced && (state() == State.QUARANTINED || metadata.isDurable());
        unannounced &= !due;
        return due;
    }

    /**
     * Returns an error code and a message that explain why peers reject this node, or null if no peer does.
     * Thread-safe.
     */
    public @Nullable String rejectionReason() {
        String last = rejection;
        return last != null || state() != State.QUARANTINED
                ? last
                : NodeCodes.AWAITING_READMISSION
                        + " this node has lost data that other members recorded; it cannot vote or lead until the"
                        + " leader readmits it";
    }

    /** Returns a counter that increases whenever the result of {@link #state()} changes. */
    long version() {
        return version;
    }
}
