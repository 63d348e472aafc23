package io.muster.testing.checker;

import io.muster.testing.checker.WriteHistory.Attempt;
import io.muster.testing.checker.WriteHistory.Effect;
import java.util.function.Function;
import java.util.function.IntToLongFunction;

/** Runs the client-side checkers O1 to O9 and keeps the write history that they share. None of them needs a search. */
public final class ClientOracle {
    private final WriteHistory history = new WriteHistory();
    private final CallChecker[] all;
    private long acknowledgedUpTo;
    private long acknowledged;
    private long reads;

    /**
     * Creates an oracle that checks the results of client reads and writes against all of its invariants, such as that
     * no acknowledged write is lost.
     */
    public ClientOracle() {
        all = new CallChecker[] {
            new NoPhantom(history),
            new DefiniteNeverShows(history),
            new AtMostOnce(),
            new OnePlace(history),
            new PredecessorTrue(history),
            new AbsentStaysAbsent(history),
            new CallerOrder(),
            new SessionForward(history),
            new ReadSeesAcknowledged(history),
            new AcknowledgedSurvive(history)
        };
    }

    /**
     * Creates an oracle that checks client results against only one invariant instead of all. The function creates that
     * invariant's checker from the shared history of writes.
     */
    ClientOracle(Function<WriteHistory, CallChecker> one) {
        all = new CallChecker[] {one.apply(history)};
    }

    /** Returns how many writes were acknowledged. */
    public long acknowledged() {
        return acknowledged;
    }

    /** Returns how many reads were answered. */
    public long reads() {
        return reads;
    }

    /** Records the start of a write. Serial numbers are unique, and increase for each client. */
    public void begins(long serial, int client, int key) {
        history.attempted(serial, client, key);
        for (CallChecker each : all) {
            each.invoked(serial, client, key);
        }
    }

    /**
     * Records and checks a client's write that a node has applied. This is not called for a retry that the node
     * recognizes as a duplicate.
     *
     * @param node the applying node
     * @param index the log index of the write
     * @param serial the unique number of the write
     * @param sets true if the write sets its key, false if it removes the key
     * @param before the number of the write that previously set the key, or 0 if the key was absent
     */
    public void executed(NodeView node, long index, long serial, boolean sets, long before) {
        Attempt attempt = history.attempt(serial);
        Effect effect = attempt == null
                ? new Effect(index, -1, -1, serial, sets, before)
                : new Effect(index, attempt.client(), attempt.key(), serial, sets, before);
        Effect known = history.of(serial);
        if (effect.equals(known)) {
            // The same effect was already checked on the first replica. Later replies are checked against it.
            return;
        }
        for (CallChecker each : all) {
            each.executed(node, effect, known);
        }
        if (known == null) {
            history.add(effect);
        }
    }

    /**
     * Records that a client has received the reply to the write numbered {@code serial}. According to the reply, the
     * write was applied at log position {@code index} and overwrote the value {@code before}.
     */
    public void acknowledged(long serial, long index, long before) {
        for (CallChecker each : all) {
            each.acknowledged(serial, index, before);
        }
        acknowledged++;
        acknowledgedUpTo = Math.max(acknowledgedUpTo, index);
    }

    /** Records that a write failed with outcome DEFINITE, which promises that it never takes effect. */
    public void failedForGood(long serial) {
        for (CallChecker each : all) {
            each.failed(serial);
        }
    }

    /**
     * Records that a write ended with an unknown outcome. It may still take effect, even after the client's later
     * writes.
     */
    public void abandoned(long serial) {
        for (CallChecker each : all) {
            each.unknown(serial);
        }
    }

    /** Returns the index of the newest acknowledged write, which a linearizable read that starts now must see. */
    public long demanded() {
        return acknowledgedUpTo;
    }

    /**
     * Records and checks a client's read that must be monotonic: it must not return older data than the client has
     * already seen.
     *
     * @param demanded the lowest log index at which the read may run; for a linearizable read, the result of {@link
     *     #demanded} when the read started
     * @param value the serial number of the write that was read, or 0 if the key was absent
     * @param position the applied index at which the read ran
     */
    public void read(int client, long demanded, int key, long value, long position) {
        read(new CallChecker.Observation(client, demanded, true, key, value, position));
    }

    /**
     * Records and checks a client's read that need not be monotonic: it may return older data than the client has
     * already seen. {@code demanded} is the lowest log index at which the read may run, and {@code position} is the
     * index at which it ran. {@code value} is the serial number of the write that it saw, or 0 if the key was absent.
     */
    public void readAnywhere(int client, long demanded, int key, long value, long position) {
        read(new CallChecker.Observation(client, demanded, false, key, value, position));
    }

    private void read(CallChecker.Observation seen) {
        for (CallChecker each : all) {
            each.read(seen);
        }
        reads++;
    }

    /**
     * Checks that no data was lost: for each key, the node's final value must agree with every write that was
     * acknowledged to a client or seen by a read.
     *
     * @param node a node that has caught up
     * @param scan the value that the node has for a key, 0 if absent
     */
    public void survives(NodeView node, IntToLongFunction scan) {
        for (CallChecker each : all) {
            each.scanned(node, scan);
        }
    }
}
