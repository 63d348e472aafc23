package io.muster.wire;

/** Thrown for bytes that are not a valid frame. They change no state, and their connection is closed. */
public final class FrameException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** What is wrong with a frame. */
    public enum Reason {
        /** The frame ends before its header or its payload does, or bytes follow it. */
        WRONG_LENGTH,
        /** Longer than the limit. */
        TOO_LARGE,
        /** An array or type byte is not the one of the layout: no frame of ours. */
        NOT_A_FRAME,
        /** This build does not know the kind. */
        UNKNOWN_KIND,
        /** A known kind, but not here: on the wrong lane or before the handshake. */
        MISPLACED_KIND,
        /** The bytes do not have the checksum they claim. */
        CHECKSUM,
        /** The term is higher than any correct peer can have reached. */
        ABSURD_TERM,
        /** A field has a value outside its range. */
        BAD_VALUE,
        /** A record of an append is damaged, of another group, of an unknown type or out of order. */
        BAD_RECORD,
        /** The map of a handshake lacks a key, or has an invalid value. */
        BAD_HELLO
    }

    /** What is wrong. */
    private final Reason reason;

    /**
     * Creates an exception.
     *
     * @param facts a description of the fault, without any payload
     */
    public FrameException(Reason reason, String facts) {
        super(facts);
        this.reason = reason;
    }

    /** Returns the kind of fault. */
    public Reason reason() {
        return reason;
    }
}
