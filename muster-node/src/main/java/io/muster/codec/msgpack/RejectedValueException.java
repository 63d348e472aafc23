package io.muster.codec.msgpack;

import org.jspecify.annotations.Nullable;

/** Thrown by a decoder that rejects a well-formed value. It records whether another node might accept the value. */
public final class RejectedValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** See {@link MalformedValueException#isLocal}. */
    final boolean local;

    /** Creates an exception. {@code local} is true if a node with the same classes may accept the value. */
    public RejectedValueException(String detail, @Nullable Throwable cause, boolean local) {
        super(detail, cause);
        this.local = local;
    }
}
