package io.muster;

import java.time.Instant;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Deterministic information about the command being applied. Every value is derived from the log, so it is the same on
 * every replica and in every replay; nothing here distinguishes a replay from the first application. A context is valid
 * only during the call that receives it.
 */
public interface ApplyContext {
    /** {@return the index of the entry in the group's log, starting at 1} */
    long index();

    /** {@return the term of the leader that proposed the entry, starting at 1} */
    long term();

    /**
     * Returns a number that identifies the group's latest disaster recovery. A disaster recovery is a restore from a
     * backup, or the forced creation of a new cluster from one node's data. A state machine can store the number: if it
     * changes, acknowledged commands may have been lost.
     *
     * @return 0 if the group was never recovered; otherwise a number that grows with each recovery, also when one
     *     backup is restored twice. It is the time of the recovery in seconds since 1970, or a number below one
     *     million if an older version of Muster has recovered the group. A group that begins again under a retired
     *     name also has a higher number than the retired one, of at least one million. A group that is added to a
     *     running cluster begins with a number above 0, because its name may have been retired
     */
    default long recovery() {
        return recoveryOf(term());
    }

    /**
     * Extracts the {@linkplain #recovery() recovery number} from the high bits of a Raft term. This number identifies
     * the group's latest disaster recovery before that term. A disaster recovery is a restore from a backup, or the
     * forced creation of a new cluster from one node's data.
     *
     * @param term a term of a group
     * @return the number, which is the term without its lowest 20 bits
     */
    static long recoveryOf(long term) {
        return term >>> 20;
    }

    /** {@return the group name, such as {@code default}} */
    String group();

    /**
     * Returns the log time, which the leader stamps into the entry. It never decreases within a group, even if clocks
     * do, unless an operator sets it back with {@code muster clock accept}.
     *
     * @return the time to use instead of the system clock
     */
    Instant time();

    /**
     * {@return the id of the command being applied, which is the same for all its retries} The caller sees this id in
     * exceptions and results.
     */
    CommandId commandId();

    /**
     * {@return the generator of this command, which yields the same values on every replica} They derive from a secret
     * in the group's log, and cannot be predicted without it. A group gets the secret with its first write after all
     * members have a version of Muster with {@link Replayable}. Before that write, the values depend only on the
     * group's name and the index.
     */
    RandomGenerator random();

    /**
     * {@return a new version 7 UUID, which is the same on every replica} It consists of the log time, a counter and 62
     * bits like those of {@link #random()}. Values of one minute begin alike, so for a token or a short id use {@link
     * Replayable#randomUUID()}.
     */
    UUID nextUuid();

    /**
     * Publishes a notice to the {@linkplain Group#subscribe subscribers} of this replica, once the command is applied.
     * Notices are neither stored nor sent: each replica publishes its own, and does so again when it replays the log.
     * The notices of a rejected command are discarded.
     *
     * <p>In a replicated bean, the notice is also fired as a CDI event on every node, but not again on replay.
     *
     * @param notice an immutable object that holds no reference into mutable state
     */
    void publish(Object notice);
}
