package io.muster.codec.msgpack;

import io.muster.Formerly;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when bytes are not a value of the expected type: truncated, nested too deeply, of another type, or rejected by
 * a constructor.
 *
 * <p>Such bytes come from another version, a damaged file or an attacker. {@link #position()} is the offset at which
 * decoding stopped.
 */
@Formerly("io.muster.codec.MalformedValueException")
public final class MalformedValueException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long position;
    private final boolean local;

    /** Whether the bytes look like a value of another type, and the message lacks the remedy for that. */
    private boolean mismatch;

    /** The innermost member that was being decoded, or null. */
    private @Nullable String member;

    MalformedValueException(long position, String reason) {
        this(position, reason, null, false);
    }

    /** Creates an exception for the byte at a position. See {@link #isLocal} for {@code local}. */
    public MalformedValueException(long position, String reason, @Nullable Throwable cause, boolean local) {
        this("at byte " + position + ": " + reason, position, cause, local);
    }

    private MalformedValueException(String message, long position, @Nullable Throwable cause, boolean local) {
        super(message, cause);
        this.position = position;
        this.local = local;
    }

    /** Returns the exception for bytes that may encode a value of another type. */
    public static MalformedValueException mismatch(Unpacker in, String reason) {
        MalformedValueException failure = in.malformed(reason);
        failure.mismatch = true;
        return failure;
    }

    /** Records the member that was being decoded, unless a nested member is already recorded. */
    public MalformedValueException within(String name) {
        if (member == null) {
            member = name;
        }
        return this;
    }

    private String explained() {
        String message = String.valueOf(getMessage());
        // Add the remedy only for a member. For any other value, the caller knows the remedy.
        return mismatch && member != null
                ? message + ". If the type of " + member
                        + " has changed, restore it, or add a member with a new name and convert"
                : message;
    }

    /**
     * Converts an exception thrown while decoding into one whose message begins with {@code place}, the path of the
     * value. An I/O error of the underlying stream is rethrown unchanged, because the value is not at fault.
     */
    public static MalformedValueException of(String place, Unpacker in, RuntimeException e) {
        if (e instanceof StreamFailedException failed) {
            throw failed;
        }
        if (e instanceof MalformedValueException known) {
            return new MalformedValueException(
                    place + ": " + known.explained(), known.position, known.getCause(), known.local);
        }
        boolean local = !(e instanceof RejectedValueException rejected) || rejected.local;
        return new MalformedValueException(
                place + ": at byte " + in.position() + ": rejected by its type: " + e, in.position(), e, local);
    }

    /**
     * Returns whether a failure, or its cause, reports a rejection that may not occur on another node with the same
     * classes. Such rejections come from a constructor, a codec of the application, or a factory of the JDK.
     */
    public static boolean isLocal(Throwable failure) {
        return failure instanceof MalformedValueException known
                ? known.local
                : failure.getCause() instanceof MalformedValueException cause && cause.local;
    }

    /** Returns the offset of the offending byte from the start of the value. */
    public long position() {
        return position;
    }
}
