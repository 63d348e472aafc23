package io.muster.node.loop;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.duty.ConfinedTo;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Effect;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.wire.Call;
import java.lang.System.Logger.Level;
import java.util.Arrays;

/**
 * Records how far the leaders of a group have sent the log to each member. A member cannot have answered a write that
 * it was never sent.
 *
 * <p>A leader records only what it sends in its own term. If the next term has another leader and some sent entries are
 * still unapplied, the old leader sends its records to the new one. That message is a reply with {@link #TOKEN}. It
 * holds the last and the first term covered, followed by pairs of a member's key and an index.
 */
@ConfinedTo("loop")
final class SentEntries {
    static final long TOKEN = Long.MIN_VALUE + 4;

    private final GroupContext group;
    private final boolean enabled;
    private final long silenceMax;

    // The range of terms that {@code sent} covers. This node led {@code lastTerm}, unless that is 0.
    private long firstTerm;
    private long lastTerm;
    // Pairs of a member's key and the last index sent to it. An array avoids boxing for each message.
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
            // Drops entries for a silent peer, whose connection may have outlived it. Recording them would make a dead
            // member appear to have received them.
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

    /**
     * Returns whether it is certain that a member has never had a write: no leader up to the current term has sent the
     * write to the member, and the member has not sent it as leader.
     */
    boolean isUninformed(long member, EntryId write, long currentTerm) {
        int slot = slotOf(member);
        return enabled && lastTerm == currentTerm && firstTerm <= write.term() && sent[slot] < write.index();
    }

    /** Starts new records if this node has become leader, or sends its records to the leader of the next term. */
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

    /** Merges the records that the previous leader has sent into those of this node. */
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
