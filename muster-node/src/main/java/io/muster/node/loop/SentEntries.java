package io.muster.node.loop;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.duty.ConfinedTo;
import io.muster.node.env.NodeLogger;
import io.muster.raft.Effect;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.wire.Call;
import java.lang.System.Logger.Level;
import java.util.Arrays;

/**
 * How far the leaders of a group have sent the log to each member. A member cannot have answered a write that it was
 * never sent.
 *
 * <p>A leader knows its own term. If the next leader follows at once, and entries are still to be applied, it passes
 * on what it knows. That message is a reply with {@link #TOKEN}: the last and the first term that it covers, and pairs
 * of a member's key and an index.
 */
@ConfinedTo("loop")
final class SentEntries {
    static final long TOKEN = Long.MIN_VALUE + 4;

    private final GroupContext group;
    private final boolean enabled;
    private final long silenceMax;

    // The terms that the table covers. This node has led the last, unless that is 0.
    private long firstTerm;
    private long lastTerm;
    // Pairs of a member's key and the last index sent to it. Every message passes here, so nothing is boxed.
    private long[] sent = {};

    SentEntries(GroupContext group) {
        this.group = group;
        this.enabled = group.state().gate() != null;
        this.silenceMax = group.node().config().timing().electionTimeout().toNanos();
    }

    /** Records the entries in a message. Returns false if the message must be dropped. */
    boolean record(Message message) {
        if (enabled
                && message instanceof Message.Append append
                && !append.entries().isEmpty()) {
            // A connection can outlast its peer. Entries sent into it would make a dead member look informed.
            if (group.node().silenceNanos(append.to())
                    >= silenceMax + group.node().toleranceNanos()) {
                return false;
            }
            enter(append.term());
            raise(append.to(), append.entries().getLast().index());
            raise(append.from(), append.entries().getLast().index());
        }
        return true;
    }

    private void enter(long term) {
        if (term > lastTerm) {
            firstTerm = term;
            lastTerm = term;
            sent = new long[0];
        }
    }

    private void raise(long member, long index) {
        int slot = slotOf(member);
        sent[slot] = Math.max(sent[slot], index);
    }

    private int slotOf(long member) {
        for (int i = 0; i < sent.length; i += 2) {
            if (sent[i] == member) {
                return i + 1;
            }
        }
        sent = Arrays.copyOf(sent, sent.length + 2);
        sent[sent.length - 2] = member;
        return sent.length - 1;
    }

    /** Returns whether no leader up to the current term has sent a write to a member, or from it. */
    boolean isUninformed(long member, EntryId write, long currentTerm) {
        int slot = slotOf(member);
        return enabled && lastTerm == currentTerm && firstTerm <= write.term() && sent[slot] < write.index();
    }

    /** Follows the changes of the leader. */
    void onAnnounce(Effect.Announce next) {
        if (enabled && next.leader() == group.node().self()) {
            enter(next.term());
        } else if (next.leader() != 0 && next.term() == lastTerm + 1 && awaitsApply()) {
            Packer out = new Packer();
            out.integer(lastTerm);
            out.integer(firstTerm);
            Arrays.stream(sent).forEach(out::integer);
            group.node()
                    .send(
                            next.leader(),
                            new Call.Reply(group.id(), TOKEN, Call.Reply.APPLIED, 0, Payload.wrap(out.toByteArray())));
        }
    }

    private boolean awaitsApply() {
        for (int i = 0; i < sent.length; i += 2) {
            if (sent[i + 1] > group.state().applied()) {
                return true;
            }
        }
        return false;
    }

    /** Adds what the previous leader knows. */
    void onHandedOver(Payload message) {
        try {
            Unpacker in = new Unpacker(message.toArray());
            if (lastTerm != 0 && in.integer() == firstTerm - 1) {
                long first = in.integer();
                while (in.remaining() > 0 && sent.length < 4 * Membership.MEMBERS_MAX) {
                    raise(in.integer(), in.integer());
                }
                firstTerm = in.remaining() == 0 ? first : firstTerm;
            }
        } catch (MalformedValueException e) {
            System.getLogger(NodeLogger.NAME).log(Level.DEBUG, "ignored an unreadable list of sent entries", e);
        }
    }
}
