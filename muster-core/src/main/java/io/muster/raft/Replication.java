package io.muster.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the leader's log to its followers: probes for the matching index, pipelines appends, and backtracks
 * quickly when logs diverge.
 */
final class Replication {
    /**
     * The maximum size of an append, in bytes, while the leader is still searching for the point where a follower's log
     * matches its own. It is small because the follower may reject such an append.
     */
    private static final int PROBE_BYTES = 16 << 10;

    private final ReplicaState state;
    private final List<FollowerProgress> peers = new ArrayList<>();
    private long request;

    Replication(ReplicaState state, long next) {
        this.state = state;
        follow(next);
    }

    /**
     * Starts replicating to each newly added member, with {@code next} as the first log index to send. Removed members
     * keep receiving entries until {@link #forget} is called, so that they learn of their removal.
     */
    void follow(long next) {
        for (Membership.Member member : state.members().members()) {
            if (member.key() != state.config.self() && peer(member.key()) == null) {
                peers.add(new FollowerProgress(member.key(), state.config.limits(), next, state.now()));
            }
        }
    }

    /**
     * Returns the index up to which the leader may compact its log. This is the requested index {@code base}, or less
     * if a responsive follower still needs the entries to catch up from a snapshot.
     */
    long compactionLimit(long base) {
        long least = base;
        for (FollowerProgress each : peers) {
            if (each.responds(state)) {
                least = Math.min(least, each.compactionLimit(base));
            }
        }
        return least;
    }

    /** Stops replicating to removed members. */
    void forget() {
        peers.removeIf(each -> state.members().member(each.peer) == null);
    }

    List<FollowerProgress> peers() {
        return peers;
    }

    @Nullable
    FollowerProgress peer(long key) {
        for (int i = 0; i < peers.size(); i++) {
            FollowerProgress each = peers.get(i);
            if (each.peer == key) {
                return each;
            }
        }
        return null;
    }

    void sendToAll() {
        for (FollowerProgress each : peers) {
            send(each);
        }
    }

    /** Sends the follower as many entries as its flow-control window allows. */
    void send(FollowerProgress to) {
        long last = state.log.lastIndex();
        int bytes = to.probing()
                ? Math.min(PROBE_BYTES, state.config.limits().appendBytes())
                : state.config.limits().appendBytes();
        while (to.maySend() && to.next() <= last && isReachable(to.peer)) {
            if (to.next() <= state.log.base().index()) {
                offer(to);
                return;
            }
            List<Entry> entries = state.log.slice(to.next(), last, bytes);
            if (entries.isEmpty()) {
                to.fetching = true;
                state.effects.add(new Effect.Fetch(to.peer, to.next(), last, bytes));
            } else {
                send(to, entries);
            }
        }
    }

    /**
     * Offers a snapshot to a follower that needs entries which the leader has already compacted. The offer may be lost,
     * so it is repeated after each heartbeat reply. A leader that is a witness sends no offer, because a witness has no
     * state machine and its snapshots hold no application data.
     */
    private void offer(FollowerProgress to) {
        to.probe(to.next());
        if (!state.config.witness()) {
            to.offered(state.snapshotIndex());
            state.effects.send(new Message.SnapshotOffer(
                    state.config.group(), state.config.self(), to.peer, state.term(), ++request, state.snapshot()));
        }
        to.sent(to.next() - 1, 0);
    }

    private void send(FollowerProgress to, List<Entry> entries) {
        sendAfter(to, entries.getFirst().index() - 1, entries);
        to.sent(entries.getLast().index(), Entry.bytes(entries));
    }

    private void sendAfter(FollowerProgress to, long prev, List<Entry> entries) {
        state.effects.send(new Message.Append(
                state.config.group(),
                state.config.self(),
                to.peer,
                state.term(),
                ++request,
                new EntryId(prev, state.log.termAt(prev)),
                state.commit(),
                entries));
    }

    /** Sends entries that were read back from storage, if the follower still needs them. */
    void fetched(FollowerProgress to, List<Entry> entries) {
        to.fetching = false;
        Entry first = entries.getFirst();
        Entry last = entries.getLast();
        boolean current = first.index() == to.next()
                && first.index() > state.log.base().index()
                && state.log.termAt(first.index()) == first.term()
                && state.log.termAt(last.index()) == last.term();
        if (current && to.maySend() && isReachable(to.peer)) {
            send(to, entries);
        }
        send(to);
    }

