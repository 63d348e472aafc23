package io.muster.node.voiding;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.concurrent.CompletableFuture;

/**
 * What one member says about a write.
 *
 * @param term the term of the write if the member has stopped at it or is running it, and otherwise 0
 * @param overdue whether the member is still running the write, but votes for a void. Versions that promise at their
 *     time limit neither send nor read this
 */
record WriteState(Kind kind, long term, boolean overdue) {
    WriteState(Kind kind, long term) {
        this(kind, term, false);
    }

    /** The possible answers of a member. They are sent by name. */
    enum Kind {
        /** The member has applied the write, and can give its state to others. */
        APPLIED("has applied it"),
        /** The member knows the entry that voids the write. */
        VOIDED("has voided it"),
        PROMISED("has given it up"),
        /** The member cannot apply the write, and is certain that it never has. */
        FAILED("has failed at it"),
        UNCERTAIN("may have applied it before a restart, or with a lost data directory"),
        RUNNING("is still running it"),
        BEHIND("has not reached it"),
        ABSENT("does not answer");

        final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    /** Returns the answer to a request that has ended. */
    static WriteState of(CompletableFuture<byte[]> answer) {
        if (answer.isCompletedExceptionally()) {
            return new WriteState(Kind.ABSENT, 0);
        }
        Unpacker in = new Unpacker(answer.resultNow());
        return new WriteState(Kind.valueOf(in.string()), in.integer(), in.remaining() > 0 && in.bool());
    }

    byte[] encode() {
        Packer out = new Packer();
        out.string(kind.name());
        out.integer(term);
        if (overdue) {
            out.bool(true);
        }
        return out.toByteArray();
    }
}
