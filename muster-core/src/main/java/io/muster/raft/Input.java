package io.muster.raft;

import java.util.List;

/** An event that the driver passes to a replica. */
public sealed interface Input {
    /**
     * Time has passed. All deadlines of the core are in ticks.
     *
     * @param now number of the current tick, never falling
     */
    record Tick(long now) implements Input {}

    /**
     * A message arrived from a checked connection.
     *
     * @param message addressed to this replica
     */
    record Received(Message message) implements Input {}

    /**
     * Callers want entries appended, in this order.
     *
     * @param proposals at least one
     */
    record Proposed(List<Proposal> proposals) implements Input {
        /** Copies the list. */
        public Proposed {
            proposals = List.copyOf(proposals);
        }
    }

    /**
     * A caller requests a linearizable read.
     *
     * @param read id, never used again, not even for a retry (etcd issue 20418)
     * @param lease whether the read may be served from a lease; if so, the leader starts to maintain one
     */
    record ReadAsked(long read, boolean lease) implements Input {
        /** Creates a read that requires a confirmation round. */
        public ReadAsked(long read) {
            this(read, false);
        }
    }

    /**
     * Requests a membership change. Answered by {@link Effect.Began} or {@link Effect.RefuseRequest}.
     *
     * @param request id of the request
     * @param changes at most one change per node
     */
    record MembershipAsked(long request, List<Membership.Change> changes) implements Input {
        /** Copies the list. */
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
     * All {@link Write} effects with a sequence up to this one are on stable storage. May arrive late, merged or out of
     * order; never early.
     *
     * @param sequence highest durable write
     */
    record Persisted(long sequence) implements Input {}

    /**
     * Answer to {@link Effect.Fetch}.
     *
     * @param reader copied from the request
     * @param entries consecutive from the requested index, as many as fit, at least one
     */
    record Fetched(long reader, List<Entry> entries) implements Input {
        /** Copies the list. */
        public Fetched {
            entries = List.copyOf(entries);
        }
    }

    /**
     * The state machine has applied everything up to here.
     *
     * @param index last applied index
     */
    record Applied(long index) implements Input {}

    /**
     * A local snapshot is durable, including its directory entry.
     *
     * @param mark identifies the snapshot; its last entry has been applied locally
     * @param retain how many entries before its end stay in the log, for followers that are a little behind
     */
    record SnapshotTaken(SnapshotMark mark, long retain) implements Input {}

    /**
     * Answer to {@link Effect.FetchSnapshot}: a snapshot of another node is durable here, checked from end to end.
     *
     * @param mark identifies the snapshot
     */
    record SnapshotFetched(SnapshotMark mark) implements Input {}

    /**
     * The connection to a peer broke. If that peer led, this is evidence: an election is prepared at once instead of
     * waiting for the timeout, and pre-vote keeps a false alarm harmless.
     *
     * @param peer node key
     */
    record PeerUnreachable(long peer) implements Input {}

    /**
     * A connection to a peer was made.
     *
     * @param peer node key
     */
    record PeerReachable(long peer) implements Input {}

    /**
     * Reports that a peer's node has sent nothing for {@link ElectionTiming#silentTicks}, or is sending again. All
     * peers are initially silent. A quiescent group relies on this input instead of heartbeats, and a group never
     * quiesces without it.
     *
     * @param peer node key
     * @param silent whether it is silent now
     */
    record PeerSilent(long peer, boolean silent) implements Input {}

    /**
     * Reports that this node's process or machine was paused for an election timeout. Another leader may have been
     * elected meanwhile, which a quiescent leader would not otherwise notice.
     *
     * @param since tick of the last loop iteration before the pause
     */
    record StoodStill(long since) implements Input {}

    /**
     * Reports whether this node's id in the newest configuration refers to a different data directory, because the node
     * lost its data or was removed and has rejoined. Such a node replays the log from the start and must not elect
     * itself under an old configuration in which it was the only voter. Initially false.
     *
     * @param now whether the id currently refers to a different data directory
     */
    record Disowned(boolean now) implements Input {}
}
