package io.muster.codec;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when bytes are not a value of the expected type: truncated, nested too deeply, of another type, or rejected by
 * a constructor.
 *
 * <p>Such bytes come from another version, a damaged file or an attacker. {@link #position()} is the offset at which
 * decoding stopped.
 */
public final class MalformedValueException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long position;

    MalformedValueException(long position, String reason) {
        this(position, reason, null);
    }

    MalformedValueException(long position, String reason, @Nullable Throwable cause) {
        this("at byte " + position + ": " + reason, position, cause);
    }

    private MalformedValueException(String message, long position, @Nullable Throwable cause) {
        super(message, cause);
        this.position = position;
    }

    /**
     * Converts an exception thrown while decoding into one whose message begins with {@code place}, the path of the
     * value. An I/O error of the underlying stream is rethrown unchanged, because the value is not at fault.
     */
    static MalformedValueException of(String place, Unpacker in, RuntimeException e) {
        if (e instanceof StreamFailedException failed) {
            throw failed;
        }
        if (e instanceof MalformedValueException known) {
            return new MalformedValueException(place + ": " + known.getMessage(), known.position, known.getCause());
        }
        return new MalformedValueException(
                place + ": at byte " + in.position() + ": rejected by its type: " + e, in.position(), e);
    }

    /** Returns the offset of the offending byte from the start of the value. */
    public long position() {
        return position;
    }
}
