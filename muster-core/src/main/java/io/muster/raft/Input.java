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
     * A caller wants to read what was acknowledged before now.
     *
     * @param read id, never used again, not even for a retry (etcd issue 20418)
     * @param lease whether a lease of the leader is good enough; a leader that is asked here keeps one from now on
     */
    record ReadAsked(long read, boolean lease) implements Input {
        /** A read that needs a round. */
        public ReadAsked(long read) {
            this(read, false);
        }
    }

    /**
     * Somebody wants to change who the members are. Answered by {@link Effect.Began} or {@link Effect.RefuseRequest}.
     *
     * @param request id of the question
     * @param changes no node twice
     */
    record MembershipAsked(long request, List<Membership.Change> changes) implements Input {
        /** Copies the list. */
        public MembershipAsked {
            changes = List.copyOf(changes);
        }
    }

    /**
     * Somebody wants another leader. Answered by {@link Effect.Began} or {@link Effect.RefuseRequest}.
     *
     * @param request id of the question
     * @param target node key of the new leader, 0 for the one that is best prepared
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
     * A snapshot of this replica's state machine is durable, its name included.
     *
     * @param mark what it stands for; its last entry has been applied here
     * @param retain how many entries before its end stay in the log, for followers that are a little behind
     */
    record SnapshotTaken(SnapshotMark mark, long retain) implements Input {}

    /**
     * Answer to {@link Effect.FetchSnapshot}: a snapshot of another node is durable here, checked from end to end.
     *
     * @param mark what it stands for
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
     * Nothing has come from the node of a peer for {@link ElectionTiming#silentTicks}, whatever its connection looks
     * like, or it speaks. At first nobody does. A group without calls goes by this instead of heartbeats of its own,
     * and never rests if its driver tells nothing.
     *
     * @param peer node key
     * @param silent whether it is silent now
     */
    record PeerSilent(long peer, boolean silent) implements Input {}

    /**
     * This node had no turn for an election timeout: its process or its machine was stopped. Meanwhile the others may
     * have elected somebody, also in a group whose leader hears from nobody because nobody wants anything.
     *
     * @param since tick of the last turn before that
     */
    record StoodStill(long since) implements Input {}

    /**
     * Whether the newest configuration means another node by the id of this one: one that has lost its data, or was
     * removed and has come anew. It reads the log again from the start, and where it once had the only vote nobody else
     * could keep it from leading. At first it does not.
     *
     * @param now whether that is so now
     */
    record Disowned(boolean now) implements Input {}
}
