package io.muster.raft;

import java.util.List;

/**
 * An action that a replica requests from its driver. The driver starts effects in list order. It need not finish one
 * before starting the next, because {@code Effects} already holds back those that must wait for storage.
 */
public sealed interface Effect
        permits Write,
                Effect.Send,
                Effect.Apply,
                Effect.Fetch,
                Effect.FetchSnapshot,
                Effect.Restore,
                Effect.Accepted,
                Effect.RefuseProposal,
                Effect.AnswerRead,
                Effect.RefuseRead,
                Effect.Began,
                Effect.RefuseRequest,
                Effect.Distrust,
                Effect.Announce,
                Effect.Halt {
    /**
     * Passes a message to the transport now. The message may be lost, duplicated or delayed.
     *
     * @param message the message to send
     */
    record Send(Message message) implements Effect {}

    /**
     * Asks the code that runs the replica to apply committed, locally durable entries to the state machine. That code
     * applies them in order and then reports {@link Input.Applied}.
     *
     * @param entries consecutive entries; each index is delivered exactly once between two restarts
     */
    record Apply(List<Entry> entries) implements Effect {
        /** Makes an immutable copy of {@code entries}. */
        public Apply {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Asks the code that runs the replica to read old log entries from storage and deliver them as {@link
     * Input.Fetched}. The replica itself keeps only the newest entries in memory.
     *
     * @param reader the node key of the follower that needs the entries, or 0 for the local state machine
     * @param from first index
     * @param to last index, inclusive
     * @param maxBytes stop after this many bytes, but return at least one entry
     */
    record Fetch(long reader, long from, long to, long maxBytes) implements Effect {}

    /**
     * Asks the code that runs the replica to download a snapshot from another node. That code verifies the snapshot,
     * makes it durable and then reports {@link Input.SnapshotFetched}. The replica repeats the request until then, and
     * a repeat does not restart a download in progress.
     *
     * @param from the key of the node that offered the snapshot
     * @param mark last entry and membership of the snapshot
     */
    record FetchSnapshot(long from, SnapshotMark mark) implements Effect {}

    /**
     * Asks the code that runs the replica to load a downloaded snapshot into the state machine, once all earlier
     * entries have been applied. That code then reports {@link Input.Applied} with the last entry of the snapshot.
     *
     * @param mark last entry and membership of the snapshot
     */
    record Restore(SnapshotMark mark) implements Effect {}

    /**
     * Reports that the leader has appended a proposal to its log. The entry may still be lost, so the outcome is
     * unknown until an entry with this index and term is applied.
     *
     * @param token the number that identifies the proposal
     * @param id position and term of the entry
     */
    record Accepted(long token, EntryId id) implements Effect {}

    /**
     * Reports that a proposal was not appended and never will be.
     *
     * @param token the number that identifies the proposal
     * @param refusal the reason
     */
    record RefuseProposal(long token, Refusal refusal) implements Effect {}

    /**
     * Reports that a read may run once the given index is applied locally.
     *
     * @param read id of the read
     * @param index read index
     */
    record AnswerRead(long read, long index) implements Effect {}

    /**
     * Reports that a read cannot be confirmed now. The caller may retry with a new id.
     *
     * @param read id of the read
     * @param refusal the reason
     */
    record RefuseRead(long read, Refusal refusal) implements Effect {}

    /**
     * Reports that a requested membership change or leadership transfer has started. {@link Status} shows whether it
     * completes.
     *
     * @param request id of the request
     */
    record Began(long request) implements Effect {}

    /**
     * Reports that a requested membership change or leadership transfer has not started and will not start.
     *
     * @param request id of the request
     * @param refusal the reason
     */
    record RefuseRequest(long request, Refusal refusal) implements Effect {}

    /**
     * Reports that a voter has lost log entries that it had acknowledged. The voter may also have forgotten whom it
     * voted for. The code that runs this replica must therefore discard the voter's votes and acknowledgements until
     * the voter has been added to the group again.
     *
     * @param peer node key
     * @param index index of an entry that the voter acknowledged and no longer holds
     */
    record Distrust(long peer, long index) implements Effect {}

    /**
     * Reports a change of role, term or leader.
     *
     * @param role new role
     * @param term current term
     * @param leader node key of the leader, 0 if unknown
     */
    record Announce(Role role, long term, long leader) implements Effect {}

    /**
     * Reports that an invariant is violated and the replica has stopped. The code that runs the replica must discard
     * all other effects that the same input produced.
     *
     * @param reason the invariant and the conflicting values
     */
    record Halt(String reason) implements Effect {}
}
