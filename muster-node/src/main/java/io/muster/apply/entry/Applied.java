package io.muster.apply.entry;

import io.muster.raft.Entry;

/**
 * The result of applying one log entry.
 *
 * @param index the index of the applied log entry
 * @param term the term of the entry
 * @param kind the outcome of applying the entry, such as whether its command ran, was a duplicate or was rejected
 * @param result the encoded result of the command, empty if there is none. The caller must not modify the array.
 * @param firstIndex the log index at which the command took effect. For a retried command, this is the index of the
 *     entry that first applied it.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Applied(long index, long term, Kind kind, byte[] result, long firstIndex) {
    private static final byte[] NOTHING = new byte[0];

    /** The possible outcomes of applying a log entry. */
    public enum Kind {
        /** This entry applied the command and produced the result. */
        RESULT(1),
        /** An earlier entry with the same command id or idempotency key applied the command; its result is returned. */
        DUPLICATE(2),
        /** The entry opened or renewed a client session. */
        SESSION_OPENED(3),
        /**
         * The client session is unknown or has expired, so this entry did not apply the command. An expired session
         * never reopens, so no later entry will apply it either. If the command was proposed more than once, an earlier
         * entry may have applied it.
         */
        SESSION_UNKNOWN(4),
        /**
         * The command was not applied because its sequence number is too old: its client session has discarded the
         * results up to that number. An earlier log entry may have applied the command.
         */
        STALE(5),
        /** The command was not applied because its idempotency key was already used for a different command. */
        KEY_CONFLICT(6),
        /** The log entry ran no command, as with a no-op or configuration entry. */
        NOTHING(7),
        /**
         * The command was not applied. Either no version of the application could decode its bytes, or it was voided
         * and the result says why.
         */
        REJECTED(8),
        /** The entry was skipped, because the group was switching to another release. The call may be repeated. */
        PAUSED(9),
        /**
         * The command was not applied, because the active release does not know a part of it, which the result names.
         */
        UNSUPPORTED(10),
        /** The command was not applied, because an earlier one has used its key. That result is no longer kept. */
        ALREADY_APPLIED(11);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        /**
         * Returns the number that represents this outcome of applying an entry. It is stored in snapshots and included
         * in state hashes, so it must never change.
         */
        public int code() {
            return code;
        }
    }

    /**
     * Returns a placeholder result of kind {@link Kind#NOTHING} for a committed entry that this replica skipped by
     * installing a snapshot. The real result of that entry is unknown on this replica.
     */
    public static Applied unseen(Entry entry) {
        return of(entry.index(), entry.term(), Kind.NOTHING);
    }

    public static Applied of(long index, long term, Kind kind) {
        return new Applied(index, term, kind, NOTHING, index);
    }

    public static Applied of(long index, long term, Stored stored) {
        return new Applied(index, term, stored.kind(), stored.result(), index);
    }

    public static Applied duplicate(long index, long term, Stored stored) {
        Kind kind = stored.kind() == Kind.RESULT ? Kind.DUPLICATE : stored.kind();
        return new Applied(index, term, kind, stored.result(), stored.index());
    }

    @Override
    public String toString() {
        return kind + " at " + index + "." + term + ", " + result.length + " bytes";
    }
}
