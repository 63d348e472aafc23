package io.muster.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * The ordered output of a replica. A message that depends on stable storage is held here until the corresponding write
 * is reported durable. Each replica uses one instance for its whole lifetime.
 *
 * <p>The rule is enforced in this one class because a vote or acknowledgement sent before its fsync can lose data.
 */
public final class Effects {
    /**
     * The maximum number of messages that wait for a write to become durable. It bounds memory use while a disk hangs.
     * Beyond it the oldest message is dropped, which Raft tolerates.
     */
    private static final int HELD_MAX = 1 << 14;

    private record Held(Message message, long sequence) {}

    private List<Effect> out = new ArrayList<>();
    private final Deque<Held> held = new ArrayDeque<>();
    private long issued;
    private long persisted;

    /**
     * Creates an empty buffer for the actions that a replica requests, such as sending messages and writing to storage.
     */
    public Effects() {}

    /** Removes and returns the effects added since the last call, in order. */
    public List<Effect> take() {
        if (out.isEmpty()) {
            return List.of();
        }
        List<Effect> taken = out;
        out = new ArrayList<>();
        return taken;
    }

    /** Returns the number of effects added since the last {@link #take}. */
    public int waiting() {
        return out.size();
    }

    /**
     * Returns the effects that the replica has added after a given point, without removing them. Invariant checkers use
     * this to inspect the output of one step.
     *
     * @param before an earlier result of {@link #waiting}
     * @return a view that is valid until the next step; if the replica has halted, it holds only the {@code Halt}
     *     effect
     */
    public List<Effect> since(int before) {
        boolean halted = !out.isEmpty() && out.get(0) instanceof Effect.Halt;
        return out.subList(halted ? 0 : before, out.size());
    }

    /** Returns the number of messages that are held back until a write becomes durable. */
    int held() {
        return held.size();
    }

    /** Returns the sequence number of the last storage write that the replica has requested, durable or not. */
    long issued() {
        return issued;
    }

    /** Returns the sequence number of the newest storage write that is known to be durable. */
    long persisted() {
        return persisted;
    }

    /** Returns the sequence number that the replica's next storage write will have. */
    long nextSequence() {
        return issued + 1;
    }

    void add(Effect effect) {
        if (effect instanceof Write write) {
            Invariant.check(
                    write.sequence() == issued + 1,
                    "S10",
                    () -> "write " + write.sequence() + " issued after write " + issued);
            issued = write.sequence();
        }
        out.add(effect);
    }

    /** Sends a message that does not depend on any pending write. */
    void send(Message message) {
        out.add(new Effect.Send(message));
    }

    /** Sends a message as soon as all storage writes up to the given sequence number are durable. */
    void sendWhenDurable(Message message, long sequence) {
        if (sequence <= persisted) {
            send(message);
        } else {
            if (held.size() == HELD_MAX) {
                held.removeFirst();
            }
            held.addLast(new Held(message, sequence));
        }
    }

    /**
     * Records that the storage writes up to {@code sequence} are durable, and sends the messages that were waiting for
     * those writes. If several successful append replies were waiting, only the newest is sent, because it also
     * acknowledges all earlier entries. A follower thus sends one acknowledgement per fsync.
     */
    void persisted(long sequence, long durableIndex) {
        if (sequence <= persisted) {
            return;
        }
        Invariant.check(
                sequence <= issued,
                "S23",
                () -> "write " + sequence + " reported durable, but only " + issued + " writes were issued");
        persisted = sequence;
        Message ack = null;
        for (Iterator<Held> it = held.iterator(); it.hasNext(); ) {
            Held next = it.next();
            if (next.sequence > persisted) {
                continue;
            }
            it.remove();
            if (next.message instanceof Message.AppendReply reply && reply.accepted()) {
                Invariant.check(
                        reply.match() <= durableIndex,
                        "S10",
                        () -> "acknowledgement of index " + reply.match() + ", but the log is durable only up to "
                                + durableIndex);
                ack = reply;
            } else {
                send(next.message);
            }
        }
        if (ack != null) {
            send(ack);
        }
    }

    /** Drops the messages that wait for a write to become durable. Called when a change of term makes them obsolete. */
    void forgetHeld() {
        held.clear();
    }

    /**
     * Replaces all of the replica's pending output, including unsent messages, with a single {@code Halt} effect.
     * {@code reason} describes the invariant violation that stopped the replica.
     */
    void halt(String reason) {
        out.clear();
        held.clear();
        out.add(new Effect.Halt(reason));
    }
}
