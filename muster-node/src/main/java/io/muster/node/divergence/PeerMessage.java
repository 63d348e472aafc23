package io.muster.node.divergence;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.raft.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A message between the divergence checks of two replicas.
 *
 * <p>It is a MessagePack array that starts with its kind. It travels as a reply with {@link #TOKEN}, which no call
 * uses. The kinds 2 and 3 are retired.
 */
public sealed interface PeerMessage {
    /**
     * The reserved correlation id that identifies a divergence detection message. These messages are sent in the same
     * frames as replies to forwarded calls, and no real call uses this id.
     */
    long TOKEN = Long.MIN_VALUE;

    /**
     * A message with the hashes of the sender's state and command results at one log index, for comparison with the
     * receiver's. {@code release} identifies the sender's release of the application.
     *
     * <p>The other components come last, and a version that does not compare builds neither reads nor sends them.
     *
     * @param build the fingerprint of all code that the sender's commands can run, or 0 if it is not known
     * @param writes the writes that were applied during a rollout after which the states have yet to agree
     */
    record Report(long release, Checkpoint checkpoint, long build, List<String> writes) implements PeerMessage {}

    /** The announcement that the next {@link Marker} belongs to a round; see {@link ComparisonRounds}. */
    record Notice(boolean urgent) implements PeerMessage {}

    /**
     * The sender's record of the replica that answers during a dispute; see {@link AnsweringReplica}.
     *
     * @param term the term in which it was chosen
     */
    record Answering(long term, long key) implements PeerMessage {
        boolean precedes(Answering other) {
            return term != other.term ? term < other.term : key < other.key;
        }
    }

    default Payload encode() {
        Packer out = new Packer(64);
        switch (this) {
            case Report(long release, Checkpoint each, long build, List<String> writes) -> {
                Long state = each.state();
                Payload trail = each.trail();
                write(
                        out,
                        1,
                        release,
                        each.index(),
                        each.from(),
                        each.results(),
                        state == null ? 0 : 1,
                        state == null ? 0 : state,
                        trail == null ? 0 : 1);
                out.binary(trail == null ? new byte[0] : trail.toArray());
                if (build != 0) {
                    out.integer(build);
                    out.integer(Objects.requireNonNull(each.portable()));
                    writes.forEach(out::string);
                }
            }
            case Answering(long term, long key) -> {
                write(out, 5, term, key);
                out.binary(new byte[0]);
            }
            case Notice notice -> {
                write(out, 4, notice.urgent ? 1 : 0);
                out.binary(new byte[0]);
            }
        }
        return Payload.wrap(out.toByteArray());
    }

    private static void write(Packer out, long... numbers) {
        out.tuple(numbers.length + 1);
        for (long number : numbers) {
            out.integer(number);
        }
    }

    /**
     * Decodes a message that a peer has sent to compare the replicas' states. Returns null if the bytes are
     * malformed or hold a kind of message that this Muster version does not know.
     */
    static @Nullable PeerMessage decode(Payload payload) {
        try {
            Unpacker in = new Unpacker(payload.toArray());
            in.array();
            return switch (in.integer(0, Integer.MAX_VALUE)) {
                case 1 -> report(in);

                case 4 -> new Notice(in.integer() != 0);
                case 5 -> new Answering(in.integer(), in.integer());
                default -> null;
            };
        } catch (MalformedValueException e) {
            return null;
        }
    }

    private static Report report(Unpacker in) {
        long release = in.integer();
        long index = in.integer();
        long from = in.integer();
        long results = in.integer();
        boolean hasState = in.integer() != 0;
        long state = in.integer();
        boolean hasTrail = in.integer() != 0;
        Payload trail = Payload.wrap(in.binary());
        long build = in.remaining() > 0 ? in.integer() : 0;
        Long portable = build == 0 ? null : Long.valueOf(in.integer());
        List<String> writes = new ArrayList<>();
        while (in.remaining() > 0 && writes.size() < Rollout.WRITES_MAX) {
            writes.add(in.string());
        }
        return new Report(
                release,
                new Checkpoint(index, from, results, hasState ? state : null, hasTrail ? trail : null, portable),
                build,
                writes);
    }
}
