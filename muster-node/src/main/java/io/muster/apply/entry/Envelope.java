package io.muster.apply.entry;

import io.muster.CommandId;
import io.muster.WriteOptions;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.release.ReleaseEntry;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the payload of COMMAND and SESSION entries, which identifies the call and carries the leader's time. All
 * numbers are big-endian.
 *
 * <pre>
 * COMMAND                                        SESSION
 *  0  8  leader time, ms since 1970              0  8  leader time, ms since 1970
 *  8  1  version, 1                              8  1  version, 1
 *  9  1  flags, bit 0: with a key, 1: bulk       9  1  operation, 1: open
 *        2: growing, see {@link #markGrowing}
 *        3: the payload ends with a new secret of 32 bytes
 *        4: log time goes back to the leader time
 *        5: no event may be dropped, and JSON may be deep, see {@link #markKeepingEvents}
 *        6: old results shrink, see {@link #markShrinking}
 *        7: pinned, see {@link #markPinned}
 * 10  8  session, from 1                        10  8  session, from 1
 * 18  8  sequence, from 1                       18  8  idle timeout, ms, from 1
 * 26  8  ack: results below it have arrived     26  8  an index that the client knew to be committed
 * 34     with a key:                             34     end
 *        8  window, ms, from 1
 *        4  keys kept at most, from 1
 *        1  n, length of the key, 1 to 255
 *        n  key, UTF-8
 *        then the bytes of the command, to the end; with bit 1 several, see {@link BulkFormat}
 * </pre>
 *
 * <p>A SESSION entry with operation 2 holds a {@link ReleaseEntry} from byte 10 on, and one with operation 3 a
 * {@link VoidEntry}. One with operation 4 holds the index up to which the results of sessions are erased, and one
 * with operation 5 a {@link Shrinking}.
 *
 * <p>The caller's node creates the envelope without a time; the leader stamps it just before it proposes. The
 * window and timeout are stored in the entry instead of the node's configuration, so all replicas evict the same
 * records.
 */
public final class Envelope {
    /**
     * The maximum size in bytes of the metadata, such as the command id and idempotency key, that is logged with a
     * command.
     */
    public static final int OVERHEAD_MAX = 34 + 8 + 4 + 1 + WriteOptions.KEY_BYTES_MAX;

    /** The length of a group's secret. */
    public static final int SECRET_BYTES = 32;

    /** Ends a secret under which writes can start work. Entries under a secret without it replay as they ran. */
    public static final long WORK_MARK = 0x6D75_7374_6572_0005L;

    /** Precedes {@link #WORK_MARK} in a secret under which writes can also encode all values. */
    public static final long VALUES_MARK = 0x6D75_7374_6572_0006L;

    private static final int TIME = 0;
    private static final int VERSION = 8;
    private static final int FLAGS = 9;
    private static final int SESSION = 10;
    private static final int SEQUENCE = 18;
    private static final int ACK = 26;
    private static final int COMMAND = 34;
    private static final int TIMEOUT = 18;
    private static final int CHOSEN_AT = 26;
    private static final int SESSION_BYTES = 34;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final byte[] NO_KEY = {};
    private static final long ACCEPTED = 1;
    private static final long OWN_KEY = 2;
    private static final byte CURRENT = 1;
    private static final byte WITH_KEY = 1;
    private static final byte BULK = 2;
    private static final byte GROWS = 4;
    private static final byte SECRET = 8;
    private static final byte SETS_TIME = 16;
    private static final byte KEEPS_EVENTS = 32;
    private static final byte SHRINKS = 64;
    private static final byte PINNED = (byte) 128;
    private static final byte OPEN = 1;
    private static final byte RELEASE = 2;
    private static final byte VOID = 3;
    private static final byte ERASE = 4;
    private static final byte SHRINK = 5;

    private Envelope() {}

    /**
     * An idempotency key with its retention limits, as stored in a log entry.
     *
     * @param value the caller's key, 1 to 255 bytes in UTF-8
     * @param windowMillis how long the command's result is kept, measured by the timestamps of log entries
     * @param max the maximum number of keys that the group retains after adding this one
     */
    public record Key(String value, long windowMillis, int max) {
        /**
         * The {@code max} of a key that must not evict another key. The leader refuses the write if the table is full.
         */
        public static final int NO_EVICTION = Integer.MAX_VALUE;

        /** Checks that the idempotency key's retention time and the maximum number of retained keys are positive. */
        public Key {
            if (windowMillis < 1 || max < 1) {
                throw new IllegalArgumentException("idempotency key with window " + windowMillis + " ms and at most "
                        + max + " keys: both must be at least 1");
            }
        }
    }

    /**
     * The decoded payload of a COMMAND entry.
     *
     * @param millis the leader's time, in milliseconds since the epoch
     * @param id the command id, which is the same for all retries
     * @param ackBelow the sequence number below which the client has received all results
     * @param key idempotency key, null for none
     * @param bytes the command itself
     * @param bulk whether the bytes hold several commands
     * @param grows whether the key may take the table beyond {@link ApplyLimits#keyBytes()}
     * @param secret the group's new secret, or null
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Command(
            long millis,
            CommandId id,
            long ackBelow,
            @Nullable Key key,
            byte[] bytes,
            boolean bulk,
            boolean grows,
            byte @Nullable [] secret) {
        public List<byte[]> commands() {
            return bulk ? BulkFormat.commands(bytes) : List.of(bytes);
        }
    }

    /**
     * A decoded SESSION entry, which opens a session.
     *
     * @param millis the leader's time, in milliseconds since the epoch
     * @param session the session id, which the client chose at random
     * @param timeoutMillis idle time after which the session may expire
     * @param chosenAt an index that the client knew to be committed when it chose the session id
     */
    public record Open(long millis, long session, long timeoutMillis, long chosenAt) {}

    /**
     * A request to shrink old results to receipts, in a group that may have no writes.
     *
     * @param weight the weight of the keys to visit
     * @param windowMillis the window from which their ages derive
     */
    public record Shrinking(long weight, long windowMillis) {}

    /**
     * Creates the payload of a COMMAND log entry: a header followed by a copy of the command. The leader fills in the
     * header's timestamp later.
     *
     * @param ackBelow the client has received the results of all lower sequence numbers, so replicas may discard them;
     *     0 if unknown. It is capped at the command's own sequence number
     * @param key the idempotency key, or null
     * @throws IllegalArgumentException if the key is empty, too long or not well-formed Unicode
     */
    public static byte[] command(CommandId id, long ackBelow, @Nullable Key key, byte[] command) {
        byte[] text = key == null ? NO_KEY : utf8(key.value());
        ByteBuffer out = ByteBuffer.allocate(COMMAND + (key == null ? 0 : 13 + text.length) + command.length);
        out.putLong(0).put(CURRENT).put(key == null ? 0 : WITH_KEY);
        out.putLong(id.session()).putLong(id.sequence());
        out.putLong(Math.max(0, Math.min(ackBelow, id.sequence())));
        if (key != null) {
            out.putLong(key.windowMillis())
                    .putInt(key.max())
                    .put((byte) text.length)
                    .put(text);
        }
        return out.put(command).array();
    }

    private static byte[] utf8(String key) {
        byte[] bytes;
        try {
            ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(key));
            bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("idempotency key with a lone surrogate: use well-formed Unicode", e);
        }
        if (bytes.length == 0 || bytes.length > WriteOptions.KEY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "idempotency key of " + bytes.length + " bytes: use 1 to " + WriteOptions.KEY_BYTES_MAX);
        }
        return bytes;
    }

    /**
     * Creates the payload of a log entry that opens or renews a client session. Proposing it more than once is
     * harmless.
     *
     * <p>An evicted session must never be reopened by a late duplicate of this request, or its commands could be
     * applied twice. Replicas therefore refuse a new session unless its {@code chosenAt} exceeds that of every evicted
     * session. A refused client gets {@link Applied.Kind#SESSION_UNKNOWN}. It then retries with another session id and
     * a newer {@code chosenAt}, preferably the log index of the refusal.
     *
     * @param session the positive session id, which the client chose at random
     * @param timeoutMillis the idle time after which the session may expire, measured by the leader timestamps in the
     *     log
     * @param chosenAt an index that the client knew to be committed when it chose the id, or 0; the same for all
     *     retries
     * @return an envelope that has no timestamp yet
     */
    public static byte[] open(long session, long timeoutMillis, long chosenAt) {
        if (session < 1 || timeoutMillis < 1 || chosenAt < 0) {
            throw new IllegalArgumentException("session " + session + " with timeout " + timeoutMillis + " ms, born at "
                    + chosenAt + ": the first two must be positive, the last not negative");
        }
        return ByteBuffer.allocate(SESSION_BYTES)
                .putLong(0)
                .put(CURRENT)
                .put(OPEN)
                .putLong(session)
                .putLong(timeoutMillis)
                .putLong(chosenAt)
                .array();
    }

    /**
     * Writes the leader's time, in milliseconds since the epoch, into an envelope and returns the payload to propose.
     * The payload takes ownership of the array.
     */
    public static Payload stamp(byte[] envelope, long millis) {
        LONG.set(envelope, TIME, Math.max(0, millis));
        return Payload.wrap(envelope);
    }

    /**
     * Copies the payload of a COMMAND log entry, giving it a new command id and clearing its timestamp. {@code
     * ackBelow} is the sequence number below which the client has received all results.
     *
     * <p>The command must not have been applied under its old id, or it could be applied twice.
     */
    public static byte[] rebound(byte[] envelope, CommandId id, long ackBelow) {
        byte[] copy = envelope.clone();
        ByteBuffer.wrap(copy)
                .putLong(TIME, needsResult(envelope) ? (long) LONG.get(envelope, TIME) : 0)
                .putLong(SESSION, id.session())
                .putLong(SEQUENCE, id.sequence())
                .putLong(ACK, Math.max(0, Math.min(ackBelow, id.sequence())));
        return copy;
    }

    /**
     * Validates the untrusted payload of a COMMAND or SESSION log entry before it is proposed. An unreadable entry
     * would halt every replica once it is committed.
     *
     * @throws MalformedEnvelopeException if a replica could not apply the envelope
     */
    public static void check(EntryKind kind, byte[] envelope) {
        switch (kind) {
            case COMMAND -> {
                var _ = commands(envelope);
            }
            case SESSION -> {
                Payload payload = Payload.wrap(envelope);
                var _ = switch (payload.size() > FLAGS ? payload.byteAt(FLAGS) : OPEN) {
                    case RELEASE -> decodeRelease(payload);
                    case VOID -> decodeVoid(payload);
                    case ERASE -> erasedUpTo(payload);
                    case SHRINK -> decodeShrinking(payload);
                    default -> decodeSession(payload);
                };
            }
            case NOOP, CONFIG -> throw new MalformedEnvelopeException(kind + " entries have no envelope");
        }
    }

    /**
     * Returns the command id (session and sequence number) stored in a COMMAND envelope.
     *
     * @throws MalformedEnvelopeException if the envelope is invalid
     */
    public static CommandId commandId(byte[] envelope) {
        return commandId(Payload.wrap(envelope));
    }

    /**
     * Returns the command id stored in the payload of a COMMAND log entry.
     *
     * @throws MalformedEnvelopeException if the envelope is invalid
     */
    public static CommandId commandId(Payload envelope) {
        ByteBuffer in = envelope.asBuffer();
        head(in, COMMAND);
        return id(in);
    }

    /**
     * Marks a COMMAND envelope as a write of {@code AcceptedWork}. The mark takes the place of the time, so it never
     * reaches the log.
     */
    public static void markAccepted(byte[] envelope) {
        LONG.set(envelope, TIME, ACCEPTED);
    }

    /** Returns whether an envelope without a time has the mark of {@link #markAccepted}. */
    public static boolean isAccepted(Payload envelope) {
        return millis(envelope) == ACCEPTED;
    }

    /** Marks a COMMAND envelope as a write under one of Muster's own keys, in the place of {@link #markAccepted}. */
    public static void markOwnKey(byte[] envelope) {
        LONG.set(envelope, TIME, OWN_KEY);
    }

    /** Returns whether an envelope without a time has the mark of {@link #markAccepted} or {@link #markOwnKey}. */
    public static boolean needsResult(byte[] envelope) {
        long mark = (long) LONG.get(envelope, TIME);
        return mark == ACCEPTED || mark == OWN_KEY;
    }

    /** Flags a COMMAND envelope so that the result under its key never shrinks to a receipt. */
    public static void markPinned(byte[] envelope) {
        envelope[FLAGS] |= PINNED;
    }

    public static boolean isPinned(Payload envelope) {
        return (envelope.byteAt(FLAGS) & PINNED) != 0;
    }

    /** Flags a COMMAND envelope so that, with its new key, old results of twice that weight shrink to receipts. */
    public static void markShrinking(byte[] envelope) {
        envelope[FLAGS] |= SHRINKS;
    }

    public static boolean shrinks(Payload envelope) {
        return (envelope.byteAt(FLAGS) & SHRINKS) != 0;
    }

    /** Creates the payload of a SESSION log entry that holds a {@link Shrinking}. It has no timestamp yet. */
    public static byte[] shrinking(long weight, long windowMillis) {
        return operation(SHRINK, Packer.pack(out -> {
            out.integer(weight);
            out.integer(windowMillis);
        }));
    }

    public static boolean isShrinking(Payload envelope) {
        return envelope.size() > FLAGS && envelope.byteAt(FLAGS) == SHRINK;
    }

    public static Shrinking decodeShrinking(Payload envelope) {
        return decodeOperation(envelope, in -> new Shrinking(in.integer(), in.integer()));
    }

    /** Flags the payload of a COMMAND log entry as holding several commands, encoded by {@link BulkFormat#pack}. */
    public static void markBulk(byte[] envelope) {
        envelope[FLAGS] |= BULK;
    }

    /**
     * Returns whether the payload of a COMMAND log entry is flagged as holding several commands. Returns false if the
     * payload is too short to have flags.
     */
    public static boolean isBulk(Payload envelope) {
        return envelope.size() > FLAGS && (envelope.byteAt(FLAGS) & BULK) != 0;
    }

    /** Returns the same for a valid envelope, and allocates nothing. */
    public static boolean isBulk(byte[] envelope) {
        return (envelope[FLAGS] & BULK) != 0;
    }

    /**
     * Returns the encoded commands in the payload of a COMMAND log entry: one for an ordinary write, or all those of a
     * bulk write.
     *
     * @throws MalformedEnvelopeException if the envelope is invalid
     */
    public static List<byte[]> commands(byte[] envelope) {
        return decodeCommand(Payload.wrap(envelope)).commands();
    }

    /** Returns the number of commands in the payload of a COMMAND log entry. A malformed one counts as one. */
    public static int commandCount(Payload envelope) {
        try {
            return isBulk(envelope) ? decodeCommand(envelope).commands().size() : 1;
        } catch (MalformedEnvelopeException e) {
            return 1;
        }
    }

    /** Returns the idempotency key in the payload of a COMMAND log entry, or null if it has none or is malformed. */
    public static @Nullable Key keyOf(Payload envelope) {
        try {
            return envelope.size() < COMMAND || (envelope.byteAt(FLAGS) & WITH_KEY) == 0
                    ? null
                    : key(envelope.asBuffer().position(COMMAND));
        } catch (MalformedEnvelopeException e) {
            return null;
        }
    }

    public static Command decodeCommand(Payload payload) {
        ByteBuffer in = payload.asBuffer();
        head(in, COMMAND);
        CommandId id = id(in);
        byte flags = in.get(FLAGS);
        long ack = in.getLong(ACK);
        boolean lacksKey = (flags & (SHRINKS | PINNED)) != 0 && (flags & WITH_KEY) == 0;
        if (lacksKey || ack < 0 || ack > id.sequence()) {
            throw new MalformedEnvelopeException("flags " + flags + ", ack " + ack + " of " + id);
        }
        byte[] secret = (flags & SECRET) == 0 ? null : new byte[SECRET_BYTES];
        if (secret != null) {
            head(in, COMMAND + SECRET_BYTES);
            in.get(in.limit() - SECRET_BYTES, secret).limit(in.limit() - SECRET_BYTES);
        }
        in.position(COMMAND);
        Key key = (flags & WITH_KEY) != 0 ? key(in) : null;
        byte[] bytes = new byte[in.remaining()];
        in.get(bytes);
        return new Command(in.getLong(TIME), id, ack, key, bytes, (flags & BULK) != 0, (flags & GROWS) != 0, secret);
    }

    /**
     * Flags a COMMAND envelope so that its idempotency key may grow the table beyond its byte limit instead of evicting
     * other keys.
     */
    public static void markGrowing(byte[] envelope) {
        envelope[FLAGS] |= GROWS;
    }

    /**
     * Returns a copy of a COMMAND envelope that also gives its group a new secret for random values. The secret
     * ends with {@link #VALUES_MARK} and {@link #WORK_MARK}.
     */
    public static byte[] withSecret(byte[] envelope, RandomGenerator random) {
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        LONG.set(secret, SECRET_BYTES - 2 * Long.BYTES, VALUES_MARK);
        LONG.set(secret, SECRET_BYTES - Long.BYTES, WORK_MARK);
        int end = envelope.length - ((envelope[FLAGS] & SECRET) == 0 ? 0 : SECRET_BYTES);
        return ByteBuffer.allocate(end + SECRET_BYTES)
                .put(envelope, 0, end)
                .put(secret)
                .put(FLAGS, (byte) (envelope[FLAGS] | SECRET))
                .array();
    }

    /**
     * Returns a COMMAND envelope with the same command and no key, whose session no node opens. Applying it runs
     * nothing, but it can carry a secret.
     */
    public static byte[] withoutEffect(byte[] envelope) {
        byte[] copy = command(
                new CommandId(1, 1),
                0,
                null,
                decodeCommand(Payload.wrap(envelope)).bytes());
        copy[FLAGS] = (byte) (envelope[FLAGS] & BULK);
        return copy;
    }

    /**
     * Flags a COMMAND envelope so that its write fails if a change stream cannot store one of its events. Such a write
     * can also save JSON of any depth for a rollback.
     */
    public static void markKeepingEvents(byte[] envelope) {
        envelope[FLAGS] |= KEEPS_EVENTS;
    }

    public static boolean keepsEvents(Payload envelope) {
        return (envelope.byteAt(FLAGS) & KEEPS_EVENTS) != 0;
    }

    public static boolean setsTime(Payload envelope) {
        return (envelope.byteAt(FLAGS) & SETS_TIME) != 0;
    }

    /** Returns a copy of a COMMAND envelope whose time replaces a later log time. */
    public static byte[] settingTime(byte[] envelope) {
        byte[] copy = envelope.clone();
        copy[FLAGS] |= SETS_TIME;
        return copy;
    }

    /** Creates the payload of a SESSION log entry that holds a release entry. It has no timestamp yet. */
    public static byte[] release(ReleaseEntry entry) {
        return operation(RELEASE, entry.encode());
    }

    /** Creates the payload of a SESSION log entry that voids writes. It has no timestamp yet. */
    public static byte[] voiding(VoidEntry entry) {
        Packer out = new Packer();
        entry.write(out);
        return operation(VOID, out.toByteArray());
    }

    /** Creates a SESSION payload that erases results.  */
    public static byte[] erasure(long upTo) {
        return operation(ERASE, Packer.pack(out -> out.integer(upTo)));
    }

    public static boolean isErasure(Payload envelope) {
        return envelope.size() > FLAGS && envelope.byteAt(FLAGS) == ERASE;
    }

    public static long erasedUpTo(Payload envelope) {
        return decodeOperation(envelope, Unpacker::integer);
    }

    private static byte[] operation(byte operation, byte[] body) {
        return ByteBuffer.allocate(SESSION + body.length)
                .putLong(0)
                .put(CURRENT)
                .put(operation)
                .put(body)
                .array();
    }

    /** Returns whether the payload of a SESSION log entry voids writes. */
    public static boolean isVoid(Payload envelope) {
        return envelope.size() > FLAGS && envelope.byteAt(FLAGS) == VOID;
    }

    public static VoidEntry decodeVoid(Payload envelope) {
        return decodeOperation(envelope, VoidEntry::read);
    }

    /** Returns whether the payload of a SESSION log entry holds a release entry. */
    public static boolean isRelease(Payload envelope) {
        return envelope.size() > FLAGS && envelope.byteAt(FLAGS) == RELEASE;
    }

    /**
     * Returns the release entry in the payload of a SESSION log entry.
     *
     * @throws MalformedEnvelopeException if the envelope is invalid
     */
    public static ReleaseEntry decodeRelease(Payload envelope) {
        return decodeOperation(envelope, ReleaseEntry::decode);
    }

    private static <T> T decodeOperation(Payload envelope, Function<Unpacker, T> decoder) {
        head(envelope.asBuffer(), SESSION);
        try {
            return decoder.apply(new Unpacker(envelope.toArray(), SESSION, envelope.size() - SESSION));
        } catch (MalformedValueException e) {
            throw new MalformedEnvelopeException(e.getMessage() + "; written by a newer version? upgrade this node");
        }
    }

    /** Returns the leader's time in the payload of a COMMAND or SESSION log entry. */
    public static long millis(Payload envelope) {
        return envelope.asBuffer().getLong(TIME);
    }

    public static Open decodeSession(Payload payload) {
        ByteBuffer in = payload.asBuffer();
        head(in, SESSION_BYTES);
        long session = in.getLong(SESSION);
        long timeout = in.getLong(TIMEOUT);
        long chosenAt = in.getLong(CHOSEN_AT);
        if (in.limit() != SESSION_BYTES || in.get(FLAGS) != OPEN || session < 1 || timeout < 1 || chosenAt < 0) {
            throw new MalformedEnvelopeException("session " + session + ", operation " + in.get(FLAGS) + ", timeout "
                    + timeout + ", born " + chosenAt + ", " + in.limit() + " bytes");
        }
        return new Open(in.getLong(TIME), session, timeout, chosenAt);
    }

    private static void head(ByteBuffer in, int least) {
        if (in.limit() < least) {
            throw new MalformedEnvelopeException(in.limit() + " bytes, at least " + least + " expected");
        }
        if (in.get(VERSION) != CURRENT || in.getLong(TIME) < 0) {
            throw new MalformedEnvelopeException("version " + in.get(VERSION) + ", time " + in.getLong(TIME)
                    + "; written by a newer version? upgrade this node");
        }
    }

    private static CommandId id(ByteBuffer in) {
        long session = in.getLong(SESSION);
        long sequence = in.getLong(SEQUENCE);
        if (session < 1 || sequence < 1) {
            throw new MalformedEnvelopeException("session " + session + ", sequence " + sequence);
        }
        return new CommandId(session, sequence);
    }

    private static Key key(ByteBuffer in) {
        if (in.remaining() < 13) {
            throw new MalformedEnvelopeException("truncated before its key");
        }
        long window = in.getLong();
        int max = in.getInt();
        int length = in.get() & 0xff;
        if (window < 1 || max < 1 || length < 1 || length > in.remaining()) {
            throw new MalformedEnvelopeException(
                    "key of " + length + " bytes, window " + window + " ms, at most " + max + " keys");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        String text = new String(bytes, StandardCharsets.UTF_8);
        // The constructor is much faster than a decoder, but replaces what is malformed.
        if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
            throw new MalformedEnvelopeException("its key is not valid UTF-8");
        }
        return new Key(text, window, max);
    }
}
