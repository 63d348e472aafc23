package io.muster.node.state;

import io.muster.apply.ReplicatedState;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.Envelope;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.release.ApplicationCode;

/**
 * Encodes what an entry has done on a replica in one number.
 *
 * <pre>
 * outcome = 30 bits of the result's hash | 2 bits kind | 32 bits that bind both to the entry
 * </pre>
 */
public final class WriteOutcome {
    /** Stands for an entry without a record. */
    public static final long UNKNOWN = 0;

    /** The command did not run, for example because it was a duplicate or the release did not know it. */
    static final int SKIPPED = 0;

    static final int RETURNED = 1;
    static final int THREW = 2;

    /** The entry has opened a release that has migrations. */
    static final int MIGRATED = 3;

    private static final long MIXER = 0x9E3779B97F4A7C15L;

    private WriteOutcome() {}

    /** Returns the outcome of the entry that a state has just applied. */
    static long of(Entry entry, Applied result, ReplicatedState state, ApplicationCode code) {
        if (entry.kind() != EntryKind.COMMAND) {
            boolean opens = entry.index() == state.releases().ledger().opened();
            return opens && code.migration() != null ? bind(MIGRATED, entry) : UNKNOWN;
        }
        if (result.kind() != Applied.Kind.RESULT) {
            return bind(SKIPPED, entry);
        }
        boolean threw = code.isFailure(result.result()) && !Envelope.isBulk(entry.payload());
        return bind(((int) state.resultHash() << 2) | (threw ? THREW : RETURNED), entry);
    }

    /** The leader's time tells the entry from one with the same index and term in a restored cluster. */
    static long bind(int value, Entry entry) {
        long check = mix(mix(mix(mix(entry.index()) + entry.term()) + Envelope.millis(entry.payload())) + value);
        return ((long) value << Integer.SIZE) | (check >>> Integer.SIZE) | 1;
    }

    private static long mix(long value) {
        return (value ^ (value >>> Integer.SIZE)) * MIXER;
    }

    /** Returns whether a number is an outcome of the entry, rather than damaged or left by another. */
    public static boolean belongsTo(long outcome, Entry entry) {
        return (entry.kind() == EntryKind.COMMAND || entry.kind() == EntryKind.SESSION)
                && outcome == bind((int) (outcome >>> Integer.SIZE), entry);
    }

    static boolean is(long outcome, int kind) {
        return outcome != UNKNOWN && ((outcome >>> Integer.SIZE) & 3) == kind;
    }
}
