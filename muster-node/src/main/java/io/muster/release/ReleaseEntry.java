package io.muster.release;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.FieldKeeping;
import io.muster.raft.Payload;

/**
 * A log entry that changes the {@link ReleaseLedger}. Its encoding is a sequence of MessagePack values: a number for
 * the type, and then the components in their declared order.
 */
public sealed interface ReleaseEntry {

    /** The maximum length of a text in an entry. It lets the entry fit even the smallest limit on command size. */
    int TEXT_MAX = 300;

    /**
     * States which release a member runs.
     *
     * @param incarnation identifies the member's process
     * @param problem why the member's release cannot take the state, or empty
     */
    record Announce(long member, long incarnation, long release, String problem) implements ReleaseEntry {}

    /**
     * Begins a switch.
     *
     * @param after the index at which the previous switch ended; with any other value, the entry is outdated and
     *     ignored
     * @param patienceMillis how long replicas wait for the next step before they abort the switch
     * @param keeping what becomes of the fields that the target lacks. If they are kept, {@code patienceMillis} is
     *     encoded as its complement. The omitted values follow it, if there are any
     */
    record Seal(long after, long target, long patienceMillis, FieldKeeping keeping) implements ReleaseEntry {}

    /**
     * Asks a replica to write its {@code Precopy} into the log, while writes continue. It is
     * encoded as a seal with a negative index.
     *
     * @param after the index at which the previous switch ended
     * @param patienceMillis how long replicas wait for the next step
     * @param keeping as in a seal
     */
    record Prepare(long after, long target, long patienceMillis, FieldKeeping keeping) implements ReleaseEntry {}

    /** States that a member has applied no command of the active release after {@code index}. */
    record Report(long seal, long member, long index) implements ReleaseEntry {}

    /**
     * A part of the base, or of the precopy if {@code seal} is the index of a {@link Prepare}. If {@code seal} is
     * negative, it is a part of the {@link FirstState}. A donor is a node that writes these parts to the log.
     *
     * @param attempt counts the donors of one seal from 1; a donor takes over with the next number and offset 0
     * @param donor identifies one copy of the base, so that parts of different copies are never mixed
     */
    record Chunk(long seal, long attempt, long donor, long offset, long total, Payload bytes) implements ReleaseEntry {}

    /** Ends a switch by making its target the active release. */
    record Open(long seal) implements ReleaseEntry {}

    /** Cancels the switch or preparation that began at the index {@code seal}. The active release stays the same. */
    record Abort(long seal, String reason) implements ReleaseEntry {}

    /** Lets the switch to a release begin although its pause may outlast the timeout of writes. */
    record Approve(long release) implements ReleaseEntry {}

    /** Allows the switch to a release although that release would discard some stored values. */
    record AcceptLoss(long release) implements ReleaseEntry {}

    /** Shortens a text to what an entry may hold, and replaces the characters that are unsafe in a log line. */
    static String text(String text) {
        String plain = text.replaceAll("[\\p{Cntrl}\\p{Cs}\\x{10000}-\\x{10FFFF}]", "?");
        return plain.length() <= TEXT_MAX ? plain : plain.substring(0, TEXT_MAX - 3) + "...";
    }

    /** Returns the bytes that follow the envelope's header. */
    default byte[] encode() {
        Packer out = new Packer();
        switch (this) {
            case Announce entry -> {
                numbers(out, 1, entry.member, entry.incarnation, entry.release);
                out.string(entry.problem);
            }
            case Seal entry -> begin(out, entry.after, entry.target, entry.patienceMillis, entry.keeping);
            case Prepare entry -> begin(out, ~entry.after, entry.target, entry.patienceMillis, entry.keeping);
            case Report entry -> numbers(out, 3, entry.seal, entry.member, entry.index);
            case Chunk entry -> {
                numbers(out, 4, entry.seal, entry.attempt, entry.donor, entry.offset, entry.total);
                out.binary(entry.bytes.toArray());
            }
            case Open entry -> numbers(out, 5, entry.seal);
            case Abort entry -> {
                numbers(out, 6, entry.seal);
                out.string(entry.reason);
            }
            case Approve entry -> numbers(out, 7, entry.release);
            case AcceptLoss entry -> numbers(out, 8, entry.release);
        }
        return out.toByteArray();
    }

    /** Returns the number that stands for a value of at least 0 and a mark. It also takes the mark out again. */
    static long marked(long value, boolean mark) {
        return mark ? ~value : value;
    }

    private static void begin(Packer out, long after, long target, long patienceMillis, FieldKeeping keeping) {
        numbers(out, 2, after, target, marked(patienceMillis, keeping.keeps()));
        keeping.writeOmitted(out);
    }

    private static ReleaseEntry sealOrPrepare(long after, long target, long marked, Unpacker rest) {
        FieldKeeping keeping = FieldKeeping.read(marked < 0, !rest.isAtEnd(), rest);
        long patience = marked(marked, keeping.keeps());
        return after < 0 ? new Prepare(~after, target, patience, keeping) : new Seal(after, target, patience, keeping);
    }

    private static void numbers(Packer out, long... numbers) {
        for (long number : numbers) {
            out.integer(number);
        }
    }

    /**
     * Decodes untrusted bytes.
     *
     * @throws RuntimeException if they are not an entry that this version knows
     */
    static ReleaseEntry decode(Unpacker in) {
        int type = in.integer(1, 8);
        ReleaseEntry entry = switch (type) {
            case 1 -> new Announce(in.integer(), in.integer(), in.integer(), text(in.string()));
            case 2 -> sealOrPrepare(in.integer(), in.integer(), in.integer(), in);
            case 3 -> new Report(in.integer(), in.integer(), in.integer());
            case 4 ->
                new Chunk(
                        in.integer(),
                        in.integer(),
                        in.integer(),
                        in.integer(),
                        in.integer(),
                        Payload.wrap(in.binary()));
            case 5 -> new Open(in.integer());
            case 6 -> new Abort(in.integer(), text(in.string()));
            case 7 -> new Approve(in.integer());
            default -> new AcceptLoss(in.integer());
        };
        in.finish();
        return entry;
    }
}
