package io.muster.wire;

/** Thrown for bytes that are not a valid frame. They change no state, and their connection is closed. */
public final class FrameException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** What is wrong with a frame. */
    public enum Reason {
        /** The frame's header or payload is truncated, or extra bytes follow the frame. */
        WRONG_LENGTH,
        /** The frame or one of its parts exceeds a size limit. */
        TOO_LARGE,
        /** A MessagePack type byte does not match the frame layout. */
        NOT_A_FRAME,
        /** This version of Muster does not know the frame's kind code. */
        UNKNOWN_KIND,
        /** The frame kind is not allowed on this connection or in its current state. */
        MISPLACED_KIND,
        /** A checksum does not match. */
        CHECKSUM,
        /** The frame carries a Raft term higher than any correct peer can have reached. */
        ABSURD_TERM,
        /** A field has a value outside its range. */
        BAD_VALUE,
        /**
         * A log entry in an append frame is damaged or out of order, belongs to another group, or has an unknown type.
         */
        BAD_RECORD,
        /** A handshake message lacks a required field or has an invalid value. */
        BAD_HELLO
    }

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

    /** Returns why the frame is invalid. */
    public Reason reason() {
        return reason;
    }
}