    void replied(FollowerProgress from, Message.AppendReply reply) {
        if (reply.accepted() && from.isOutdated(reply.request())) {
            return;
        }
        if (reply.accepted()) {
            from.matched(reply.match(), request);
        } else if (from.hasLost(reply.request(), reply.match())) {
            // The follower has lost acknowledged entries. A learner can simply catch up, but a voter must be
            // readmitted.
            from.lost(request);
            from.probe(state.log.lastAtOrBelow(reply.hint()).index() + 1);
            if (state.electorate().contains(from.peer)) {
                state.effects.add(new Effect.Distrust(from.peer, reply.match()));
            }
        } else if (from.rejectionCounts(reply.match())) {
            long agree = state.log.lastAtOrBelow(reply.hint()).index();
            from.probe(Math.min(agree + 1, reply.match()));
        }
        send(from);
    }

    /**
     * Restarts replication to a follower after its connection broke or was re-established, because appends in flight
     * may be lost. Replication normally resumes after the match index. If the follower has acknowledged nothing in this
     * term, the match index is 0. The next index is then left unchanged, so that the whole log is not sent again.
     */
    void restart(FollowerProgress peer) {
        peer.probe(peer.match() == 0 ? peer.next() : peer.match() + 1);
    }

    /**
     * Handles a follower's heartbeat reply. If the reply shows that entries were lost in transit, sends them again. If
     * their acknowledgement is overdue, asks for it again.
     */
    void heartbeatReplied(FollowerProgress from, Message.HeartbeatReply reply) {
        if (from.probing()) {
            from.retryProbe();
            if (from.next() > state.log.lastIndex()) {
                // There is no entry to probe with, but a restarted follower must still learn the commit index.
                askAgain(from, state.log.lastIndex());
            }
        } else if (reply.verified() < reply.sent() && reply.sent() < from.next()) {
            from.probe(Math.min(from.next(), reply.verified() + 1));
        } else if (from.stalledSinceBeat() && reply.sent() > from.match() && reply.sent() < from.next()) {
            askAgain(from, reply.sent());
        }
        send(from);
    }

    /**
     * Sends an empty append to ask whether the follower's log matches up to index {@code wanted}. The append bypasses
     * the limit on unacknowledged messages. Otherwise a lost acknowledgement could block replication forever.
     *
     * <p>If the leader has compacted the entry at {@code wanted}, it asks about the last compacted entry instead. A
     * follower that lacks that entry is later offered a snapshot.
     */
    private void askAgain(FollowerProgress from, long wanted) {
        long index = Math.max(wanted, state.log.base().index());
        if (isReachable(from.peer)) {
            sendAfter(from, index, List.of());
        }
    }

    /**
     * Returns the highest log index that a majority of the voters has stored durably. The leader counts only for the
     * entries that are durable on its own disk.
     */
    long durableOnMajority() {
        return reached(state.durability.durableIndex(), FollowerProgress::match);
    }

    /**
     * Marks the followers whose counter has reached a value that a majority has just reached.
     */
    void markPrompt(ToLongFunction<FollowerProgress> counter, long value) {
        for (int i = 0; i < peers.size(); i++) {
            peers.get(i).prompt = counter.applyAsLong(peers.get(i)) >= value;
        }
    }

    /** Returns the highest heartbeat round that a majority of the voters has answered. */
    long confirmedRound() {
        return reached(Long.MAX_VALUE, each -> each.ackedRound);
    }

    /**
     * Returns when the leader last had contact with a quorum: the highest tick such that a majority of the voters has
     * been heard from at or after it.
     */
    long quorumContact() {
        return reached(state.now(), each -> each.contact);
    }

    /**
     * Returns the highest value of a counter, such as the match index, that a majority of the voters has reached.
     * {@code valueOf} gives each follower's value. {@code own} is the leader's value, which counts only if the leader
     * is a voter.
     */
    private long reached(long own, ToLongFunction<FollowerProgress> valueOf) {
        return state.electorate()
                .reached(voter ->
                        voter == state.config.self() ? own : valueOf.applyAsLong(Objects.requireNonNull(peer(voter))));
    }

    /** Returns true unless the connection to the member with the given node key is known to be broken. */
    boolean isReachable(long member) {
        return state.unreachable.isEmpty() || !state.unreachable.contains(member);
    }
}
