package io.muster.raft;

import java.util.List;

/** An event that the driver passes to a replica. */
public sealed interface Input {
    /**
     * Advances the replica's clock. All deadlines of the core are in ticks.
     *
     * @param now the current tick, which never decreases
     */
    record Tick(long now) implements Input {}

    /** Delivers a message whose sender the transport has verified. */
    record Received(Message message) implements Input {}

    /** Requests that one or more entries be appended, in list order. */
    record Proposed(List<Proposal> proposals) implements Input {
        public Proposed {
            proposals = List.copyOf(proposals);
        }
    }

    /**
     * Requests a linearizable read.
     *
     * @param read the id of the read, which is never reused, not even for a retry (etcd issue 20418)
     * @param lease whether the read may be served from a lease; if so, the leader starts to maintain one
     */
    record ReadAsked(long read, boolean lease) implements Input {}

    /**
     * Requests a membership change. Answered by {@link Effect.Began} or {@link Effect.RefuseRequest}.
     *
     * @param request id of the request
     * @param changes at most one change per node
     */
    record MembershipAsked(long request, List<Membership.Change> changes) implements Input {
        public MembershipAsked {
            changes = List.copyOf(changes);
        }
    }

    /**
     * Requests a leadership transfer. Answered by {@link Effect.Began} or {@link Effect.RefuseRequest}.
     *
     * @param request id of the request
     * @param target node key of the new leader, or 0 for the most up-to-date voter
     */
    record TransferAsked(long request, long target) implements Input {}

    /**
     * Reports that all {@link Write} effects up to the sequence number are durable. Reports may be late, merged or out
     * of order, but never early.
     */
    record Persisted(long sequence) implements Input {}

    /**
     * Delivers the entries requested by {@link Effect.Fetch}.
     *
     * @param reader copied from the request
     * @param entries consecutive entries from the requested index: as many as fit the byte limit, but at least one
     */
    record Fetched(long reader, List<Entry> entries) implements Input {
        public Fetched {
            entries = List.copyOf(entries);
        }
    }

    /** Reports that the state machine has applied all entries up to the index. */
    record Applied(long index) implements Input {}

    /**
     * Reports that a local snapshot is durable, including its directory entry.
     *
     * @param mark identifies the snapshot; its last entry has been applied locally
     * @param retain how many entries before its end stay in the log, for followers that are a little behind
     */
    record SnapshotTaken(SnapshotMark mark, long retain) implements Input {}

    /** Reports that the snapshot requested by {@link Effect.FetchSnapshot} is verified and locally durable. */
    record SnapshotFetched(SnapshotMark mark) implements Input {}

    /**
     * Reports that the connection to a peer broke. If the peer was the leader, the replica campaigns without waiting
     * for the election timeout. The pre-vote makes a false alarm harmless.
     */
    record PeerUnreachable(long peer) implements Input {}

    /** Reports that a connection to a peer was established. */
    record PeerReachable(long peer) implements Input {}

    /**
     * Reports that a peer has sent nothing for {@link ElectionTiming#silentTicks}, or has started to send again. An
     * idle group suspends its heartbeats and relies on this input to detect failed nodes. Every peer counts as silent
     * until reported otherwise, so a group that never receives this input never suspends its heartbeats.
     *
     * @param peer node key
     * @param silent whether it is silent now
     */
    record PeerSilent(long peer, boolean silent) implements Input {}

    /**
     * Reports that this node's process or machine was paused for at least an election timeout. The other nodes may have
     * elected a new leader during the pause. A leader normally notices this from missing heartbeat replies, but the
     * leader of an idle group sends no heartbeats and needs this input.
     *
     * @param since tick of the last loop iteration before the pause
     */
    record StoodStill(long since) implements Input {}

    /**
     * Reports that a node, which may be this one, is about to pause its process. Until the given tick, its silence
     * neither starts an election nor makes a leader step down. Leases end as always. A broken connection ends the
     * announcement, and a later announcement replaces it.
     *
     * @param node node key
     * @param until the tick by which the node has been heard again
     */
    record PauseAnnounced(long node, long until) implements Input {}

    /**
     * Reports whether the group's newest configuration lists this node with a data directory other than its current
     * one. This happens when the node has lost its data, or was removed and has rejoined. The initial value is false.
     *
     * <p>Such a node must not start elections. It receives the log from the beginning, so it could otherwise elect
     * itself under an old configuration in which it was the only voter.
     *
     * @param now true if the configuration lists this node with a different data directory, false if that is no longer
     *     so
     */
    record Disowned(boolean now) implements Input {}
}
