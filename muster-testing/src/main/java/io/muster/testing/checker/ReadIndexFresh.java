package io.muster.testing.checker;

import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.Role;
import io.muster.raft.quorum.Electorate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks RD2: the quorum round that confirms a read starts after the read arrived, and a read id is never reused, even
 * on retry. The read index must also cover everything that any node knew to be committed when the read was requested.
 *
 * <p>A round counts when a majority of the voters has actually received a heartbeat that this leader sent, in its term,
 * after the read arrived. Heartbeat replies are not considered.
 */
final class ReadIndexFresh extends Checker {
    /** A pending read index request. */
    private static final class ReadRequest {
        private final long committed;
        private final boolean byLease;
        // The leader's term when the read reached the leader. The field begun holds the last heartbeat round
        // sent by then. Only a later round can confirm the read.
        private long term;
        private long begun;
        private @Nullable Electorate electorate;

        ReadRequest(long committed, boolean byLease) {
            this.committed = committed;
            this.byLease = byLease;
        }

        void arrives(long newTerm, long rounds, Electorate inForce) {
            if (newTerm != term) {
                term = newTerm;
                begun = rounds;
                electorate = inForce;
            }
        }
    }

    /**
     * The heartbeat rounds that a node sent in its latest term as leader, and the newest round that each peer received.
     */
    private static final class Rounds {
        private long term;
        private long left;
        // The keys of the peers that have received a heartbeat. The parallel array heard holds the newest round
        // that each peer received. Arrays are used because a map would box the values.
        private long[] listeners = new long[4];
        private long[] heard = new long[4];
        private int count;

        void leaves(Message.Heartbeat beat) {
            if (beat.term() != term) {
                term = beat.term();
                left = 0;
                count = 0;
            }
            left = Math.max(left, beat.round());
        }

        void hears(long listener, long round) {
            int place = 0;
            while (place < count && listeners[place] != listener) {
                place++;
            }
            if (place == count) {
                if (count == heard.length) {
                    listeners = Arrays.copyOf(listeners, 2 * count);
                    heard = Arrays.copyOf(heard, 2 * count);
                }
                listeners[count] = listener;
                heard[count++] = 0;
            }
            heard[place] = Math.max(heard[place], round);
        }

        boolean heardLater(long listener, long round) {
            for (int place = 0; place < count; place++) {
                if (listeners[place] == listener) {
                    return heard[place] > round;
                }
            }
            return false;
        }

        long leftIn(long of) {
            return of == term ? left : 0;
        }
    }

    private final CommittedLog committed;
    private final Map<Long, ReadRequest> requests = new HashMap<>();
    private final Map<Long, Rounds> leaders = new HashMap<>();

    ReadIndexFresh(CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    public String id() {
        return "RD2";
    }

    private Rounds of(NodeView leader) {
        return leaders.computeIfAbsent(leader.key(), _ -> new Rounds());
    }

    @Override
    @Only(Input.ReadAsked.class)
    public void stepping(NodeView node, Input input) {
        if (!(input instanceof Input.ReadAsked asked)) {
            return;
        }
        ReadRequest request = new ReadRequest(committed.log().last(), asked.lease());
        if (requests.putIfAbsent(asked.read(), request) != null) {
            throw new InvariantViolation(id(), node.name() + " reuses read id " + asked.read());
        }
        if (node.status().role() == Role.LEADER) {
            arrives(node, asked.read());
        }
    }

    private void arrives(NodeView leader, long read) {
        long term = leader.status().term();
        request(leader, read)
                .arrives(
                        term,
                        of(leader).leftIn(term),
                        leader.status().membership().electorate());
    }

    private ReadRequest request(NodeView node, long read) {
        ReadRequest request = requests.get(read);
        if (request == null) {
            throw new InvariantViolation(id(), node.name() + " received read " + read + ", which no node requested");
        }
        return request;
    }

    @Override
    @Only({Message.Heartbeat.class, Message.ReadIndex.class})
    public void receiving(NodeView node, Message message) {
        if (message instanceof Message.Heartbeat beat) {
            Rounds rounds = leaders.get(beat.from());
            if (rounds != null
                    && rounds.term == beat.term()
                    && beat.term() >= node.status().term()) {
                rounds.hears(node.key(), beat.round());
            }
        } else if (message instanceof Message.ReadIndex read && node.status().role() == Role.LEADER) {
            arrives(node, read.read());
        }
    }

    @Override
    @Only({Message.Heartbeat.class, Message.ReadIndexReply.class})
    public void sending(NodeView node, Message message) {
        if (message instanceof Message.Heartbeat beat) {
            of(node).leaves(beat);
        } else if (message instanceof Message.ReadIndexReply reply && reply.granted()) {
            confirmed(node, reply.read(), reply.term());
        }
    }

    @Override
    public void answering(NodeView node, long read, long index) {
        ReadRequest request = request(node, read);
        if (node.status().role() == Role.LEADER) {
            confirmed(node, read, node.status().term());
        }
        if (index < request.committed) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " got index " + index + " for read " + read + ", but " + request.committed
                            + " was committed before it was requested");
        }
    }

    private void confirmed(NodeView leader, long read, long term) {
        ReadRequest request = request(leader, read);
        if (request.byLease) {
            // RD4 checks whether a lease read is allowed. Its index is still checked.
            return;
        }
        Rounds rounds = of(leader);
        Electorate electorate = leader.status().membership().electorate();
        LongPredicate heard =
                voter -> voter == leader.key() || (rounds.term == term && rounds.heardLater(voter, request.begun));
        // A quorum of the voters at the time of the request also suffices: a leader elected by newer voters came later.
        boolean fresh =
                electorate.decidedBy(heard) || (request.electorate != null && request.electorate.decidedBy(heard));
        if (request.term != term || !fresh) {
            throw new InvariantViolation(
                    id(),
                    leader.name() + " confirms read " + read + " in term " + term + ", but it arrived in term "
                            + request.term + " after round " + request.begun + ", and no majority of " + electorate
                            + " has received a later one");
        }
    }
}
