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
    /** A probe carries few bytes: it may be thrown away. */
    private static final int PROBE_BYTES = 16 << 10;

    private final ReplicaState state;
    private final List<Progress> peers = new ArrayList<>();
    private long request;

    Replication(ReplicaState state, long next) {
        this.state = state;
        follow(next);
    }

    /**
     * The members have changed: newcomers get the log from an index on. Those who are no members any more get it until
     * {@link #forget}, so that they learn of it.
     */
    void follow(long next) {
        for (Membership.Member member : state.members().members()) {
            if (member.key() != state.config.self() && peer(member.key()) == null) {
                peers.add(new Progress(member.key(), state.config.limits(), next, state.now()));
            }
        }
    }

    /** Where the log may begin after a snapshot, for the sake of those who are in contact and catch up. */
    long keeps(long base) {
        long least = base;
        for (Progress each : peers) {
            if (each.contact + state.config.timing().electionTicks() > state.now()) {
                least = Math.min(least, each.keeps(base));
            }
        }
        return least;
    }

    /** Lets go of those who are no members any more. */
    void forget() {
        peers.removeIf(each -> state.members().member(each.peer) == null);
    }

    List<Progress> peers() {
        return peers;
    }

    @Nullable
    Progress peer(long key) {
        for (int i = 0; i < peers.size(); i++) {
            Progress each = peers.get(i);
            if (each.peer == key) {
                return each;
            }
        }
        return null;
    }

    void sendToAll() {
        for (Progress each : peers) {
            send(each);
        }
    }

    /** Sends what the window allows. */
    void send(Progress to) {
        long last = state.log.lastIndex();
        int bytes = to.probing()
                ? Math.min(PROBE_BYTES, state.config.limits().appendBytes())
                : state.config.limits().appendBytes();
        while (to.maySend() && to.next() <= last && reaches(to.peer)) {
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
     * What this follower needs is compacted. Asked again with each heartbeat that comes back, like any probe. The
     * snapshots of a witness hold no state: it has nothing to offer, and waits for somebody who has.
     */
    private void offer(Progress to) {
        to.probe(to.next());
        if (!state.config.witness()) {
            to.offered(state.snapshotIndex());
            state.effects.send(new Message.SnapshotOffer(
                    state.config.group(), state.config.self(), to.peer, state.term(), ++request, state.snapshot()));
        }
        to.sent(to.next() - 1, 0);
    }

    private void send(Progress to, List<Entry> entries) {
        long prev = entries.getFirst().index() - 1;
        state.effects.send(new Message.Append(
                state.config.group(),
                state.config.self(),
                to.peer,
                state.term(),
                ++request,
                new EntryId(prev, state.log.termAt(prev)),
                state.commit(),
                entries));
        to.sent(entries.getLast().index(), Entry.bytes(entries));
    }

    /** Old entries have been read; they are sent only if they are still what this follower needs. */
    void fetched(Progress to, List<Entry> entries) {
        to.fetching = false;
        Entry first = entries.getFirst();
        Entry last = entries.getLast();
        boolean current = first.index() == to.next()
                && first.index() > state.log.base().index()
                && state.log.termAt(first.index()) == first.term()
                && state.log.termAt(last.index()) == last.term();
        if (current && to.maySend() && reaches(to.peer)) {
            send(to, entries);
        }
        send(to);
    }

    void replied(Progress from, Message.AppendReply reply) {
        if (reply.accepted() && from.isOutdated(reply.request())) {
            return;
        }
        if (reply.accepted()) {
            from.matched(reply.match(), request);
        } else if (from.hasLost(reply.request(), reply.match())) {
            // only a disk that has lost what it had confirmed does that; a learner may begin anew, a voter may not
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
     * The connection broke or was made: what was in flight is lost. A follower that never matched in this term is asked
     * at the same place again, since going back to the start of the log would send all of it.
     */
    void restart(Progress peer) {
        peer.probe(peer.match() == 0 ? peer.next() : peer.match() + 1);
    }

    /** A heartbeat came back; it tells whether something before it was lost on the way. */
    void beaten(Progress from, Message.HeartbeatReply reply) {
        if (from.probing()) {
            from.retryProbe();
            if (from.next() > state.log.lastIndex()) {
                // nothing to probe with: a follower that was restarted would never learn what is committed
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
     * An append without entries, outside of the window: asks whether the logs agree up to an index. For when everything
     * arrived there, but no acknowledgement came back since the heartbeat before: it may be lost, and a full window
     * would then wait for it for ever. The log may begin behind that index by now; who lacks its base says so, and is
     * offered a snapshot.
     */
    private void askAgain(Progress from, long wanted) {
        long index = Math.max(wanted, state.log.base().index());
        if (reaches(from.peer)) {
            state.effects.send(new Message.Append(
                    state.config.group(),
                    state.config.self(),
                    from.peer,
                    state.term(),
                    ++request,
                    new EntryId(index, state.log.termAt(index)),
                    state.commit(),
                    List.of()));
        }
    }

    /** Highest index that a majority of the voters holds durably, this leader counted with its own durable index. */
    long durableOnMajority() {
        return reached(state.durability.durableIndex(), Progress::match);
    }

    /** Highest confirmation round that a majority has answered; the leader itself always has. */
    long confirmedRound() {
        return reached(Long.MAX_VALUE, each -> each.ackedRound);
    }

    /** Tick at which a majority, this leader included, was last heard together. */
    long quorumContact() {
        return reached(state.now(), each -> each.contact);
    }

    /** What a majority has reached; only voters count, this leader too only if it is one. */
    private long reached(long own, ToLongFunction<Progress> valueOf) {
        return state.electorate()
                .reached(voter ->
                        voter == state.config.self() ? own : valueOf.applyAsLong(Objects.requireNonNull(peer(voter))));
    }

    /** Whether a member can be reached, as far as is known. */
    boolean reaches(long member) {
        return state.unreachable.isEmpty() || !state.unreachable.contains(member);
    }
}
