package io.muster.release;

import io.muster.codec.type.FieldKeeping;
import io.muster.raft.Membership;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A switch that has begun and not ended.
 *
 * @param seal the index of the entry that began it
 * @param millis the leader's time in that entry
 * @param target the release that is to become active
 * @param patienceMillis how long replicas wait for the next step
 * @param keeping see {@link ReleaseEntry.Seal}
 * @param lastCommand the index of the last command before the seal; a snapshot that covers it can be the base
 * @param reports the highest index that each member may have applied, for the members that know it
 * @param base how much of the base is in the log
 * @param first how much of the first state of the target is in the log; see {@link FirstState}
 */
public record Switch(
        long seal,
        long millis,
        long target,
        long patienceMillis,
        FieldKeeping keeping,
        long lastCommand,
        SortedMap<Long, Long> reports,
        Base base,
        Base first) {

    /** How much of the base the current donor has written to the log; see {@link ReleaseEntry.Chunk}. */
    public record Base(long attempt, long donor, long received, long total) {
        static final Base NONE = new Base(0, 0, 0, 0);

        /** Returns whether the log holds the whole base. */
        public boolean isComplete() {
            return attempt > 0 && received == total;
        }

        /** Returns the progress after a chunk, or this object if the chunk does not continue the base. */
        Base after(ReleaseEntry.Chunk chunk) {
            boolean begins = chunk.attempt() == attempt + 1 && chunk.offset() == 0;
            boolean continues = chunk.attempt() == attempt && chunk.donor() == donor && chunk.offset() == received;
            long end = chunk.offset() + chunk.bytes().size();
            // A complete base is final, because a node may already have loaded it and proposed to open.
            if (isComplete() || !(begins || continues) || end > chunk.total()) {
                return this;
            }
            return new Base(chunk.attempt(), chunk.donor(), end, chunk.total());
        }
    }

    Switch with(Base next) {
        return new Switch(seal, millis, target, patienceMillis, keeping, lastCommand, reports, next, first);
    }

    Switch withFirst(Base next) {
        return new Switch(seal, millis, target, patienceMillis, keeping, lastCommand, reports, base, next);
    }

    /** Returns the index that the chunks of the first state name. A version without first states ignores them. */
    public long firstIndex() {
        return -seal;
    }

    Switch with(ReleaseEntry.Report report) {
        if (reports.size() >= 2 * Membership.MEMBERS_MAX) {
            return this;
        }
        SortedMap<Long, Long> next = new TreeMap<>(reports);
        next.merge(report.member(), report.index(), Math::max);
        return new Switch(
                seal,
                millis,
                target,
                patienceMillis,
                keeping,
                lastCommand,
                Collections.unmodifiableSortedMap(next),
                base,
                first);
    }
}
